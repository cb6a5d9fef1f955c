// The rules about regions, writes and replication.
import type { FindingCode } from "../../../../contract/model/health";
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { DetectedProblem, FindingRule } from "../../api/rules";
import { compareVersionToBound } from "../../shared/versions";
import { getValue } from "../probes";
import type { ReplicationQueue } from "../readings/beans";
import {
  countUnservedRegions,
  isBalancerOn,
  listUnknownServers,
  selectUnmonitored,
  type Daemon,
  type HbaseSnapshot,
} from "../snapshot";
import { assessRegionCounts } from "../views/balance";
import { eachDaemon, eachServer } from "./daemons";

type Detection = Omit<DetectedProblem, "subject" | "evidence"> & { readonly object?: string };

/** Creates a rule on what the active Master reports. A detection with an `object` is about that table or peer. */
function ofCluster(
  code: FindingCode,
  detect: (snapshot: HbaseSnapshot, leader: Daemon) => readonly Detection[],
): FindingRule<HbaseSnapshot> {
  const find = (snapshot: HbaseSnapshot): readonly DetectedProblem[] => {
    const { leader } = snapshot;
    if (leader === null) return [];
    const evidence = [leader.answer, leader.readings.status].flatMap((one) => one?.evidence.id ?? []);
    return detect(snapshot, leader).map(({ object, ...rest }) => ({
      ...rest,
      subject: object === undefined ? { kind: "cluster" } : { kind: "object", object, member: leader.member },
      evidence,
    }));
  };
  return { code, find };
}

/** Replaying a server's logs and opening its regions normally take less than this. */
const replayMs = 3 * 60_000;
const longTransitionMs = 5 * 60_000;

/** The default of `hbase.metrics.rit.stuck.warning.threshold`. */
const stuckAfterMs = 60_000;

