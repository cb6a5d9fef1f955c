import type { Message } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import type { JobManagerConfiguration } from "./types";
import type { FlinkMemberConfig } from "../settings";

export type ClusterIdentity = Pick<FlinkMemberConfig["settings"], "highAvailability" | "electionPath" | "rpcPort">;

/**
 * Returns false if the JobManager that answered belongs to another cluster. A REST port does not identify a cluster,
 * because with a range of ports each JobManager takes the first free one.
 */
export function isOwnJobManager(own: ClusterIdentity, answered: JobManagerConfiguration): boolean {
  if (own.highAvailability !== "zookeeper")
    return own.rpcPort === 0 || answered.rpcAddress === null || own.rpcPort === answered.rpcAddress.port;
  if (own.electionPath === "" || own.electionPath === answered.electionPath) return true;
  // A JobManager that was restarted without high availability still has its cluster ID.
  return answered.electionPath === "" && own.electionPath.endsWith(answered.clusterId);
}

/** Returns the reason if the reading shows that another cluster answers on the member's port. */
export function findOtherClusterReason(configuration: Reading<JobManagerConfiguration> | undefined): Message | null {
  return configuration?.kind === "not-there" && configuration.reason.code === "flink/other-cluster"
    ? configuration.reason
    : null;
}
