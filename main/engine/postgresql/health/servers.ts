import type { EvidenceId } from "../../../../contract/model/figure";
import { sentence, type Code, type Sentence } from "../../../../contract/i18n/message";
import type { Doubt, HealthRule } from "../../engine";
import { isUnknown, unknownAmong } from "../../shared/member-process";
import { lockCommands } from "../recovery/start-lock";
import { isOutOfConnections } from "../../shared/postgresql-server/health";
import {
  isFullPrimary,
  isPrimaryInRecovery,
  primariesOf,
  whyPrimaryElsewhere,
  type Server,
  type ServersSnapshot,
} from "../snapshot";
import { strangersIn } from "../strangers";
import { clusterSubject, each, memberSubject } from "./subjects";

const names = (servers: readonly Server[]): string => servers.map((server) => server.member).join(", ");

/** Health rules for the state of each server and for the number of primaries. */
export const serverRules: readonly HealthRule<ServersSnapshot>[] = [
  {
    code: "postgresql/NoPrimary",
    level: "critical",
    explains: ["postgresql/ServerStopped", "postgresql/ServerHung", "postgresql/StandbyNotStreaming"],
    find: (snapshot) => {
      if (primariesOf(snapshot).length > 0 || snapshot.servers.some(isFullPrimary)) return [];
      const evidence = snapshot.servers.flatMap((server) => [server.state.evidence.id, server.liveness.evidence.id]);
      const unknown = unknownAmong(snapshot.servers).filter((one) => !isPrimaryInRecovery(one));
      const gone = snapshot.servers.filter((one) => isGone(one) || isPrimaryInRecovery(one));
      const facts = { gone: names(gone), ...witnessOf(unknown) };
      const elsewhere = whyPrimaryElsewhere(snapshot);
      if (unknown.length === 0 && elsewhere === null) return [{ subject: clusterSubject, facts, evidence }];
      const cannotTell = elsewhere ?? sentence("postgresql/not-all-seen", { members: names(unknown) });
      return [{ subject: clusterSubject, facts, evidence, cannotTell }];
    },
  },
  {
    code: "postgresql/TwoPrimaries",
    level: "critical",
    explains: ["postgresql/StandbyNotStreaming", "postgresql/TimelineDiffers"],
    find: (snapshot) => {
      const primaries = primariesOf(snapshot);
      if (primaries.length < 2) return [];
      return [
        {
          subject: clusterSubject,
          facts: { members: names(primaries) },
          evidence: primaries.map((server) => server.state.evidence.id),
        },
      ];
    },
  },
  {
    code: "postgresql/SystemIdentifierDiffers",
    level: "critical",
    explains: ["postgresql/StandbyNotStreaming"],
    find: (snapshot) => {
      const strangers = strangersIn(snapshot);
      if (strangers?.length === 0) return [];
      const told = snapshot.servers.flatMap((server) =>
        server.state.kind === "value" ? [{ server, id: server.state.value.systemIdentifier }] : [],
      );
      const facts = {
        who: `postgresql/strangers.${strangers === null ? "undecided" : "odd"}`,
        odd: names(strangers ?? []),
        members: told.map(({ server, id }) => `${server.member}: ${id}`).join(", "),
      };
      return [{ subject: clusterSubject, facts, evidence: told.map(({ server }) => server.state.evidence.id) }];
    },
  },
  {
    code: "postgresql/ServerStopped",
    level: "degraded",
    find: each((server) =>
      server.standing.kind === "stopped"
        ? [
            {
              subject: memberSubject(server),
              facts: { member: server.member },
              evidence: [server.liveness.evidence.id, server.state.evidence.id],
            },
          ]
        : [],
    ),
  },
  {
    code: "postgresql/ServerHung",
    level: "degraded",
    find: each((server) =>
      server.standing.kind === "hung"
        ? [
            {
              subject: memberSubject(server),
              facts: { member: server.member, pid: server.standing.pid },
              evidence: [server.liveness.evidence.id, server.state.evidence.id],
            },
          ]
        : [],
    ),
  },
  {
    code: "postgresql/ServerWillNotStart",
    level: "degraded",
    find: each((server) => {
      const { liveness, site, node } = server;
      const [lock] = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.locks : [];
      if (lock === undefined) return [];
      const facts = { member: server.member, node, back: lockCommands(site, lock).back };
      return [{ subject: memberSubject(server), facts, evidence: [liveness.evidence.id] }];
    }),
  },
  {
    code: "postgresql/KeepsRestarting",
    level: "degraded",
    find: each((server) =>
      server.keepsRestarting
        ? [
            {
              subject: memberSubject(server),
              facts: { member: server.member },
              evidence: [server.liveness.evidence.id],
            },
          ]
        : [],
    ),
  },
  {
    code: "postgresql/ServerNotRead",
    level: "unknown",
    find: each((server) =>
      isUnknown(server.standing) && "reason" in server.standing && !isOutOfConnections(server.state)
        ? [
            {
              subject: memberSubject(server),
              facts: { member: server.member },
              evidence: [server.state.evidence.id],
              cannotTell: server.standing.reason,
            },
          ]
        : [],
    ),
  },
  {
    code: "postgresql/ServerPartlyRead",
    level: "unknown",
    // A server with missing readings cannot be reported as healthy. For example, an unread slot may be filling the
    // disk.
    find: each((server) =>
      server.state.kind !== "value"
        ? []
        : [
            ...(server.state.value.activity === null
              ? [partlyRead(server, server.state.evidence.id, sentence("postgresql/sessions-not-seen"))]
              : []),
            ...[server.replication, server.slots, server.prepared].flatMap((reading) =>
              reading.kind === "value" ? [] : [partlyRead(server, reading.evidence.id, reading.reason)],
            ),
          ],
    ),
  },
];

function isGone({ standing }: Server): boolean {
  return standing.kind === "stopped" || standing.kind === "hung";
}

/**
 * Describes the servers whose state is unknown. If a standby still streams from one of them, that proves the server is
 * running.
 */
function witnessOf(unknown: readonly Server[]): {
  readonly members: string;
  readonly receivers: string;
  witness: Code;
} {
  const fed = unknown.find(({ receivers }) => receivers.length > 0);
  return {
    members: fed?.member ?? names(unknown),
    receivers: fed?.receivers.join(", ") ?? "",
    witness: fed === undefined ? "postgresql/no-primary.unproven" : "postgresql/no-primary.feeds",
  };
}

function partlyRead(server: Server, evidence: EvidenceId, cannotTell: Sentence): Doubt {
  return {
    subject: { kind: "object", object: evidence, member: server.member },
    facts: { member: server.member },
    evidence: [evidence],
    cannotTell,
  };
}
