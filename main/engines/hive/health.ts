import { createMessage } from "../../../contract/i18n/message";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { ConfirmedOrSuspectedProblem, DetectedProblem, FindingRule } from "../api/rules";
import { createDaemonHealthRules } from "../shared/daemons/health";
import { splitCommaList } from "../shared/hadoop/configuration";
import { createDisagreementRule, createProbeFailureRule } from "../shared/health/member-rule";
import { createUnmonitoredMemberRule, type UnmonitoredMember } from "../shared/health/unmonitored";
import { getValue } from "./probes";
import { serviceNames, type DaemonKind } from "./settings";
import {
  isAddressOf,
  isServing,
  isUnread,
  listOfKind,
  type Daemon,
  type HiveSnapshot,
  type TimedCompaction,
} from "./snapshot";

const { each, hung, keepsRestarting, notRead } = createDaemonHealthRules<HiveSnapshot, Daemon>(
  "hive",
  ({ daemons }) => daemons,
  ({ kind }) => serviceNames[kind],
);

/** HiveServer2 may spend minutes on its functions and Tez sessions before it opens its port. */
const slowStartMs = 3 * 60_000;
const fullHeapRatio = 0.9;
const overdueMs = 3_600_000;

function detectNoneServing(snapshot: HiveSnapshot, kind: DaemonKind): readonly ConfirmedOrSuspectedProblem[] {
  const all = listOfKind(snapshot, kind);
  if (all.length === 0 || all.some((one) => isServing(one) && one.memberState.kind !== "standby")) return [];
  const problem = {
    subject: { kind: "cluster" },
    facts: {},
    evidence: all.map(({ answer }) => answer.evidence.id),
  } as const;
  const members = formatNameList(all.filter(isUnread).map(({ member }) => member));
  return [
    members === "" ? problem : { ...problem, unconfirmedReason: createMessage("hive/not-all-seen", { members }) },
  ];
}

/** The next poll tells whether a server that has just registered was only missed. */
const notRegistered = each("hive/NotRegistered", (one) => {
  const [registry, { zooKeepers, namespace }] = [one.readings.registry, one.memberConfig.settings];
  const isRecent =
    (registry?.evidence.takenAt ?? 0) >= one.answer.evidence.takenAt - 1_000 || one.uptimeMs > slowStartMs;
  return one.isRegistered === false && isServing(one) && isRecent ? { facts: { zooKeepers, namespace } } : null;
});

const notTried: FindingRule<HiveSnapshot> = {
  code: "hive/RequestsNotTried",
  find: ({ daemons }) => {
    const dismissalCode = "not-tried";
    const untried = daemons.filter(({ readings }) => readings.request === undefined);
    if (untried.length === 0) return [];
    const transports = [...new Set(untried.map(({ memberConfig }) => memberConfig.settings.transport))].join(", ");
    const facts = { members: formatNameList(untried.map(({ member }) => member)), transports, dismissalCode };
    return [{ subject: { kind: "cluster" }, facts, evidence: untried.map(({ answer }) => answer.evidence.id) }];
  },
};

/** `attempted`, which Hive 4 calls `did not initiate`, follows repeated failures. */
export const isFailed = ({ state }: TimedCompaction): boolean => /^(?:failed|attempted|did not initiate)$/.test(state);
export const isOverdueIn =
  (wanted: string) =>
  ({ state, ageMs }: TimedCompaction): boolean =>
    state === wanted && ageMs > overdueMs;

function detectCompactions(
  { compactions }: HiveSnapshot,
  isAffected: (one: TimedCompaction) => boolean,
): readonly DetectedProblem[] {
  const affected = compactions?.last.filter(isAffected) ?? [];
  if (compactions === null || affected.length === 0) return [];
  const tables = formatNameList([...new Set(affected.map(({ table }) => table))]);
  const facts = {
    count: affected.length,
    tables,
    oldestMs: affected.reduce((most, { ageMs }) => Math.max(most, ageMs), 0),
  };
  return [{ subject: { kind: "cluster" }, facts, evidence: [compactions.evidence] }];
}

