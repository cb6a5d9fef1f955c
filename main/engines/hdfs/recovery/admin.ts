import type { HadoopCall } from "../../../remote/probe/probe";
import type { RecoveryStepCommand } from "../../api/recovery";
import { buildHadoopRpcOrCliOperation, createKerberosPreconditionWrapper } from "../../shared/hadoop/command-line";
import { getDaemonKind, buildHdfsRpcLogin, type HdfsMemberConfig } from "../settings";
import type { HdfsSnapshot } from "../snapshot";

/** Builds a recovery step's `hdfs dfsadmin` operation on one NameNode, as either a direct RPC or a command line. */
export function buildDfsAdminOperation(
  memberConfig: HdfsMemberConfig,
  call: Pick<HadoopCall, "method" | "request">,
  ...args: readonly string[]
): RecoveryStepCommand {
  const protocol = "org.apache.hadoop.hdfs.protocol.ClientProtocol";
  return buildHadoopRpcOrCliOperation(
    memberConfig,
    { kind: "hadoop", login: buildHdfsRpcLogin(memberConfig), protocol, ...call },
    [...buildDfsAdminArgs(memberConfig), ...args],
  );
}

const buildDfsAdminArgs = ({ settings }: HdfsMemberConfig): readonly string[] => [
  "dfsadmin",
  "-fs",
  `hdfs://${settings.name}`,
];

export const addKerberosTicketCheck = createKerberosPreconditionWrapper<HdfsSnapshot, HdfsMemberConfig>(
  "hdfs",
  // A ticket is tested against the host's own NameNode, unless that one is down.
  ({ nameNodes, dataNodes }) =>
    [...nameNodes.filter(({ answer }) => answer.kind === "value"), ...dataNodes].map(
      ({ memberConfig }) => memberConfig,
    ),
  (memberConfig) =>
    getDaemonKind(memberConfig) === "namenode"
      ? [...buildDfsAdminArgs(memberConfig), "-safemode", "get"]
      : ["dfs", "-df", "/"],
);
