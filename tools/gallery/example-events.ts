import type { RequestOutput } from "../../contract/ipc/channels";
import { hasChangedLeader } from "../../contract/logic/statements/client-redirect";
import type { ClusterSummary } from "../../contract/model/assessment";
import type { EventActivePeriod, TimeInterval } from "../../contract/model/history/event-history";
import type { ClusterPast } from "../../main/reporting/incidents/group";
import { buildClusterSummary } from "../../main/fleet/inventory/summary";
import { getGalleryTimeMs } from "./clock";
import { getCurrentAssessment } from "./example-assessments";
import { listExampleRuns } from "./example-runs";
import { type GalleryOptions, shareHosts } from "./options";
import { buildCaseAssessment, buildCaseCluster } from "./recorded-fleet";
import { applyFailover } from "./recorded-incidents";

export async function buildPast(
  clusterId: string,
  { fromMs, untilMs }: TimeInterval,
  options: GalleryOptions,
): Promise<ClusterPast> {
  const runs = await listExampleRuns(clusterId, options);
  const current = getCurrentAssessment(clusterId, options);
  const history = buildFakeEventHistory(clusterId, fromMs, untilMs);
  const failover = current.level === "critical" ? undefined : runs.find(hasChangedLeader);
  const summary = JSON.stringify(buildClusterSummary(buildCaseCluster(clusterId), null, null));
  return {
    cluster: JSON.parse(shareHosts(summary, options)) as ClusterSummary,
    history: failover === undefined ? history : applyFailover(history, failover, current),
    runs,
    current,
  };
}

export function buildPasts(clusterIds: readonly string[], options: GalleryOptions): Promise<readonly ClusterPast[]> {
  const untilMs = getGalleryTimeMs();
  return Promise.all(
    clusterIds.map((clusterId) => buildPast(clusterId, { fromMs: untilMs - 86_400_000, untilMs }, options)),
  );
}

/** Generates an event history in which the cluster was healthy until the recorded findings started. */
export function buildFakeEventHistory(clusterId: string, fromMs: number, untilMs: number): RequestOutput<"past:read"> {
  const { level, findings, members } = buildCaseAssessment(clusterId, untilMs);
  const firstFindingAt = Math.min(untilMs, ...findings.map(({ firstSeenAt }) => firstSeenAt));
  const lasts = { untilMs, end: "lasts" } as const;
  return {
    fromMs,
    untilMs,
    watched: [{ fromMs, untilMs }],
    missingBeforeMs: null,
    problem: null,
    episodes: [
      { fromMs, untilMs: firstFindingAt, end: "over", told: { kind: "level", level: "ok" } },
      ...members.flatMap(({ member, role }): readonly EventActivePeriod[] =>
        role.state === "known" ? [{ fromMs, ...lasts, told: { kind: "role", member, role: String(role.value) } }] : [],
      ),
      { fromMs: firstFindingAt, ...lasts, told: { kind: "level", level } },
      ...findings.map((finding): EventActivePeriod => ({
        fromMs: finding.firstSeenAt,
        ...lasts,
        told: { kind: "finding", finding },
      })),
    ],
  };
}
