import type { EvidenceId } from "../../../../../contract/model/metric";
import { createMessage, type MessageCode, type Message } from "../../../../../contract/i18n/message";
import type { FindingGroup } from "../../../api/findings";
import type { SuspectedProblem } from "../../../api/rules";
import type { Reading } from "../../../../remote/probe/probe";
import { hasReadingFailed } from "../../../shared/health/failed-readings";
import { isMemberStateUnknown, listMembersInUnknownState } from "../../../shared/process/member-process";
import { isExhausted } from "../../server/health/common";
import { buildPreventStartupCommands } from "../recovery/fencing/start-lock";
import {
  isExhaustedPrimary,
  isPrimaryStartingOrStopping,
  listPrimaries,
  detectUnmonitoredPrimary,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { findSystemIdMismatches } from "../model/history/system-identifiers";
import { wholeClusterResource, applyCheckToEveryServer, toAffectedMember } from "./subjects";
import { describeDataFiles } from "../../server/reading/data-files";
import { adviseOnTotalLoss } from "../../../shared/safety/total-loss";

const joinServerNames = (servers: readonly PostgresServerSnapshot[]): string =>
  servers.map((server) => server.member).join(", ");

/** Health rules for the state of each server and for the number of primaries. */
export const serverStateFindings = {
  "postgresql/NoPrimary": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["postgresql/ServerStopped", "postgresql/ServerHung", "postgresql/StandbyNotStreaming"],
    checks: "states-its-cause",
    find: (snapshot) => {
      if (listPrimaries(snapshot).length > 0 || snapshot.servers.some(isExhaustedPrimary)) return [];
      const evidence = snapshot.servers.flatMap((server) => [server.state.evidence.id, server.liveness.evidence.id]);
      const unknown = listMembersInUnknownState(snapshot.servers).filter((one) => !isPrimaryStartingOrStopping(one));
      const downServers = snapshot.servers.filter((one) => isDown(one) || isPrimaryStartingOrStopping(one));
      const elsewhere = downServers.some(isPrimaryStartingOrStopping) ? null : detectUnmonitoredPrimary(snapshot);
      const hasOnlyStandbys =
        unknown.length === 0 && (elsewhere === null ? downServers.length === 0 : downServers.every(isDown));
      const params = {
        gone: joinServerNames(downServers),
        ...describeUnknownServers(unknown),
        ...(snapshot.servers.length === 1 && { topology: "single" }),
        ...adviseOnTotalLoss(snapshot.servers.map(({ dataFiles }) => describeDataFiles(dataFiles))),
        ...(hasOnlyStandbys && { topology: "standbys", headline: "postgresql/no-primary.standbys" }),
      };
      if (unknown.length === 0 && elsewhere === null)
        return [{ subject: wholeClusterResource, facts: params, evidence }];
      const unconfirmedReason =
        elsewhere ?? createMessage("postgresql/not-all-seen", { members: joinServerNames(unknown) });
      return [{ subject: wholeClusterResource, facts: params, evidence, unconfirmedReason }];
    },
  },
  "postgresql/TwoPrimaries": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    explains: ["postgresql/StandbyNotStreaming", "postgresql/TimelineDiffers"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const primaries = listPrimaries(snapshot);
      if (primaries.length < 2) return [];
      return [
        {
          subject: wholeClusterResource,
          facts: { members: joinServerNames(primaries) },
          evidence: primaries.map((server) => server.state.evidence.id),
        },
      ];
    },
  },
  "postgresql/SystemIdentifierDiffers": {
    level: "critical",
    kind: "data",
    consequences: ["replication-stops now"],
    explains: ["postgresql/StandbyNotStreaming"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const mismatchedServers = findSystemIdMismatches(snapshot);
      if (mismatchedServers?.length === 0) return [];
      const identifiers = snapshot.servers.flatMap((server) =>
        server.state.kind === "value" ? [{ server, id: server.state.value.systemIdentifier }] : [],
      );
      const params = {
        who: `postgresql/strangers.${mismatchedServers === null ? "undecided" : "odd"}`,
        odd: joinServerNames(mismatchedServers ?? []),
        members: identifiers.map(({ server, id }) => `${server.member}: ${id}`).join(", "),
      };
      return [
        {
          subject: wholeClusterResource,
          facts: params,
          evidence: identifiers.map(({ server }) => server.state.evidence.id),
        },
      ];
    },
  },
  "postgresql/ServerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    find: applyCheckToEveryServer((server) =>
      server.memberState.kind === "stopped"
        ? [
            {
              subject: toAffectedMember(server),
              facts: { member: server.member },
              evidence: [server.liveness.evidence.id, server.state.evidence.id],
            },
          ]
        : [],
    ),
  },
  "postgresql/ServerHung": {
    level: "degraded",
    kind: "unresponsive",
    consequences: ["replication-stops now"],
    find: applyCheckToEveryServer((server) =>
      server.memberState.kind === "hung"
        ? [
            {
              subject: toAffectedMember(server),
              facts: { member: server.member, pid: server.memberState.pid },
              evidence: [server.liveness.evidence.id, server.state.evidence.id],
            },
          ]
        : [],
    ),
  },
  "postgresql/ServerWillNotStart": {
    level: "degraded",
    consequences: ["start-fails on-restart"],
    checks: "states-its-cause",
    find: applyCheckToEveryServer((server) => {
      const { liveness, memberConfig, node } = server;
      const [lock] = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.locks : [];
      if (lock === undefined) return [];
      const params = { member: server.member, node, back: buildPreventStartupCommands(memberConfig, lock).back };
      return [{ subject: toAffectedMember(server), facts: params, evidence: [liveness.evidence.id] }];
    }),
  },
  "postgresql/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    find: applyCheckToEveryServer((server) =>
      server.keepsRestarting
        ? [
            {
              subject: toAffectedMember(server),
              facts: { member: server.member },
              evidence: [server.liveness.evidence.id],
            },
          ]
        : [],
    ),
  },
  "postgresql/ServerNotRead": {
    level: "unknown",
    consequences: [],
    find: applyCheckToEveryServer((server) =>
      isMemberStateUnknown(server.memberState) && "reason" in server.memberState && !isExhausted(server.state)
        ? [
            {
              subject: toAffectedMember(server),
              facts: { member: server.member },
              evidence: [server.state.evidence.id],
              unconfirmedReason: server.memberState.reason,
            },
          ]
        : [],
    ),
  },
  "postgresql/ServerPartlyRead": {
    level: "unknown",
    consequences: [],
    // Reports the data that could not be read from a responding server, so that the server is not wrongly shown as
    // healthy. For example, a replication slot that could not be read may be filling the disk.
    find: applyCheckToEveryServer((server) =>
      server.state.kind !== "value"
        ? []
        : [
            ...(server.state.value.activity === null
              ? [
                  buildPartialReadFinding(
                    server,
                    server.state.evidence.id,
                    createMessage("postgresql/sessions-not-seen"),
                  ),
                ]
              : []),
            ...listExpectedReadings(server).flatMap((reading) =>
              reading.kind === "value" ? [] : [buildPartialReadFinding(server, reading.evidence.id, reading.reason)],
            ),
          ],
    ),
  },
} satisfies FindingGroup<"postgresql", PostgresClusterSnapshot>;

