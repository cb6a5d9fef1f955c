import { getProblemCode } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import type { FindingGroup } from "../../api/findings";
import type { SuspectedProblem } from "../../api/rules";
import { isMemberStateUnknown, listMembersInUnknownState } from "../../shared/process/member-process";
import { explainJustStarted } from "../../shared/process/process-liveness";
import { checkConnectionHolders, checkStatementHolders, checkOldTransaction } from "./diagnostics/sessions";
import { listLinks, listLinksOfServer, isReplicating } from "../model/lag";
import { buildMonitoringGrant } from "../discovery/privileges";
import { isFenced, describeDataDirectory } from "../recovery/history";
import {
  formatSourceName,
  isDown,
  isDownstreamOf,
  isRunning,
  listPrimaries,
  listReplicas,
  listRunningServers,
  type MysqlServer,
  type MysqlSnapshot,
} from "../snapshot";
import { createRunningServerRule, createServerRule, joinNames, listStateEvidence } from "./rules";
import { listActiveMasters } from "../model/pair";
import { adviseOnTotalLoss } from "../../shared/safety/total-loss";

const longUndoHistoryLength = 1_000_000;

/** Lists the addresses of the sources that are not monitored, if a replica has no other. One of them may be the primary. */
function listOutsideSources(snapshot: MysqlSnapshot): readonly string[] {
  const links = listReplicas(snapshot).map((replica) => listLinksOfServer(snapshot, replica));
  const outside = links.filter((own) => own.every(({ source }) => source === null)).flat();
  return [...new Set(outside.map(({ replica, channel }) => formatSourceName(snapshot, replica, channel)))];
}

/** Builds the message parameters that say what the replicas know about a source that Evenkeel cannot read. */
function describeUnreadServers(snapshot: MysqlSnapshot, unread: readonly MysqlServer[]) {
  const feeding = unread.find(({ receivers }) => receivers.length > 0);
  if (feeding !== undefined)
    return { witness: "mysql/witness.feeding", members: feeding.member, replicas: feeding.receivers.join(", ") };
  const links = listLinks(snapshot).filter(({ source }) => source !== null && unread.includes(source));
  const isLost = links.length > 0 && links.every(({ channel }) => channel.receiver === "connecting");
  const connected = links.filter(({ channel }) => channel.receiver === "running");
  const witnesses = connected.length > 0 ? connected : links;
  return {
    witness: connected.length > 0 ? "mysql/witness.connected" : isLost ? "mysql/witness.lost" : "mysql/witness.none",
    members: [...unread.map(({ member }) => member), ...listOutsideSources(snapshot)].join(", "),
    replicas: joinNames(witnesses.map(({ replica }) => replica)),
  };
}

/** Returns true if the primaries replicate from each other, and one of them still gets the others' writes. */
function isWorkingRing(snapshot: MysqlSnapshot): boolean {
  const primaries = listPrimaries(snapshot);
  const broken = primaries.filter(({ memberState }) => !memberState.state.channels.every(isReplicating));
  return (
    broken.length <= 1 &&
    primaries.every((one) => primaries.every((other) => isDownstreamOf(snapshot.servers, one, other)))
  );
}

function findSeveralPrimaries(snapshot: MysqlSnapshot, isRing: boolean) {
  const primaries = listPrimaries(snapshot);
  if (primaries.length < 2 || isWorkingRing(snapshot) !== isRing) return [];
  const active = isRing ? listActiveMasters(snapshot) : [];
  return [
    {
      subject: { kind: "cluster" } as const,
      facts: {
        members: joinNames([...new Set([...active, ...primaries])]),
        ...(active.length > 0 && { cause: active.length === 1 ? "oneActive" : "severalActive" }),
      },
      evidence: listStateEvidence(primaries),
    },
  ];
}

/** Adds the GRANT statement to the reason why a reading was denied, and says why a running server may not listen. */
function explainFailure(
  { variables, account, liveness, memberConfig, member, node }: MysqlServer,
  reason: Message,
): Message {
  if (reason.code === "ssh/dial-refused" && liveness.kind === "value" && liveness.value.kind === "running")
    return createMessage("mysql/not-listening", { member, pid: liveness.value.pid });
  if (reason.code !== "wire/permission-denied" || variables.kind !== "value") return reason;
  const { user } = memberConfig.settings;
  return createMessage("mysql/grant-missing", {
    node,
    user,
    grant: buildMonitoringGrant(variables.value, account.kind === "value" ? account.value : user),
  });
}

/** A reading that Evenkeel left out, or a value that the server does not have, is no failure. */
function listFailedReadings(server: MysqlServer): readonly (Reading<unknown> & { readonly reason: Message })[] {
  const { sessions, status, groupMembers, binaryLog, historyLength, transactions } = server;
  const hasRowWaits = status.kind === "value" && status.value.rowLockWaitCount > 0;
  return [sessions, status, groupMembers, binaryLog, historyLength, ...(hasRowWaits ? [transactions] : [])].filter(
    (reading) => reading.kind === "failed",
  );
}

