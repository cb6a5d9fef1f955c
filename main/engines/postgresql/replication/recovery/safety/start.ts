import { createMessage } from "../../../../../../contract/i18n/message";
import type { HostPrerequisite, PlanLookup } from "../../../../api/recovery";
import type { MemberData, StartFacts, StartPeer } from "../../../../api/safety";
import { createConfigurationCheck, createDisruptionCheck } from "../../../server/reading/configuration";
import { findTimeline } from "../../model/history/timelines";
import { lookUpWal } from "../../model/history/stored-wal";
import { isServerDown } from "../lost-primary";
import { findServer } from "../../model/server-lookup";
import {
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
  getReceivedWalPosition,
  hasStandbySignalFile,
  listPrimaries,
  listStandbys,
} from "../../snapshot";
import { wouldStartAsPrimary } from "../lost-primary";

export function describeStart(
  snapshot: PostgresClusterSnapshot,
  member: string,
  lookUp?: PlanLookup,
): StartFacts | null {
  const server = findServer(snapshot, member);
  if (server?.memberState.kind !== "stopped") return null;
  // While a primary runs, a stopped server is only ever started as its standby. A standby that is ahead keeps its WAL.
  const leads = !hasStandbySignalFile(server) && listPrimaries(snapshot).length === 0;
  const data = describeData(server);
  const { controlFile } = server;
  const isCompared = leads && controlFile.kind === "value" && listStandbys(snapshot).length > 0;
  const wal = isCompared ? lookUpWal(server, controlFile.value.checkpointBytes, lookUp) : null;
  return {
    member,
    data:
      data.kind === "present" && wal?.kind === "value" && wal.value.endBytes !== null
        ? { ...data, end: [findTimeline(server) ?? 0, wal.value.endBytes] }
        : data,
    role: leads ? { kind: "leader" } : { kind: "follower", isOverwritten: false },
    isSavedAsLeader: !leads && wouldStartAsPrimary(server),
    emptyBlocker: createMessage("postgresql/data-directory-empty", { member }),
    // Starting a standby harms no data, and it may hold the only copy of what a re-created primary has lost.
    peers: snapshot.servers
      .filter((peer) => peer !== server && (leads || !hasStandbySignalFile(server)))
      .map((peer) => ({ member: peer.member, state: getPeerState(peer), data: describeData(peer) })),
  };
}

function getPeerState(server: PostgresServerSnapshot): StartPeer["state"] {
  if (server.memberState.kind === "primary") return "leading";
  if (server.memberState.kind === "standby") return "running";
  return isServerDown(server) ? "down" : "unknown";
}

function describeData(server: PostgresServerSnapshot): MemberData {
  const { state, dataFiles, controlFile } = server;
  if (state.kind === "value") {
    const [timeline, bytes] = [findTimeline(server), getReceivedWalPosition(server)];
    return {
      kind: "present",
      clusterId: state.value.systemIdentifier,
      committed: timeline === null || bytes === null ? undefined : [timeline, bytes],
    };
  }
  if (dataFiles.kind === "value" && dataFiles.value.kind !== "present") return dataFiles.value;
  if (controlFile.kind === "value") return { kind: "present", clusterId: controlFile.value.systemIdentifier };
  return dataFiles.kind === "value" ? { kind: "present" } : { kind: "unread", reason: dataFiles.reason };
}

/**
 * Only a server that the plan would stop is checked: a stopped one loses nothing by a failed start, and a rebuild replaces its
 * files. A failover, which restarts standbys on version 12, is not refused for one of them.
 */
export function listStartChecks(snapshot: PostgresClusterSnapshot, member: string): readonly HostPrerequisite[] {
  const server = findServer(snapshot, member);
  if (server?.state.kind !== "value" || listPrimaries(snapshot).length === 0) return [];
  const { binDirectory, dataDirectory, configFile } = server.memberConfig.settings;
  return [createConfigurationCheck, createDisruptionCheck].map((create) =>
    create(server, `${binDirectory}/postgres`, dataDirectory, configFile),
  );
}
