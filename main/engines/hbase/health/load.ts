// The findings about the servers' load and its balance.
import type { FindingGroup } from "../../api/findings";
import { checkLogs } from "../../shared/investigate/check-logs";
import { hdfsSigns, checkStoreFiles } from "./diagnostics";
import { getValue } from "../reading/probes";
import { type HbaseSnapshot, isBalancerOn } from "../snapshot";
import { assessRegionCounts } from "../views/balance";
import { ofCluster } from "./cluster-rule";
import { eachServer } from "./daemons";

/** HBase's guide advises up to 200 regions for a server. */
const maxRegions = 1_000;
const hotPerSecond = 1_000;

export const loadFindings = {
  "hbase/WritesBlocked": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkLogs({ signs: hdfsSigns, failure: /Over memstore limit|Blocking updates/ }), checkStoreFiles],
    find: eachServer(({ lately }) =>
      lately.refusedWrites || lately.blockedWrites
        ? { facts: { scope: lately.refusedWrites ? "region" : "server" } }
        : null,
    ),
  },
  "hbase/CallsRejected": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkLogs({ signs: hdfsSigns, failure: /responseTooSlow/ })],
    find: eachServer(({ lately }) => (lately.rejectedCalls ? {} : null)),
  },
  "hbase/CompactionBehind": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [],
    find: eachServer(({ readings, memberConfig }) => {
      const [files, limit] = [getValue(readings.server)?.maxStoreFiles ?? 0, memberConfig.settings.blockingStoreFiles];
      return files > limit ? { facts: { files, limit } } : null;
    }),
  },
  "hbase/TooManyRegions": {
    level: "watch",
    consequences: [],
    find: eachServer(({ readings }) => {
      const count = getValue(readings.server)?.regionCount ?? 0;
      return count > maxRegions ? { facts: { count } } : null;
    }),
  },
} satisfies FindingGroup<"hbase", HbaseSnapshot>;

export const balanceFindings = {
  "hbase/BalancerOff": {
    level: "watch",
    kind: "placement",
    traits: ["run-effect"],
    consequences: [],
    explains: ["hbase/RegionsUneven"],
    find: ofCluster((snapshot) => (isBalancerOn(snapshot) === false ? [{ facts: {} }] : [])),
  },
  "hbase/RegionsUneven": {
    level: "watch",
    kind: "placement",
    traits: ["run-effect"],
    consequences: [],
    find: ofCluster((snapshot) => (assessRegionCounts(snapshot).verdict === "skewed" ? [{ facts: {} }] : [])),
  },
  "hbase/HotRegion": {
    level: "watch",
    kind: "placement",
    consequences: [],
    find: ofCluster(({ servers }) => {
      const total = servers.reduce((sum, { busiestRegion }) => sum + (busiestRegion?.perSecond ?? 0), 0);
      return servers.flatMap(({ member, busiestRegion }) => {
        if (busiestRegion === null || busiestRegion.perSecond < Math.max(hotPerSecond, 0.8 * total)) return [];
        const [table = "", region = ""] = busiestRegion.region.split(",");
        return [{ object: table, facts: { member, table, region, perSecond: Math.round(busiestRegion.perSecond) } }];
      });
    }),
  },
} satisfies FindingGroup<"hbase", HbaseSnapshot>;