/** An address that no monitored metastore has may be that of a load balancer, if one of them is not named either. */
function listUnmonitored(snapshot: HiveSnapshot): readonly UnmonitoredMember[] {
  const [metastores, servers] = [listOfKind(snapshot, "metastore"), listOfKind(snapshot, "hiveserver2")];
  const found = servers.flatMap(({ node, memberConfig, readings, answer }) => {
    const [named, election] = [splitCommaList(memberConfig.settings.metastores), getValue(readings.registry)];
    const namesAll = metastores.every((one) => named.some((address) => isAddressOf(one, address, node)));
    return [...(namesAll ? named : []), ...(election?.kind === "read" ? election.value : [])]
      .filter((address) => !snapshot.daemons.some((one) => isAddressOf(one, address, node)))
      .map(
        (address) =>
          [address, { name: address, address, evidence: [(readings.registry ?? answer).evidence.id] }] as const,
      );
  });
  return [...new Map(found).values()];
}

export const hiveRules: readonly FindingRule<HiveSnapshot>[] = [
  {
    code: "hive/NoMetastore",
    find: (snapshot: HiveSnapshot) => detectNoneServing(snapshot, "metastore"),
  },
  {
    code: "hive/NoHiveServer",
    find: (snapshot: HiveSnapshot) => detectNoneServing(snapshot, "hiveserver2"),
  },
  each("hive/DaemonStopped", ({ memberState, kind }) =>
    memberState.kind === "stopped" ? { facts: { kind }, of: "liveness" } : null,
  ),
  each("hive/RequestsFail", ({ failure }) => failure && { facts: { how: failure.error === "" ? "timeout" : "error" } }),
  each("hive/NotListening", ({ memberState, uptimeMs, memberConfig }) =>
    memberState.kind === "starting"
      ? { facts: { port: String(memberConfig.settings.port) }, level: uptimeMs < slowStartMs ? "watch" : "degraded" }
      : null,
  ),
  notRegistered,
  each("hive/NoZooKeeper", ({ readings, memberConfig, liveness }) =>
    // A host that does not answer says nothing about ZooKeeper.
    liveness.kind !== "failed" && getValue(readings.registry)?.kind === "outage"
      ? { facts: { zooKeepers: memberConfig.settings.zooKeepers } }
      : null,
  ),
  each("hive/HeapFull", (one) => {
    const heap = one.memberState.kind === "stopped" ? null : getValue(one.readings.heap);
    return heap !== null && heap.ratio >= fullHeapRatio ? { facts: { ...heap } } : null;
  }),
  {
    code: "hive/CompactionsFail",
    find: (snapshot: HiveSnapshot) => detectCompactions(snapshot, isFailed),
  },
  {
    code: "hive/CompactionsWait",
    find: (snapshot: HiveSnapshot) => detectCompactions(snapshot, isOverdueIn("initiated")),
  },
  {
    code: "hive/CleanerWaits",
    find: (snapshot: HiveSnapshot) => detectCompactions(snapshot, isOverdueIn("ready for cleaning")),
  },
  createDisagreementRule<HiveSnapshot>("hive/DatabasesDiffer", ({ daemons }) =>
    daemons.flatMap(({ member, readings, answer, memberConfig }) => {
      const says = getValue(readings.request)?.databaseId;
      return says == null
        ? []
        : [{ member, says, shown: memberConfig.settings.database, evidence: answer.evidence.id }];
    }),
  ),
  hung,
  keepsRestarting,
  {
    ...notRead,
    find: (snapshot: HiveSnapshot) => notRead.find({ ...snapshot, daemons: snapshot.daemons.filter(isUnread) }),
  },
  createProbeFailureRule<HiveSnapshot>("hive/DaemonPartlyRead", ({ daemons }) =>
    daemons.filter(isServing).map(({ member, readings: { liveness, heap, registry, compactions } }) => ({
      member,
      // A recovery's poll leaves out the heap and the compactions.
      readings: [liveness, heap, registry, compactions].flatMap((one) =>
        one === undefined || (one.kind === "not-there" && one.reason.code === "probe/asked-seldom") ? [] : [one],
      ),
    })),
  ),
  notTried,
  createUnmonitoredMemberRule(listUnmonitored),
];
