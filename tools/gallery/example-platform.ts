import type { RequestOutput, RequestInput } from "../../contract/ipc/channels";
import { getGalleryTimeMs } from "./clock";
import type { GalleryOptions } from "./options";
import { buildCaseCluster } from "./recorded-fleet";
import { buildRecordedPlan } from "./recorded-plans";

export function buildExamplePlatformRun({
  isStarting,
  clusterIds: [hdfs = "", zookeeper = "", yarn = ""],
}: GalleryOptions): RequestOutput<"platform:read"> {
  if (isStarting === undefined) return null;
  const stages = (
    [
      [zookeeper, "done"],
      [hdfs, "running"],
      [yarn, "waiting"],
    ] as const
  ).map(([clusterId, state]) => ({ clusterId, state, notes: [], hasPlans: true, runIds: [] }));
  return {
    platformRunId: "gallery",
    direction: "start",
    state: "running",
    operator: "ops",
    approvedAt: getGalleryTimeMs(),
    stages: stages.map((one) => ({ ...one, name: buildCaseCluster(one.clusterId).name })),
  };
}

export async function buildExamplePlatformPlan(
  direction: RequestInput<"platform:plan">["direction"],
  { clusterIds: [hdfs = "", zookeeper = "", yarn = ""] }: GalleryOptions,
): Promise<RequestOutput<"platform:plan">> {
  const stages = (direction === "start" ? [zookeeper, hdfs, yarn] : [yarn, hdfs, zookeeper]).map(async (clusterId) => {
    const { name, engine } = buildCaseCluster(clusterId);
    const drafted = await buildRecordedPlan(clusterId, `${engine}/${direction}-cluster`, "all");
    return {
      clusterId,
      name,
      plans: "plan" in drafted ? [drafted.plan] : [],
      notes: [],
      after: [],
      acknowledges: [],
      isLeftOut: false,
    };
  });
  const confirmation = { kind: "type", text: `${direction} platform` } as const;
  return {
    planId: "gallery",
    direction,
    risk: "R2",
    fingerprint: "",
    expiresAt: 0,
    warnings: [],
    objections: [],
    confirmation,
    stages: await Promise.all(stages),
  };
}