/** Lists the readings without which a responding server cannot be called healthy. */
function listExpectedReadings(server: PostgresServerSnapshot): readonly Reading<unknown>[] {
  const { state, replication, slots, prepared, archiving, configurationErrors, replay } = server;
  const isStandby = state.kind === "value" && state.value.isInRecovery;
  // Only a failure counts for these. For example, the configuration is not queried if the role may not read it.
  const others = [archiving, configurationErrors, ...(isStandby ? [replay] : [])];
  return [replication, slots, prepared, ...others.filter(hasReadingFailed)];
}

function isDown({ memberState }: PostgresServerSnapshot): boolean {
  return memberState.kind === "stopped" || memberState.kind === "hung";
}

/**
 * Builds the message parameters that name the servers whose state is unknown. A server that a standby still streams
 * from may be running, but after a power cut the connection stays open until it times out.
 */
function describeUnknownServers(unknown: readonly PostgresServerSnapshot[]): {
  readonly members: string;
  readonly receivers: string;
  witness: MessageCode;
} {
  const activeSender = unknown.find(({ receivers }) => receivers.length > 0);
  return {
    members: activeSender?.member ?? joinServerNames(unknown),
    receivers: activeSender?.receivers.join(", ") ?? "",
    witness: activeSender === undefined ? "postgresql/no-primary.unproven" : "postgresql/no-primary.feeds",
  };
}

function buildPartialReadFinding(
  server: PostgresServerSnapshot,
  evidence: EvidenceId,
  unconfirmedReason: Message,
): SuspectedProblem {
  return {
    subject: { kind: "object", object: evidence, member: server.member },
    facts: { member: server.member },
    evidence: [evidence],
    unconfirmedReason,
  };
}
