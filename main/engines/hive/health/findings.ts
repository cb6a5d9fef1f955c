import { createMessage } from "../../../../contract/i18n/message";
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { EngineFindings } from "../../api/findings";
import type { ConfirmedOrSuspectedProblem, DetectedProblem } from "../../api/rules";
import { declareDaemonFindings } from "../../shared/daemons/health";
import { splitCommaList } from "../../shared/hadoop/configuration";
import { createDisagreementRule, createProbeFailureRule } from "../../shared/health/member-rule";
import { type UnmonitoredMember, declareUnmonitoredMembers } from "../../shared/health/unmonitored";
import { checkLinks } from "../../shared/investigate/check-link";
import {
  checkKind,
  serviceChecks,
  notRegisteredChecks,
  listRegistryLinks,
  checkCompactionError,
  checkWorkers,
  checkOpenTransaction,
} from "./diagnostics";
import { getValue } from "../reading/probes";
import { serviceNames, type DaemonKind } from "../settings";
import {
  type HiveSnapshot,
  type Daemon,
  listOfKind,
  isServing,
  isUnread,
  type TimedCompaction,
  isAddressOf,
  isFailed,
} from "../snapshot";
import type { CompactionFacts } from "./facts";

const { each, hung, keepsRestarting, notRead } = declareDaemonFindings<HiveSnapshot, Daemon>(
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
  } satisfies CompactionFacts;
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

export const findings: EngineFindings<"hive", HiveSnapshot, "DaemonNotFound"> = {
  "hive/NoMetastore": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["hive/NoHiveServer"],
    checks: checkKind("metastore"),
    find: (snapshot: HiveSnapshot) => detectNoneServing(snapshot, "metastore"),
  },
  "hive/NoHiveServer": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: checkKind("hiveserver2"),
    find: (snapshot: HiveSnapshot) => detectNoneServing(snapshot, "hiveserver2"),
  },
  "hive/DaemonStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: [],
    find: each(({ memberState, kind }) =>
      memberState.kind === "stopped" ? { facts: { kind }, of: "liveness" } : null,
    ),
  },
  "hive/RequestsFail": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: serviceChecks,
    find: each(({ failure }) => failure && { facts: { how: failure.error === "" ? "timeout" : "error" } }),
  },
  "hive/NotListening": {
    level: "watch",
    traits: ["run-effect"],
    consequences: [],
    checks: serviceChecks,
    find: each(({ memberState, uptimeMs, memberConfig }) =>
      memberState.kind === "starting"
        ? { facts: { port: String(memberConfig.settings.port) }, level: uptimeMs < slowStartMs ? "watch" : "degraded" }
        : null,
    ),
  },
  // The next poll tells whether a server that has just registered was only missed.
  "hive/NotRegistered": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: [],
    checks: notRegisteredChecks,
    find: each((one) => {
      const [registry, { zooKeepers, namespace }] = [one.readings.registry, one.memberConfig.settings];
      const isRecent =
        (registry?.evidence.takenAt ?? 0) >= one.answer.evidence.takenAt - 1_000 || one.uptimeMs > slowStartMs;
      return one.isRegistered === false && isServing(one) && isRecent ? { facts: { zooKeepers, namespace } } : null;
    }),
  },
  "hive/NoZooKeeper": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkLinks(listRegistryLinks)],
    find: each(({ readings, memberConfig, liveness }) =>
      // A host that does not answer says nothing about ZooKeeper.
      liveness.kind !== "failed" && getValue(readings.registry)?.kind === "outage"
        ? { facts: { zooKeepers: memberConfig.settings.zooKeepers } }
        : null,
    ),
  },
  "hive/HeapFull": {
    level: "degraded",
    consequences: ["some-clients-refused eventually"],
    checks: "states-its-cause",
    find: each((one) => {
      const heap = one.memberState.kind === "stopped" ? null : getValue(one.readings.heap);
      return heap !== null && heap.ratio >= fullHeapRatio ? { facts: { ...heap } } : null;
    }),
  },
  "hive/CompactionsFail": {
    level: "degraded",
    consequences: [],
    checks: [checkCompactionError],
    find: (snapshot: HiveSnapshot) => detectCompactions(snapshot, isFailed),
  },
  "hive/CompactionsWait": {
    level: "degraded",
    consequences: [],
    checks: [checkWorkers],
    find: (snapshot: HiveSnapshot) => detectCompactions(snapshot, isOverdueIn("initiated")),
  },
  "hive/CleanerWaits": {
    level: "degraded",
    consequences: [],
    checks: [checkOpenTransaction],
    find: (snapshot: HiveSnapshot) => detectCompactions(snapshot, isOverdueIn("ready for cleaning")),
  },
  "hive/DatabasesDiffer": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: createDisagreementRule<HiveSnapshot>(({ daemons }) =>
      daemons.flatMap(({ member, readings, answer, memberConfig }) => {
        const says = getValue(readings.request)?.databaseId;
        return says == null
          ? []
          : [{ member, says, shown: memberConfig.settings.database, evidence: answer.evidence.id }];
      }),
    ),
  },
  "hive/DaemonHung": hung,
  "hive/KeepsRestarting": keepsRestarting,
  "hive/DaemonNotRead": {
    ...notRead,
    find: (snapshot: HiveSnapshot) => notRead.find({ ...snapshot, daemons: snapshot.daemons.filter(isUnread) }),
  },
  "hive/DaemonPartlyRead": {
    level: "unknown",
    consequences: [],
    find: createProbeFailureRule<HiveSnapshot>(({ daemons }) =>
      daemons.filter(isServing).map(({ member, readings: { liveness, heap, registry, compactions } }) => ({
        member,
        // A recovery's poll leaves out the heap and the compactions.
        readings: [liveness, heap, registry, compactions].flatMap((one) =>
          one === undefined || (one.kind === "not-there" && one.reason.code === "probe/asked-seldom") ? [] : [one],
        ),
      })),
    ),
  },
  "hive/RequestsNotTried": {
    level: "watch",
    consequences: ["some-clients-refused unchecked"],
    find: ({ daemons }) => {
      const dismissalCode = "not-tried";
      const untried = daemons.filter(({ readings }) => readings.request === undefined);
      if (untried.length === 0) return [];
      const transports = [...new Set(untried.map(({ memberConfig }) => memberConfig.settings.transport))].join(", ");
      const facts = { members: formatNameList(untried.map(({ member }) => member)), transports, dismissalCode };
      return [{ subject: { kind: "cluster" }, facts, evidence: untried.map(({ answer }) => answer.evidence.id) }];
    },
  },
  "discover/MemberNotMonitored": declareUnmonitoredMembers(listUnmonitored),
};
