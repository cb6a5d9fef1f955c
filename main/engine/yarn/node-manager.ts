import { sentence } from "../../../contract/i18n/message";
import { readOptional } from "../../probe/parse/optional";
import { NotThere } from "../../probe/probe";
import { loadIn, parseBeans, type Load } from "../shared/hadoop/beans";
import { parseWebService } from "./web-service";

/** A NodeManager as it tells itself. */
export interface NodeManagerView extends Load {
  readonly containers: number;
  readonly applications: number | null;
  /** Directories for the work of containers and for their logs that it can no longer use. */
  readonly badDirectories: number | null;
  /** How full the fullest kind of the others is. */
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
 * The name that it registers with.
 * ```
 * {"nodeInfo":{"healthReport":"","nodeHealthy":true, … ,"id":"y2:8041","nodeHostName":"y2","nmStartupTime":1797526639198}}
 * ```
 */
export function parseHostName(text: string): string {
  return parseWebService("what the NodeManager tells of itself", text).object("nodeInfo").text("nodeHostName");
}
