import { createMessage } from "../../../../contract/i18n/message";
import type { ObservedMetric } from "../../../../contract/model/metric";
import type { MetricTable } from "../../shared/views/metric-table";
import {
  createMetricWithValue,
  createMissingMetric,
  createNotApplicableMetric,
  extractMetric,
  notApplicable,
} from "../../shared/views/metric-values";
import { serviceNames } from "../settings";
import type { Daemon } from "../snapshot";

export const keyMetrics = ["figure.connections", "figure.responseTime", "figure.heap"];

const isServer = ({ kind }: Daemon): boolean => kind === "hiveserver2";

export const hiveMetrics = {
  service: {
    unit: "text",
    traits: ["service"],
    read: ({ kind, answer }) => createMetricWithValue(serviceNames[kind], "text", answer.evidence.id),
  },
  responseTime: {
    unit: "duration",
    traits: ["column"],
    read: (daemon) => readRequest(daemon, "duration", () => daemon.answer.evidence.tookMs),
  },
  connections: { unit: "count", read: measureConnections },
  heap: { unit: "ratio", traits: ["utilisation"], when: isServer, read: measureHeap },
  version: { unit: "text", when: isServer, read: (daemon) => readRequest(daemon, "text", ({ version }) => version) },
} satisfies MetricTable<Daemon>;

export function readRequest(
  { readings: { request }, answer, memberState, member, memberConfig }: Daemon,
  unit: "duration" | "text",
  pick: (outcome: { readonly version: string | null; readonly databaseId: string | null }) => string | number | null,
): ObservedMetric {
  const { transport } = memberConfig.settings;
  if (request === undefined)
    return createMissingMetric(createMessage("hive/not-tried", { transport }), answer.evidence.id);
  return extractMetric(request, unit, (outcome) => {
    if (memberState.kind === "stopped" || memberState.kind === "starting")
      return createMessage("hive/does-not-run", { member });
    if (outcome.error !== null) return createMessage("hive/refused", { error: outcome.error });
    return pick(outcome) ?? notApplicable("probe/not-told");
  });
}

function measureConnections({ readings: { sockets }, memberState, member, liveness }: Daemon): ObservedMetric {
  if (sockets === undefined || memberState.kind === "stopped")
    return createMissingMetric(createMessage("hive/does-not-run", { member }), liveness.evidence.id);
  return extractMetric(sockets, "count", ({ clientCount }) => clientCount);
}

function measureHeap({ readings: { heap }, answer }: Daemon): ObservedMetric {
  if (heap === undefined) return createNotApplicableMetric(createMessage("hive/no-web-server"), answer.evidence.id);
  return extractMetric(heap, "ratio", ({ ratio }) => ratio);
}