export const serverStateFindings = {
  "mysql/NoPrimary": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: [
      "mysql/ServerStopped",
      "mysql/ServerHung",
      "mysql/PrimaryReadOnly",
      "mysql/ReceiverStopped",
      "mysql/ReplicaSilent",
    ],
    checks: "states-its-cause",
    find: (snapshot) => {
      const { servers, clustering } = snapshot;
      if (clustering !== null || listPrimaries(snapshot).length > 0) return [];
      const unread = describeUnreadServers(snapshot, listMembersInUnknownState(servers));
      const down = servers.filter(isDown);
      const isOnlyReadOnly = listRunningServers(snapshot, "read-only").length > 0 || down.length === 0;
      return [
        {
          subject: { kind: "cluster" },
          facts: {
            ...unread,
            ...adviseOnTotalLoss(servers.map(describeDataDirectory)),
            gone: joinNames(down),
            summary: down.length === 0 ? "mysql/no-primary.all-running" : "mysql/no-primary.down",
            cause: isOnlyReadOnly ? "readOnly" : servers.length === 1 ? "single" : "down",
          },
          evidence: [...listStateEvidence(servers), ...down.map(({ liveness }) => liveness.evidence.id)],
          ...(unread.members !== "" && {
            unconfirmedReason: createMessage("mysql/not-all-seen", { members: unread.members }),
          }),
        },
      ];
    },
  },
  "mysql/TwoPrimaries": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    explains: ["mysql/PrimaryHasSource", "mysql/SemiSyncFellBack", "mysql/SemiSyncReplicasMissing"],
    checks: "states-its-cause",
    find: (snapshot) => findSeveralPrimaries(snapshot, false),
  },
  "mysql/WritableRing": {
    level: "watch",
    consequences: ["replication-stops eventually"],
    find: (snapshot) => findSeveralPrimaries(snapshot, true),
  },
  "mysql/PrimaryReadOnly": {
    level: "degraded",
    consequences: [],
    checks: "states-its-cause",
    find: createRunningServerRule(({ memberState }, snapshot) =>
      memberState.kind === "read-only" && snapshot.clustering === null && listPrimaries(snapshot).length === 0
        ? {}
        : null,
    ),
  },
  "mysql/ReplicaDetached": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
    find: createRunningServerRule(({ memberState }, snapshot) =>
      memberState.kind === "read-only" && (snapshot.clustering !== null || listPrimaries(snapshot).length > 0)
        ? {}
        : null,
    ),
  },
  "mysql/ServerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    find: createServerRule((server) =>
      server.memberState.kind === "stopped"
        ? { facts: { isFenced: isFenced(server) ? "yes" : "no" }, of: "liveness" }
        : null,
    ),
  },
  "mysql/ServerHung": {
    level: "degraded",
    kind: "unresponsive",
    consequences: ["replication-stops now"],
    find: createServerRule(({ memberState }) =>
      memberState.kind === "hung" ? { facts: { pid: memberState.pid }, of: "liveness" } : null,
    ),
  },
  "mysql/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    find: createServerRule(({ keepsRestarting }) => (keepsRestarting ? { of: "liveness" } : null)),
  },
  "mysql/ConnectionsUsedUp": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: [checkConnectionHolders],
    find: createServerRule(({ state, lastState }) => {
      // The other errors of this kind concern only Evenkeel's own account.
      if (
        state.kind === "value" ||
        state.reason.code !== "wire/too-many-clients" ||
        getProblemCode(state.reason.facts) !== "1040"
      )
        return null;
      return lastState?.isReadOnly === true ? { level: "degraded" } : {};
    }),
  },
  "mysql/ConnectionsNearLimit": {
    level: "watch",
    thresholds: ["connections"],
    consequences: { usually: ["some-clients-refused eventually"], ifCritical: ["some-clients-refused now"] },
    checks: [checkConnectionHolders],
    find: createRunningServerRule(({ status, memberState: { kind, state } }) => {
      if (status.kind !== "value") return null;
      const { connectionCount } = status.value;
      const { maxConnections } = state;
      const ratio = connectionCount / maxConnections;
      const isRefusing = ratio >= 1 && kind === "primary";
      return {
        facts: { connectionCount, maxConnections },
        measured: { connections: ratio },
        ...(isRefusing && { level: "critical" }),
        of: "status",
      };
    }),
  },
  "mysql/PreparedStatementsUsedUp": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkStatementHolders],
    find: createRunningServerRule(({ status, memberState }) => {
      const limit = Number(memberState.state.compared.max_prepared_stmt_count ?? 0);
      const isFull = status.kind === "value" && limit > 0 && (status.value.preparedStatementCount ?? 0) >= limit;
      return isFull ? { facts: { limit }, of: "status" } : null;
    }),
  },
  "mysql/UndoHistoryLong": {
    level: "watch",
    consequences: [],
    checks: [checkOldTransaction],
    find: createRunningServerRule(({ historyLength }) =>
      historyLength.kind === "value" && historyLength.value >= longUndoHistoryLength
        ? { facts: { count: historyLength.value }, of: "historyLength" }
        : null,
    ),
  },
  "mysql/ServerNotRead": {
    level: "unknown",
    consequences: [],
    find: ({ servers }) =>
      servers.flatMap((server): readonly SuspectedProblem[] => {
        const { member, memberState, state } = server;
        if (!isMemberStateUnknown(memberState) || !("reason" in memberState)) return [];
        const reason = explainJustStarted(member, server.liveness, memberState.reason);
        const unconfirmedReason = explainFailure(server, reason);
        return [
          { subject: { kind: "member", member }, facts: { member }, evidence: [state.evidence.id], unconfirmedReason },
        ];
      }),
  },
  "mysql/ServerPartlyRead": {
    level: "unknown",
    consequences: [],
    find: ({ servers }) =>
      servers.filter(isRunning).flatMap((server): readonly SuspectedProblem[] => {
        const { member } = server;
        const failed = listFailedReadings(server);
        if (failed[0] === undefined) return [];
        const evidence = failed.map((reading) => reading.evidence.id);
        const unconfirmedReason = explainFailure(server, failed[0].reason);
        return [{ subject: { kind: "member", member }, facts: { member }, evidence, unconfirmedReason }];
      }),
  },
} satisfies FindingGroup<"mysql", MysqlSnapshot>;
