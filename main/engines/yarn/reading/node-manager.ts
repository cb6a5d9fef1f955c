import { createMessage } from "../../../../contract/i18n/message";
import { readOptionalField } from "../../../remote/probe/parse/optional";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import { readHadoopLoadMetrics, parseJmxBeans, type HadoopLoadMetrics } from "../../shared/hadoop/beans";
import { parseYarnRestResponse } from "./web-service";

/** The status that a NodeManager reports about itself. */
export interface NodeManagerStatus extends HadoopLoadMetrics {
  readonly containers: number;
  readonly applications: number | null;
  /** The number of local and log directories that the NodeManager can no longer use. */
  readonly badDirectories: number | null;
  /** The disk utilization of the healthy local directories or the healthy log directories, whichever is higher. */
  readonly diskRatio: number | null;
}

export function parseNodeManagerStatus(text: string): NodeManagerStatus {
  const beans = parseJmxBeans("the NodeManager's status", text);
  const [own, load] = [beans.bean("NodeManagerMetrics"), readHadoopLoadMetrics(beans)];
  if (own === null || load === null) throw new ValueUnavailableError(createMessage("yarn/starting"));
  return {
    containers: own.count("ContainersRunning"),
    applications: readOptionalField(() => own.count("ApplicationsRunning")),
    badDirectories: readOptionalField(() => own.count("BadLocalDirs") + own.count("BadLogDirs")),
    diskRatio: readOptionalField(
      () => Math.max(own.count("GoodLocalDirsDiskUtilizationPerc"), own.count("GoodLogDirsDiskUtilizationPerc")) / 100,
    ),
    ...load,
  };
}

/**
 * Returns the host name that the NodeManager registers with.
 * ```
 * {"nodeInfo":{"healthReport":"","nodeHealthy":true, … ,"id":"y2:8041","nodeHostName":"y2","nmStartupTime":1797526639198}}
 * ```
 */
export function parseNodeManagerHostName(text: string): string {
  return parseYarnRestResponse("the NodeManager's own report", text).object("nodeInfo").text("nodeHostName");
}
