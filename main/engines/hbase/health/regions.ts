// The findings about regions.
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { FindingGroup } from "../../api/findings";
import type { FindingRule } from "../../api/rules";
import { selectLeaders } from "../../shared/investigate/causes";
import { checkLogs } from "../../shared/investigate/check-logs";
import { compareVersionToBound } from "../../shared/versions";
import { checkSessionWait, regionChecks, checkReplayInTime } from "./diagnostics";
import {
  countUnservedRegions,
  listUnknownServers,
  selectUnmonitored,
  type Daemon,
  type HbaseSnapshot,
} from "../snapshot";
import { ofCluster } from "./cluster-rule";
import { eachDaemon } from "./daemons";

/** Replaying a server's logs and opening its regions normally take less than this. */
const replayMs = 3 * 60_000;
const longTransitionMs = 5 * 60_000;

/** The default of `hbase.metrics.rit.stuck.warning.threshold`. */
const stuckAfterMs = 60_000;

const availabilityFindings = {
  "hbase/RegionsRecovering": {
    level: "degraded",
    traits: ["absence-effect", "interruption", "run-effect"],
    consequences: ["some-clients-refused now"],
    checks: [checkSessionWait, ...regionChecks, checkReplayInTime],
    find: ofCluster(({ recoveringMs }, { memberConfig }) => {
      if (recoveringMs === null) return [];
      const timeoutMs = memberConfig.settings.sessionTimeoutMs;
      const facts = { timeoutMs };
      return [recoveringMs > timeoutMs + replayMs ? { facts, level: "critical" } : { facts, isBriefOutage: true }];
    }),
  },
  "hbase/RegionsClosed": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: ofCluster(({ closed }) => closed.map((one) => ({ object: one.table, facts: { ...one } }))),
  },
  "hbase/RegionsStuck": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: regionChecks,
    find: ofCluster(({ metrics, status, transitionsMs }) => {
      const lasting = transitionsMs.filter((ms) => ms > stuckAfterMs);
      const overdue = Math.max(lasting.length, metrics?.inTransition?.overdue ?? 0);
      const oldestMs = lasting.reduce((one, other) => Math.max(one, other), metrics?.inTransition?.oldestMs ?? 0);
      // The Master renews its count only once a minute.
      if (overdue === 0 || status?.inTransition.length === 0) return [];
      const regions = formatNameList(
        status?.inTransition.map(({ table, region, state }) => `${table} ${region} (${state})`) ?? [],
      );
      const tables = formatNameList([...new Set(status?.inTransition.map(({ table }) => table))]);
      return [
        {
          facts: {
            count: overdue,
            oldestMs,
            regions: regions || "?",
            ...(status && { tables, headline: "hbase/RegionsStuck.tables" }),
          },
          level: oldestMs > longTransitionMs ? "critical" : "degraded",
        },
      ];
    }),
  },
  "hbase/RegionsNotChecked": {
    level: "watch",
    consequences: [],
    find: ofCluster((_snapshot, { memberConfig }) => (memberConfig.settings.kerberos ? [{ facts: {} }] : [])),
  },
} satisfies FindingGroup<"hbase", HbaseSnapshot>;

function createReportRule(name: "holes" | "overlaps"): FindingRule<HbaseSnapshot> {
  return ofCluster(({ metrics }, { memberConfig }) => {
    const count = metrics?.report[name] ?? 0;
    return count === 0 ? [] : [{ facts: { count, everyMs: memberConfig.settings.catalogScanMs } }];
  });
}

/**
 * The RPC's list is current, but also has the last servers of closed regions, as of every disabled table. The periodic
 * count can be minutes old, and is missing while the Master starts.
 */
function detectUnknownServers(snapshot: HbaseSnapshot, master: Daemon): boolean {
  const { metrics, status, starting, leader } = snapshot;
  const isListed = listUnknownServers(snapshot).length > 0;
  if (master === starting?.master) return isListed && starting.forMs > 30_000;
  if (master !== leader || (metrics?.report.unknownServerRegions ?? 0) === 0) return false;
  const hasList = status !== null && (compareVersionToBound(status.version, "2.6") ?? -1) >= 0;
  return (isListed || !hasList) && (countUnservedRegions(snapshot) ?? 1) > 0;
}

const consistencyFindings = {
  "hbase/RegionHoles": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now"],
    checks: [checkLogs({ of: selectLeaders, failure: /CatalogJanitor: .{0,40}hole=/ })],
    find: createReportRule("holes"),
  },
  "hbase/RegionOverlaps": {
    level: "degraded",
    kind: "data",
    consequences: ["data-lost eventually"],
    checks: [checkLogs({ of: selectLeaders, failure: /CatalogJanitor: .{0,2000}overlap=/ })],
    find: createReportRule("overlaps"),
  },
  "hbase/RegionsOnUnknownServers": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now"],
    explains: ["hbase/MasterStarting"],
    checks: "states-its-cause",
    find: eachDaemon((one, snapshot) => {
      if (!detectUnknownServers(snapshot, one)) return null;
      const servers = listUnknownServers(snapshot).slice(0, 5).join("; ");
      // The RPC of HBase 2.4 and older has no such list.
      return { facts: servers === "" ? { servers, headline: "hbase/RegionsOnUnknownServers.unnamed" } : { servers } };
    }),
  },
} satisfies FindingGroup<"hbase", HbaseSnapshot>;

export const regionFindings = {
  ...availabilityFindings,
  "hbase/DeadServerListed": {
    level: "watch",
    consequences: [],
    find: ofCluster(({ servers, status, metrics }) =>
      selectUnmonitored(servers, (status ?? metrics)?.dead ?? []).map((address) => ({
        object: address,
        facts: { name: address.replace(",", ":") },
      })),
    ),
  },
  ...consistencyFindings,
} satisfies FindingGroup<"hbase", HbaseSnapshot>;
