import { sentence } from "../../../contract/i18n/message";
import { readOptional } from "../../probe/parse/optional";
import { NotThere } from "../../probe/probe";
import { loadIn, parseBeans, type Load } from "../shared/hadoop/beans";
import { parseWebService } from "./web-service";

/** The status that a NodeManager reports about itself. */
export interface NodeManagerView extends Load {
  readonly containers: number;
  readonly applications: number | null;
  /** The number of local and log directories that the NodeManager can no longer use. */
  readonly badDirectories: number | null;
  /** The disk utilization of the healthy local directories or the healthy log directories, whichever is higher. */
  readonly diskRatio: number | null;
}

export function parseNodeManager(text: string): NodeManagerView {
  const beans = parseBeans("what the NodeManager tells", text);
  const [own, load] = [beans.bean("NodeManagerMetrics"), loadIn(beans)];
  if (own === null || load === null) throw new NotThere(sentence("yarn/starting"));
  return {
    containers: own.count("ContainersRunning"),
    applications: readOptional(() => own.count("ApplicationsRunning")),
    badDirectories: readOptional(() => own.count("BadLocalDirs") + own.count("BadLogDirs")),
    diskRatio: readOptional(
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
export function parseHostName(text: string): string {
  return parseWebService("what the NodeManager tells of itself", text).object("nodeInfo").text("nodeHostName");
}
