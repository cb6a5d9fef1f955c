import { createMessage } from "../../../contract/i18n/message";
import { defineEngine } from "../api/engine";
import { createConditionEvaluator } from "../api/recovery";
import { listFigures } from "../shared/views/metric-table";
import { createMissingMetric } from "../shared/views/metric-values";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { linuxProbes } from "./reading/probes";
import { buildHostsSnapshot } from "./snapshot";
import { traits } from "./traits";
import { listLargestDisks } from "./views/disks";
import { hostMetrics } from "./views/metrics";

const messages = { en, "zh-CN": zhCN };

/** Monitors the Linux hosts of every cluster, in addition to the cluster's own engine. */
export const linuxEngine = defineEngine({
  id: "linux",
  settings: {},
  messages,
  traits,
  discovery: null,
  reading: { probes: () => linuxProbes, snapshot: buildHostsSnapshot },
  model: { tolerance: () => [], failureImpact: () => [] },
  views: {
    members: (snapshot) =>
      snapshot.hosts.map((host) => ({
        member: host.node,
        node: host.node,
        role: createMissingMetric(createMessage("linux/no-role"), null),
        figures: listFigures("linux", hostMetrics, host, snapshot),
        disks: host.facts.kind === "value" ? listLargestDisks(host.facts.value.fileSystems) : [],
      })),
    balance: () => [],
    consistency: () => ({ witnesses: [], tables: [], maps: [] }),
  },
  health: { findings, totals, logs: null },
  recovery: { actions: [], evaluateCondition: createConditionEvaluator({}) },
  activity: {
    describeHosts: ({ hosts }) =>
      hosts.map(({ node, pulse, programs }) => ({
        node,
        cpuCount: pulse.kind === "value" ? pulse.value.cpuCount : null,
        programs,
      })),
  },
});
