import type { Drawing } from "../../../contract/model/topology";
import { daemonParts } from "../shared/hadoop/daemon-parts";
import { serviceNames } from "./settings";
import type { HdfsSnapshot } from "./snapshot";

export function hdfsDrawing({ daemons }: HdfsSnapshot): Drawing {
  return {
    figures: ["hdfs/figure.used", "hdfs/figure.lag", "hdfs/figure.stored"],
    parts: daemonParts(serviceNames, daemons).filter(({ members }) => members.length > 0),
  };
}
