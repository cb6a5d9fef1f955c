// Reads the end of one server's log without a finding, under the same limits as an investigation.
import { createMessage } from "../../../contract/i18n/message";
import { getHostMetric } from "../../../contract/logic/host-metrics";
import type { Assessment } from "../../../contract/model/assessment";
import type { LogExcerpt } from "../../engines/api/investigation";
import { readProcessExit } from "../../engines/shared/process/read-exit";
import { readLogs } from "../logs/read-logs";
import { buildMemberConfig } from "../../fleet/inventory/gather";
import type { Services } from "../../services";
import { createAccessGuard } from "./guarded-access";

const lineCount = 500;

export function createRecentLogReader(
  deps: Pick<Services, "access" | "clock" | "findCluster" | "getEngineForCluster">,
  findAssessment: (clusterId: string) => Assessment | null,
): (clusterId: string, member: string) => Promise<LogExcerpt> {
  const guard = createAccessGuard(() => deps.clock.monotonicMs());
  const rules = { mayPrompt: false, findStopReason: () => null };
  return async (clusterId, member) => {
    const [cluster, assessment] = [deps.findCluster(clusterId), findAssessment(clusterId)];
    if (cluster === null || assessment === null) return { lines: [], problem: createMessage("probe/not-told") };
    const { lines, sources } = await readLogs(
      {
        access: { node: (name) => guard(deps.access.node(name), rules) },
        resolveMemberConfig: buildMemberConfig,
        clockOffsetMs: (node) => getHostMetric(assessment, node, "clockOffset"),
        nowMs: () => deps.clock.nowMs(),
        readProcessExit,
        needsServerLines: true,
      },
      deps.getEngineForCluster(cluster),
      cluster.members.filter((one) => one.member === member),
      { mostLines: lineCount },
    );
    return { lines, problem: sources[0]?.reason ?? null, isListed: sources[0]?.isListed === true };
  };
}
