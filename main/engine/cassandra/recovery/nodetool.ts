import type { Command } from "../../../ssh/access";
import { buildHostOrContainerCommand } from "../../shared/control/container";
import { parseServiceControl } from "../../shared/service-control";
import type { CassandraNode } from "../snapshot";

/**
 * Shell prelude that defines `nodetool` with an explicit JMX port and exits unless the expected host ID responds there.
 * The default port may belong to another Cassandra node on the same host.
 */
const verifyNodeScript = `id=$1 program=$2 port=$4; shift 4
nodetool() { "$program" -p "$port" "$@"; }
info=$(nodetool info 2>&1)
case $info in *"ID "*": $id"*) ;; *) echo "JMX port $port did not answer as node $id, so nothing was sent: $info" >&2; exit 1;; esac`;

/**
 * Builds a command that verifies the node's host ID and then runs `script` with `args`. Inside the script, `nodetool`
 * connects to that node.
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
  return buildHostOrContainerCommand(parseServiceControl(control), account, argv, "running");
}

export function buildNodetoolCommand(node: CassandraNode, ...args: readonly string[]): Command {
  return buildNodetoolScript(node, 'nodetool "$@"', ...args);
}
