import { createMessage } from "../../contract/i18n/message";
import { defineEngine, type AnyEngine } from "./api/engine";
import { createConditionEvaluator } from "./api/recovery";
import type { MemberProbeResults, SettingFields } from "./api/member";
import { createMissingMetric } from "./shared/views/metric-values";

/**
 * Creates a placeholder for an engine that this version does not support, such as one saved by a newer version. Its
 * servers are not probed and their state is unknown, but their hosts are still monitored.
 */
export function createUnsupportedEnginePlaceholder(id: string): AnyEngine {
  const reason = createMessage("request/engine-unknown", { engine: id });
  return defineEngine({
    id,
    settings: {},
    messages: { en: {}, "zh-CN": {} },
    traits: {},
    discovery: null,
    reading: {
      probes: () => ({}),
      snapshot: (members: readonly MemberProbeResults<SettingFields, Record<string, never>>[]) => members,
    },
    model: { tolerance: () => [], failureImpact: () => [] },
    views: {
      members: (members) =>
        members.map(({ memberConfig: { member, node } }) => ({
          member,
          node,
          role: createMissingMetric(reason, null),
          figures: [],
        })),
      balance: () => [],
      consistency: () => ({ witnesses: [], tables: [], maps: [] }),
    },
    health: {
      findings: {
        "assess/EngineUnknown": {
          level: "unknown",
          consequences: [],
          find: () => [
            { subject: { kind: "cluster" }, facts: { engine: id }, evidence: [], unconfirmedReason: reason },
          ],
        },
      },
      totals: {},
      logs: null,
    },
    recovery: { actions: [], evaluateCondition: createConditionEvaluator({}) },
  });
}
