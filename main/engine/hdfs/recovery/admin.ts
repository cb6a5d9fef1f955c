import type { HadoopCall } from "../../../probe/probe";
import type { StepEffect } from "../../api/recovery";
import { buildRpcOrCliEffect, createKerberosWrapper } from "../../shared/hadoop/command-line";
import { getDaemonKind, buildRpcLogin, type HdfsMemberConfig } from "../settings";
import type { HdfsSnapshot } from "../snapshot";

/** Builds a recovery step's `hdfs dfsadmin` operation on one NameNode, as either a direct RPC or a command line. */
export function buildDfsAdminEffect(
  memberConfig: HdfsMemberConfig,
  call: Pick<HadoopCall, "method" | "request">,
  ...args: readonly string[]
): StepEffect {
  const protocol = "org.apache.hadoop.hdfs.protocol.ClientProtocol";
  return buildRpcOrCliEffect(memberConfig, { kind: "hadoop", login: buildRpcLogin(memberConfig), protocol, ...call }, [
    ...buildDfsAdminArgs(memberConfig),
    ...args,
  ]);
}

const buildDfsAdminArgs = ({ settings }: HdfsMemberConfig): readonly string[] => [
  "dfsadmin",
  "-fs",
  `hdfs://${settings.name}`,
];

export const addKerberosCheck = createKerberosWrapper<HdfsSnapshot, HdfsMemberConfig>(
  "hdfs",
  ({ nameNodes, dataNodes }) => [...nameNodes, ...dataNodes].map(({ memberConfig }) => memberConfig),
  (memberConfig) =>
    getDaemonKind(memberConfig) === "namenode"
      ? [...buildDfsAdminArgs(memberConfig), "-safemode", "get"]
      : ["dfs", "-df", "/"],
);
