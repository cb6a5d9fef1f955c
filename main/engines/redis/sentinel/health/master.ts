import type { AffectedResource } from "../../../../../contract/model/health";
import { createMessage } from "../../../../../contract/i18n/message";
import type { FindingGroup } from "../../../api/findings";
import type { DetectedProblem, FindingRule } from "../../../api/rules";
import {
  listServerProbeResultIds,
  getServerInfo,
  isServerDown,
  isServerStateUnknown,
  joinMemberNames,
} from "../../server/model/server";
import { sentinelChecks } from "./diagnostics";
import {
  listMasters,
  getServerNameByAddress,
  hasNoDownFlag,
  type RedisDataServer,
  type Sentinel,
  type SentinelSnapshot,
} from "../snapshot";

export const wholeClusterResource: AffectedResource = { kind: "cluster" };

export type SentinelRule = FindingRule<SentinelSnapshot>;

export type FindingSeverity = NonNullable<DetectedProblem["level"]>;

/** Returns true if the sentinels send clients to another server, which is a master too. */
export function isDeposed(snapshot: SentinelSnapshot, member: string): boolean {
  const { advertisedMaster } = snapshot;
  const advertised = advertisedMaster && getServerNameByAddress(snapshot, advertisedMaster.address);
  return advertised !== member && listMasters(snapshot).some((one) => one.member === advertised);
}

/** A sentinel demotes a returning master at its first INFO after 8 seconds, and sends INFO every 10. */
const demotionSeconds = 30;
/** A sentinel reconnects and pings once a second, so it still flags a server that has only just started. */
const reconnectSeconds = 3;

/** A replaced master starts as a master again. No sentinel sends clients to it if all of them list it as a replica. */
function awaitsDemotion(server: RedisDataServer, snapshot: SentinelSnapshot): boolean {
  const uptimeSeconds = getServerInfo(server)?.uptimeSeconds ?? Infinity;
  if (uptimeSeconds > demotionSeconds || hasTakenWrites(server)) return false;
  // Sentinels demote nothing while they miss their own master.
  if (snapshot.sentinels.some(({ master }) => master.kind === "value" && !hasNoDownFlag(master.value.flags)))
    return false;
  const entries = snapshot.sentinels.flatMap(({ replicas }) =>
    replicas.kind === "value"
      ? [replicas.value.find(({ address }) => getServerNameByAddress(snapshot, address) === server.member)]
      : [],
  );
  if (!entries.every((entry) => entry !== undefined)) return false;
  return entries.some(({ flags }) => hasNoDownFlag(flags) || uptimeSeconds <= reconnectSeconds);
}

/**
 * A client with a fixed address writes to it anyway, and the demotion discards that. Loading an append-only file counts as
 * changes too, so with one only their growth is a sign.
 */
function hasTakenWrites(server: RedisDataServer): boolean {
  const now = getServerInfo(server);
  if (now?.persistence == null) return false;
  const { usesAppendOnlyFile, changesSinceSave } = now.persistence;
  if (!usesAppendOnlyFile) return changesSinceSave > 0;
  const before = server.before?.info;
  if (before?.runId !== now.runId || before.persistence?.isLoading !== false) return false;
  return changesSinceSave > before.persistence.changesSinceSave;
}

export function isFailoverInProgress({ master }: Sentinel): boolean {
  return master.kind === "value" && master.value.flags.includes("failover_in_progress");
}

export const masterFindings = {
  "redis-sentinel/SplitView": {
    level: "critical",
    kind: "data",
    traits: ["handover", "split-brain"],
    consequences: ["data-lost eventually"],
    explains: ["redis-sentinel/ReplicaAstray", "redis-sentinel/MasterNotAsTold", "redis-sentinel/MasterUntold"],
    checks: sentinelChecks,
    find: (snapshot) => {
      const masters = listMasters(snapshot);
      if (masters.length < 2) return [];
      const advertisedName =
        snapshot.advertisedMaster === null ? "?" : getServerNameByAddress(snapshot, snapshot.advertisedMaster.address);
      const isRejoining = masters.every((one) => one.member === advertisedName || awaitsDemotion(one, snapshot));
      return [
        {
          subject: wholeClusterResource,
          facts: {
            members: joinMemberNames(masters),
            told: advertisedName,
            ...(isRejoining && { isRejoining: "yes" }),
          },
          traits: isRejoining ? ["rejoining"] : [],
          evidence: masters.map(({ info }) => info.evidence.id),
        },
      ];
    },
  },
  "redis-sentinel/NoMaster": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: [
      "redis-sentinel/NodeStopped",
      "redis-sentinel/NodeHung",
      "redis-sentinel/ReplicaLinkDown",
      "redis-sentinel/SubjectivelyDown",
      "redis-sentinel/ObjectivelyDown",
      "redis-sentinel/NoGoodReplica",
    ],
    checks: "states-its-cause",
    find: (snapshot) => {
      if (listMasters(snapshot).length > 0) return [];
      const { advertisedMaster } = snapshot;
      // True if the sentinels advertise a master that is not in Evenkeel's inventory. Such a master is never polled, so
      // it is listed as unreachable.
      const isElsewhere =
        advertisedMaster !== null &&
        !snapshot.data.some(({ member }) => member === getServerNameByAddress(snapshot, advertisedMaster.address));
      const unreachable = [
        ...snapshot.data.filter(isServerStateUnknown).map(({ member }) => member),
        ...(isElsewhere ? [advertisedMaster.address] : []),
      ];
      return [
        {
          subject: wholeClusterResource,
          facts: { gone: joinMemberNames(snapshot.data.filter(isServerDown)) },
          evidence: snapshot.data.flatMap(listServerProbeResultIds),
          ...(unreachable.length > 0 && {
            unconfirmedReason: createMessage("redis-sentinel/not-all-seen", { members: unreachable.join(", ") }),
          }),
        },
      ];
    },
  },
} satisfies FindingGroup<"redis-sentinel", SentinelSnapshot>;
