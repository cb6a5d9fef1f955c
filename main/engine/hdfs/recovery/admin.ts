import type { HadoopCall } from "../../../probe/probe";
import type { StepEffect } from "../../engine";
import { buildRpcOrCliEffect, createKerberosWrapper } from "../../shared/hadoop/command-line";
import { getDaemonKind, buildRpcLogin, type HdfsMemberConfig } from "../settings";
import type { HdfsSnapshot } from "../snapshot";

/** Builds the equivalent of `hdfs dfsadmin` with these arguments, directed at this NameNode only. */
export function buildDfsAdminEffect(
  site: HdfsMemberConfig,
  call: Pick<HadoopCall, "method" | "request">,
  ...args: readonly string[]
): StepEffect {
  const protocol = "org.apache.hadoop.hdfs.protocol.ClientProtocol";
  return buildRpcOrCliEffect(site, { kind: "hadoop", login: buildRpcLogin(site), protocol, ...call }, [...buildDfsAdminArgs(site), ...args]);
}

const buildDfsAdminArgs = ({ settings }: HdfsMemberConfig): readonly string[] => ["dfsadmin", "-fs", `hdfs://${settings.name}`];

export const addKerberosCheck = createKerberosWrapper<HdfsSnapshot, HdfsMemberConfig>(
  "hdfs",
  ({ nameNodes, dataNodes }) => [...nameNodes, ...dataNodes].map(({ site }) => site),
  (site) => (getDaemonKind(site) === "namenode" ? [...buildDfsAdminArgs(site), "-safemode", "get"] : ["dfs", "-df", "/"]),
);
