// The findings about the DataNodes that the active NameNode lists.
import type { FindingGroup } from "../../api/findings";
import { checkHostReachable } from "../../shared/investigate/check-host";
import { failedDirectoryChecks } from "./diagnostics";
import { checkDataNodeDisk } from "./diagnostics/blocks";
import { checkRegistration } from "./diagnostics/data-nodes";
import { dataNodeHeartbeatWarningMs, type HdfsSnapshot } from "../snapshot";
import { createDataNodeHealthRule, isSafeToShutDown, inMaintenance } from "./rules";

const fullDataNodeRatio = 0.95;

export const dataNodeFindings = {
  // Skips a DataNode whose process is known to be stopped or hung, because another health rule already reports that.
  "hdfs/DataNodeDead": {
    level: "degraded",
    kind: "unresponsive",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkHostReachable, checkRegistration],
    find: createDataNodeHealthRule(({ isDead, state, silentMs }, isDown) =>
      isDead && !isDown && !isSafeToShutDown(state) ? { silentMs } : null,
    ),
  },
  "hdfs/DataNodeSilent": {
    level: "watch",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkHostReachable, checkRegistration],
    find: createDataNodeHealthRule(({ isDead, silentMs, state }, isDown, { memberConfig }) =>
      !isDead && !isDown && silentMs >= dataNodeHeartbeatWarningMs && !isSafeToShutDown(state)
        ? { silentMs, leftMs: Math.max(0, memberConfig.settings.deadAfterMs - silentMs) }
        : null,
    ),
  },
  "hdfs/DataNodeInMaintenance": {
    level: "watch",
    traits: ["run-effect"],
    consequences: [],
    find: createDataNodeHealthRule(({ state }) => (state === inMaintenance ? {} : null)),
  },
  "hdfs/DataNodeFull": {
    level: "watch",
    kind: "placement",
    consequences: ["some-clients-refused eventually"],
    checks: [checkDataNodeDisk],
    find: createDataNodeHealthRule(({ space, state }) => {
      if (space === null || space.capacityBytes === 0 || state !== "In Service") return null;
      const ratio = 1 - space.remainingBytes / space.capacityBytes;
      return ratio < fullDataNodeRatio
        ? null
        : { percent: Math.floor(ratio * 100), remainingBytes: space.remainingBytes };
    }),
  },
  "hdfs/DataNodeEmptying": {
    level: "watch",
    traits: ["run-effect"],
    consequences: [],
    find: createDataNodeHealthRule(({ state, blocksToCopy }) =>
      state === "Decommission In Progress" ? { count: blocksToCopy } : null,
    ),
  },
  "hdfs/VolumeFailed": {
    level: "degraded",
    kind: "data",
    consequences: [],
    checks: failedDirectoryChecks,
    find: createDataNodeHealthRule(({ failedVolumes }) =>
      failedVolumes !== null && failedVolumes > 0 ? { count: failedVolumes } : null,
    ),
  },
} satisfies FindingGroup<"hdfs", HdfsSnapshot>;
