import type { HadoopCall } from "../../../probe/probe";
import type { Effect } from "../../engine";
import { callOrTool, withTickets } from "../../shared/hadoop/command-line";
import { kindOf, rpcLogin, type HdfsSite } from "../settings";
import type { HdfsSnapshot } from "../snapshot";

/** Builds the equivalent of `hdfs dfsadmin` with these arguments, directed at this NameNode only. */
export function dfsAdmin(
  site: HdfsSite,
  call: Pick<HadoopCall, "method" | "request">,
  ...words: readonly string[]
): Effect {
  const protocol = "org.apache.hadoop.hdfs.protocol.ClientProtocol";
  return callOrTool(site, { kind: "hadoop", login: rpcLogin(site), protocol, ...call }, [...askedOf(site), ...words]);
}

const askedOf = ({ settings }: HdfsSite): readonly string[] => ["dfsadmin", "-fs", `hdfs://${settings.name}`];

export const ticketsFirst = withTickets<HdfsSnapshot, HdfsSite>(
  "hdfs",
  ({ nameNodes, dataNodes }) => [...nameNodes, ...dataNodes].map(({ site }) => site),
  (site) => (kindOf(site) === "namenode" ? [...askedOf(site), "-safemode", "get"] : ["dfs", "-df", "/"]),
);
