import type { MessageParam } from "../../../../contract/i18n/message";
import type { DetectedProblem, FindingRule } from "../../api/rules";
import { createMemberHealthRuleFactory } from "../../shared/health/member-rule";
import type { ManagedLayout } from "../reading/probes";
import { type SearchNode, type SearchSnapshot, getLayoutEvidence } from "../snapshot";

export type SearchRule = FindingRule<SearchSnapshot>;
type Level = NonNullable<DetectedProblem["level"]>;

export const createNodeRule = createMemberHealthRuleFactory<"view" | "stats" | "liveness", SearchNode, SearchSnapshot>(
  ({ nodes }) => nodes,
  "stats",
);

interface ClusterDetection {
  readonly facts: Readonly<Record<string, MessageParam>>;
  readonly level?: Level;
  /** The default is the shard list. */
  readonly evidence?: string | undefined;
}

/** Creates a rule about the whole cluster. Without the shard list it finds nothing, and `ClusterNotRead` says so. */
export function createClusterRule(
  detect: (layout: ManagedLayout, snapshot: SearchSnapshot) => ClusterDetection | null,
): SearchRule {
  return (snapshot) => {
    const found = snapshot.layout && detect(snapshot.layout, snapshot);
    if (found === null) return [];
    return [{ ...found, subject: { kind: "cluster" }, evidence: [found.evidence ?? getLayoutEvidence(snapshot)] }];
  };
}

export function getSettingsEvidence({ master }: SearchSnapshot): string | undefined {
  return master?.readings.clusterSettings.evidence.id;
}
