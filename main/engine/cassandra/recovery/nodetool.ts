import type { Command } from "../../../ssh/access";
import { buildToolCommand } from "../../shared/control/container";
import { parseServiceControl } from "../../shared/service-control";
import type { CassandraNode } from "../snapshot";

/**
 * Passes the JMX port explicitly and verifies the host ID. Without `-p`, nodetool uses its installation's port, which
 * may belong to another node on the same host.
 */
const verifyNodeScript = `id=$1 program=$2 port=$4; shift 4
nodetool() { "$program" -p "$port" "$@"; }
info=$(nodetool info 2>&1)
case $info in *"ID "*": $id"*) ;; *) echo "JMX port $port did not answer as node $id, so nothing was sent: $info" >&2; exit 1;; esac`;

/**
 * Builds a command that confirms the node's host ID and then runs a script in which `nodetool` addresses that node.
 * `words` become the script's arguments.
 */
export function buildNodetoolScript(
  { memberConfig, local }: CassandraNode,
  script: string,
  ...args: readonly string[]
): Command {
  const { nodetool, jmxPort, account, control } = memberConfig.settings;
  const hostId = local.kind === "value" ? local.value.hostId : "unknown";
  const argv = [
    "/bin/sh",
    "-c",
    `${verifyNodeScript}\n${script}`,
    "sh",
    hostId,
    nodetool,
    "-p",
    String(jmxPort),
    ...args,
  ] as const;
  return buildToolCommand(parseServiceControl(control), account, argv, "running");
}

export function buildNodetoolCommand(node: CassandraNode, ...args: readonly string[]): Command {
  return buildNodetoolScript(node, 'nodetool "$@"', ...args);
}
