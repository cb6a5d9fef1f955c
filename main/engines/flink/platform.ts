import type { MemberDependencies } from "../api/parts/platform";
import { getMemberKind, type FlinkMemberConfig } from "./settings";

/** On YARN, Flink also keeps its own files in the default file system, which is normally HDFS. */
export function listFlinkDependencies(memberConfig: FlinkMemberConfig): MemberDependencies {
  const { highAvailability, zooKeepers, storage } = memberConfig.settings;
  const isOnYarn = getMemberKind(memberConfig) === "application";
  const nameNodes = [...storage.matchAll(/(?:^|,)\s*hdfs:(?:\/\/([^/,]*))?/g)].map(([, authority = ""]) => authority);
  return {
    ...(highAvailability === "zookeeper" && { zookeeper: zooKeepers }),
    ...((isOnYarn || nameNodes.length > 0) && { hdfs: nameNodes.join(",") }),
    // The member's own host is a ResourceManager's.
    ...(isOnYarn && { yarn: "localhost" }),
  };
}