const availabilityRules = [
  ofCluster("hbase/RegionsRecovering", ({ recoveringMs }, { memberConfig }) => {
    if (recoveringMs === null) return [];
    const timeoutMs = memberConfig.settings.sessionTimeoutMs;
    const facts = { timeoutMs };
    return [recoveringMs > timeoutMs + replayMs ? { facts, level: "critical" } : { facts, isBriefOutage: true }];
  }),
  ofCluster("hbase/RegionsClosed", ({ closed }) => closed.map((one) => ({ object: one.table, facts: { ...one } }))),
  ofCluster("hbase/RegionsStuck", ({ metrics, status, transitionsMs }) => {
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
  ofCluster("hbase/RegionsNotChecked", (_snapshot, { memberConfig }) =>
    memberConfig.settings.kerberos ? [{ facts: {} }] : [],
  ),
];

function createReportRule(code: FindingCode, name: "holes" | "overlaps"): FindingRule<HbaseSnapshot> {
  return ofCluster(code, ({ metrics }, { memberConfig }) => {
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

const consistencyRules = [
  createReportRule("hbase/RegionHoles", "holes"),
  createReportRule("hbase/RegionOverlaps", "overlaps"),
  eachDaemon("hbase/RegionsOnUnknownServers", (one, snapshot) => {
    if (!detectUnknownServers(snapshot, one)) return null;
    const servers = listUnknownServers(snapshot).slice(0, 5).join("; ");
    // The RPC of HBase 2.4 and older has no such list.
    return { facts: servers === "" ? { servers, headline: "hbase/RegionsOnUnknownServers.unnamed" } : { servers } };
  }),
];

/** HBase's guide advises up to 200 regions for a server. */
const maxRegions = 1_000;
const hotPerSecond = 1_000;

const loadRules = [
  eachServer("hbase/WritesBlocked", ({ lately }) =>
    lately.refusedWrites || lately.blockedWrites
      ? { facts: { scope: lately.refusedWrites ? "region" : "server" } }
      : null,
  ),
  eachServer("hbase/CallsRejected", ({ lately }) => (lately.rejectedCalls ? {} : null)),
  eachServer("hbase/CompactionBehind", ({ readings, memberConfig }) => {
    const [files, limit] = [getValue(readings.server)?.maxStoreFiles ?? 0, memberConfig.settings.blockingStoreFiles];
    return files > limit ? { facts: { files, limit } } : null;
  }),
  eachServer("hbase/TooManyRegions", ({ readings }) => {
    const count = getValue(readings.server)?.regionCount ?? 0;
    return count > maxRegions ? { facts: { count } } : null;
  }),
];

const balanceRules = [
  ofCluster("hbase/BalancerOff", (snapshot) => (isBalancerOn(snapshot) === false ? [{ facts: {} }] : [])),
  ofCluster("hbase/RegionsUneven", (snapshot) =>
    assessRegionCounts(snapshot).verdict === "skewed" ? [{ facts: {} }] : [],
  ),
  ofCluster("hbase/HotRegion", ({ servers }) => {
    const total = servers.reduce((sum, { busiestRegion }) => sum + (busiestRegion?.perSecond ?? 0), 0);
    return servers.flatMap(({ member, busiestRegion }) => {
      if (busiestRegion === null || busiestRegion.perSecond < Math.max(hotPerSecond, 0.8 * total)) return [];
      const [table = "", region = ""] = busiestRegion.region.split(",");
      return [{ object: table, facts: { member, table, region, perSecond: Math.round(busiestRegion.perSecond) } }];
    });
  }),
];

/** A log is rolled every hour, so a queue that is shipped never holds one that is much older. */
function isBehind({ walCount, oldestWalMs, isConnecting }: ReplicationQueue): boolean {
  const ageMs = oldestWalMs ?? 0;
  return walCount > 10 || (walCount > 1 && ageMs > 75 * 60_000) || (isConnecting && ageMs > 60_000);
}

export function listQueuesByPeer({
  servers,
}: HbaseSnapshot): ReadonlyMap<string, readonly (ReplicationQueue & { member: string })[]> {
  const queues = servers.flatMap(({ member, readings }) =>
    (getValue(readings.replication) ?? []).map((one) => ({ ...one, member })),
  );
  const peers = new Set(queues.map(({ peer }) => peer));
  return new Map([...peers].map((peer) => [peer, queues.filter((one) => one.peer === peer)]));
}

const maxOldWalBytes = 10 * 2 ** 30;

const replicationRules = [
  ofCluster("hbase/ReplicationBehind", (snapshot, { readings }) =>
    [...listQueuesByPeer(snapshot)].flatMap(([peer, queues]) => {
      const behind = queues.filter(isBehind);
      if (behind.length === 0 || getValue(readings.disabledPeers)?.includes(peer) === true) return [];
      const count = queues.reduce((sum, { walCount }) => sum + walCount, 0);
      return [
        {
          object: peer,
          facts: {
            peer,
            count,
            members: behind
              .slice(0, 3)
              .map(({ member }) => member)
              .join(", "),
          },
        },
      ];
    }),
  ),
  ofCluster("hbase/PeerDisabled", (_snapshot, { readings }) =>
    (getValue(readings.disabledPeers) ?? []).map((peer) => ({ object: peer, facts: { peer } })),
  ),
  // They are kept for ten minutes, so a busy cluster always has some.
  ofCluster("hbase/OldWalsLarge", ({ metrics, servers }) => {
    const bytes = metrics?.oldWalBytes ?? 0;
    return bytes > maxOldWalBytes * Math.max(1, servers.length / 2) ? [{ facts: { bytes } }] : [];
  }),
];

export const regionRules: readonly FindingRule<HbaseSnapshot>[] = [
  ...availabilityRules,
  ofCluster("hbase/DeadServerListed", ({ servers, status, metrics }) =>
    selectUnmonitored(servers, (status ?? metrics)?.dead ?? []).map((address) => ({
      object: address,
      facts: { name: address.replace(",", ":") },
    })),
  ),
  ...consistencyRules,
  ...loadRules,
  ...balanceRules,
  ...replicationRules,
];
