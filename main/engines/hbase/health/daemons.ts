// The rules about the Masters and the RegionServers' processes.
import type { FindingRule } from "../../api/rules";
import {
  createDaemonHealthRules,
  createIncompleteStatusRule,
  createUnmonitoredDaemonRule,
} from "../../shared/daemons/health";
import { createTwoActiveRule, detectNoActiveMaster, listActiveMasters } from "../../shared/daemons/masters";
import { createMemberHealthRuleFactory } from "../../shared/health/member-rule";
import { isMemberStateUnknown } from "../../shared/process/member-process";
import { getValue } from "../probes";
import { startupMs } from "../safety";
import { serviceNames } from "../settings";
import {
  isDown,
  listUnmonitoredMasters,
  selectUnmonitored,
  type Daemon,
  type HbaseSnapshot,
  type RegionServer,
} from "../snapshot";

const { each, hung, keepsRestarting, notRead } = createDaemonHealthRules<HbaseSnapshot, Daemon>(
  "hbase",
  ({ daemons }) => daemons,
  ({ kind }) => serviceNames[kind],
);
export const eachDaemon = each;
export const eachServer = createMemberHealthRuleFactory<"answer", RegionServer, HbaseSnapshot>(
  ({ servers }) => servers,
  "answer",
);

/** A start takes seconds on a small cluster, and minutes with tens of thousands of regions. */
const slowStartMs = 3 * 60_000;

const masterRules: readonly FindingRule<HbaseSnapshot>[] = [
  {
    code: "hbase/NoActiveMaster",
    find: (snapshot: HbaseSnapshot) =>
      snapshot.starting === null
        ? detectNoActiveMaster("hbase", snapshot.masters, () => listUnmonitoredMasters(snapshot))
        : [],
  },
  createTwoActiveRule("hbase/TwoActiveMasters", ({ masters }) => listActiveMasters(masters)),
  each("hbase/MasterStarting", (one, { starting }) => {
    if (starting?.master !== one) return null;
    return { level: starting.forMs > slowStartMs ? "critical" : "degraded" };
  }),
  each("hbase/NoZooKeeper", ({ readings, memberConfig, liveness }) =>
    // A host that does not answer says nothing about ZooKeeper.
    liveness.kind !== "failed" && getValue(readings.backups)?.kind === "outage"
      ? { facts: { servers: memberConfig.settings.zooKeepers } }
      : null,
  ),
];

const serverRules: readonly FindingRule<HbaseSnapshot>[] = [
  each("hbase/NoRegionServer", (one, { leader, starting, servers, status, metrics }) => {
    const areAllDown = servers.length > 0 && servers.every(isDown);
    if (one === starting?.master) return areAllDown ? {} : null;
    const live = (status ?? metrics)?.live ?? [];
    return one === leader && (live.length === 0 || (areAllDown && selectUnmonitored(servers, live).length === 0))
      ? {}
      : null;
  }),
  // Its process is not known to have ended.
  eachServer("hbase/RegionServerDead", ({ isListedDead, memberState }) =>
    isListedDead && isMemberStateUnknown(memberState) ? {} : null,
  ),
  eachServer(
    "hbase/RegionServerNotRegistered",
    ({ memberState: { kind }, isServing, liveName, uptimeMs }, { leader }) => {
      // Its bean is missing for a moment. The entry of an earlier process would have expired.
      if (kind === "starting" && liveName !== null && uptimeMs >= startupMs) return null;
      if (leader === null || isServing || (kind !== "running" && kind !== "starting")) return null;
      return { facts: { leader: leader.member }, level: uptimeMs < startupMs ? "watch" : "degraded" };
    },
  ),
  eachServer("hbase/RegionServerDraining", ({ isDraining, isServing }) => (isDraining && isServing ? {} : null)),
  eachServer("hbase/LongPause", ({ lately, memberConfig }) =>
    lately.paused ? { facts: { timeoutMs: memberConfig.settings.sessionTimeoutMs } } : null,
  ),
];

export const daemonRules: readonly FindingRule<HbaseSnapshot>[] = [
  ...masterRules,
  ...serverRules,
  each("hbase/DaemonStopped", ({ memberState, kind }) =>
    memberState.kind === "stopped" ? { facts: { kind }, of: "liveness" } : null,
  ),
  hung,
  keepsRestarting,
  notRead,
  createIncompleteStatusRule(
    "hbase",
    ({ leader }: HbaseSnapshot) => (leader === null ? [] : [leader]),
    ({ readings }) => [readings.status ?? null, readings.procedures ?? null, readings.draining ?? null],
  ),
  createUnmonitoredDaemonRule(
    "hbase",
    (snapshot: HbaseSnapshot) => {
      const { servers, status, metrics } = snapshot;
      const describe = (service: string) => (address: string) => ({ service, name: address.replace(",", ":") });
      return [
        ...listUnmonitoredMasters(snapshot).map(describe(serviceNames.master)),
        ...selectUnmonitored(servers, (status ?? metrics)?.live ?? []).map(describe(serviceNames.regionserver)),
      ];
    },
    ({ masters }) => masters,
  ),
];
