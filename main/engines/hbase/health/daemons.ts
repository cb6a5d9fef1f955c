// The rules about the Masters and the RegionServers' processes.
import type { FindingGroup } from "../../api/findings";
import {
  declareDaemonFindings,
  declarePartlyReadDaemons,
  declareUnmonitoredDaemons,
} from "../../shared/daemons/health";
import { createTwoActiveRule, detectNoActiveMaster, listActiveMasters } from "../../shared/daemons/masters";
import { createMemberHealthRuleFactory } from "../../shared/health/member-rule";
import { checkLinks } from "../../shared/investigate/check-link";
import { checkLogs } from "../../shared/investigate/check-logs";
import { isMemberStateUnknown } from "../../shared/process/member-process";
import {
  checkAllStopped,
  checkElectionWait,
  selectRunning,
  masterStartingChecks,
  listZooKeeperLinksOfSubject,
  regionServerDeadChecks,
  regionServerNotRegisteredChecks,
  longPauseChecks,
} from "./diagnostics";
import { getValue } from "../reading/probes";
import { startupMs } from "../recovery/safety";
import { serviceNames } from "../settings";
import {
  isDown,
  listUnmonitoredMasters,
  selectUnmonitored,
  type Daemon,
  type HbaseSnapshot,
  type RegionServer,
} from "../snapshot";

const { each, hung, keepsRestarting, notRead } = declareDaemonFindings<HbaseSnapshot, Daemon>(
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

const masterFindings = {
  "hbase/NoActiveMaster": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    checks: [checkAllStopped("masters"), checkElectionWait, checkLogs({ of: selectRunning("master") })],
    find: (snapshot: HbaseSnapshot) =>
      snapshot.starting === null
        ? detectNoActiveMaster("hbase", snapshot.masters, () => listUnmonitoredMasters(snapshot))
        : [],
  },
  "hbase/TwoActiveMasters": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    checks: "states-its-cause",
    find: createTwoActiveRule(({ masters }) => listActiveMasters(masters)),
  },
  "hbase/MasterStarting": {
    level: "degraded",
    traits: ["interruption", "run-effect"],
    consequences: ["some-clients-refused now"],
    checks: masterStartingChecks,
    find: each((one, { starting }) => {
      if (starting?.master !== one) return null;
      return { level: starting.forMs > slowStartMs ? "critical" : "degraded" };
    }),
  },
  "hbase/NoZooKeeper": {
    level: "critical",
    traits: ["whole-cluster", "ends-servers"],
    consequences: ["some-clients-refused now", "clients-refused eventually"],
    explains: ["hbase/NoActiveMaster", "hbase/MasterStarting"],
    checks: [checkLinks(listZooKeeperLinksOfSubject)],
    find: each(({ readings, memberConfig, liveness }) =>
      // A host that does not answer says nothing about ZooKeeper.
      liveness.kind !== "failed" && getValue(readings.backups)?.kind === "outage"
        ? { facts: { servers: memberConfig.settings.zooKeepers } }
        : null,
    ),
  },
} satisfies FindingGroup<"hbase", HbaseSnapshot>;

const serverFindings = {
  "hbase/NoRegionServer": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["hbase/RegionsRecovering", "hbase/RegionsStuck", "hbase/MasterStarting"],
    checks: [checkAllStopped("servers"), checkLogs({ of: selectRunning("regionserver") })],
    find: each((one, { leader, starting, servers, status, metrics }) => {
      const areAllDown = servers.length > 0 && servers.every(isDown);
      if (one === starting?.master) return areAllDown ? {} : null;
      const live = (status ?? metrics)?.live ?? [];
      return one === leader && (live.length === 0 || (areAllDown && selectUnmonitored(servers, live).length === 0))
        ? {}
        : null;
    }),
  },
  // Its process is not known to have ended.
  "hbase/RegionServerDead": {
    level: "degraded",
    kind: "other",
    traits: ["run-effect"],
    consequences: [],
    checks: regionServerDeadChecks,
    find: eachServer(({ isListedDead, memberState }) =>
      isListedDead && isMemberStateUnknown(memberState) ? {} : null,
    ),
  },
  "hbase/RegionServerNotRegistered": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: [],
    checks: regionServerNotRegisteredChecks,
    find: eachServer(({ memberState: { kind }, isServing, liveName, uptimeMs }, { leader }) => {
      // Its bean is missing for a moment. The entry of an earlier process would have expired.
      if (kind === "starting" && liveName !== null && uptimeMs >= startupMs) return null;
      if (leader === null || isServing || (kind !== "running" && kind !== "starting")) return null;
      return { facts: { leader: leader.member }, level: uptimeMs < startupMs ? "watch" : "degraded" };
    }),
  },
  "hbase/RegionServerDraining": {
    level: "watch",
    traits: ["run-effect"],
    consequences: [],
    find: eachServer(({ isDraining, isServing }) => (isDraining && isServing ? {} : null)),
  },
  "hbase/LongPause": {
    level: "degraded",
    consequences: [],
    checks: longPauseChecks,
    find: eachServer(({ lately, memberConfig }) =>
      lately.paused ? { facts: { timeoutMs: memberConfig.settings.sessionTimeoutMs } } : null,
    ),
  },
} satisfies FindingGroup<"hbase", HbaseSnapshot>;

export const daemonFindings = {
  ...masterFindings,
  ...serverFindings,
  "hbase/DaemonStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: [],
    find: each(({ memberState, kind }) =>
      memberState.kind === "stopped" ? { facts: { kind }, of: "liveness" } : null,
    ),
  },
  "hbase/DaemonHung": hung,
  "hbase/KeepsRestarting": keepsRestarting,
  "hbase/DaemonNotRead": notRead,
  "hbase/DaemonPartlyRead": declarePartlyReadDaemons(
    ({ leader }: HbaseSnapshot) => (leader === null ? [] : [leader]),
    ({ readings }) => [readings.status ?? null, readings.procedures ?? null, readings.draining ?? null],
  ),
  "hbase/DaemonNotFound": declareUnmonitoredDaemons(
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
} satisfies FindingGroup<"hbase", HbaseSnapshot>;
