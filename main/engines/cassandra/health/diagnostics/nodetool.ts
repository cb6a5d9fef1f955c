import type { RepairCommand } from "../../../../../contract/model/diagnosis";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import { cassandraSettings } from "../../settings";
import type { CassandraNode } from "../../snapshot";

/** Formats a nodetool command for the operator. Given only a JMX role, nodetool asks for its password. */
export function formatNodetoolCommand(
  { node, memberConfig }: CassandraNode,
  ...args: readonly string[]
): RepairCommand {
  const { nodetool, jmxPort, jmxUser } = memberConfig.settings;
  const port = jmxPort === cassandraSettings.jmxPort.default ? [] : ["-p", String(jmxPort)];
  const login = jmxUser === "" ? [] : ["-u", jmxUser];
  return { node, text: quoteShellArgs([nodetool || "nodetool", ...port, ...login, ...args]) };
}
