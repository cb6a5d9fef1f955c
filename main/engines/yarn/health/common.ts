import type { AffectedResource } from "../../../../contract/model/health";
import type { FindingRule, DetectedProblem } from "../../api/rules";
import { declareDaemonFindings } from "../../shared/daemons/health";
import type { ResourceManagerStatus } from "../reading/resource-manager";
import { yarnDaemonDisplayNames } from "../settings";
import {
  type YarnSnapshot,
  type YarnDaemon,
  findActiveResourceManager,
  getActiveResourceManagerStatus,
} from "../snapshot";

export type Rule = FindingRule<YarnSnapshot>;

export const clusterSubject: AffectedResource = { kind: "cluster" };

export const { each, hung, notRead, keepsRestarting } = declareDaemonFindings<YarnSnapshot, YarnDaemon>(
  "yarn",
  ({ daemons }) => daemons,
  ({ kind }) => yarnDaemonDisplayNames[kind],
);

/** Creates a rule that checks the cluster status reported by the active ResourceManager. */
export function createClusterRule(
  detect: (view: ResourceManagerStatus, snapshot: YarnSnapshot) => DetectedProblem["facts"] | null,
): Rule {
  return (snapshot) => {
    const [active, view] = [findActiveResourceManager(snapshot), getActiveResourceManagerStatus(snapshot)];
    const params = view === null ? null : detect(view, snapshot);
    return params === null || active === null
      ? []
      : [{ subject: clusterSubject, facts: params, evidence: [active.answer.evidence.id] }];
  };
}
