import type { RecoveryStepCommand } from "../../api/recovery";
import { buildHostOrContainerCommand } from "../../shared/control/container";
import { parseServiceControl } from "../../shared/control/service-control";
import { buildJmxRequest } from "../settings";
import type { CassandraNode } from "../snapshot";

type NodetoolEffect = Extract<RecoveryStepCommand, { readonly kind: "run" }>;

/** Shell prelude that defines `nodetool` with an explicit JMX port. */
const defineNodetoolScript = `id=$1 program=$2 port=$4; shift 4
nodetool() { "$program" -p "$port" "$@"; }`;

/**
 * The prelude for JMX with a login. Standard input has the password and then the role. nodetool reads both from a pipe
 * as its password file, so the password is in no command line and in no file. That format cannot hold white space.
 */
const defineNodetoolWithLoginScript = `id=$1 program=$2 port=$4; shift 4
unset secret; IFS= read -r secret; IFS= read -r role
case $secret in ''|*[[:space:]]*) echo "nodetool was not run: the JMX password is missing or contains white space" >&2; exit 1;; esac
nodetool() { printf '%s %s\\n' "$role" "$secret" | "$program" -p "$port" -u "$role" -pwf /dev/stdin "$@"; }`;

/** Exits unless the expected host ID responds on the JMX port, which may belong to another node on the same host. */
const verifyNodeScript = `info=$(nodetool info 2>&1)
case $info in *"ID "*": $id"*) ;; *) echo "JMX port $port did not answer as node $id, so nothing was sent: $info" >&2; exit 1;; esac`;

/**
 * Builds a step's command that verifies the node's host ID and then runs `script` with `args`. Inside the script,
 * `nodetool` connects to that node.
 */
export function buildNodetoolScript(
  { memberConfig, local, node }: CassandraNode,
  script: string,
  ...args: readonly string[]
): NodetoolEffect {
  const { nodetool, jmxPort, jmxUser, account, control } = memberConfig.settings;
  const hostId = local.kind === "value" ? local.value.hostId : "unknown";
  const prelude = jmxUser === "" ? defineNodetoolScript : defineNodetoolWithLoginScript;
  const argv = [
    "/bin/sh",
    "-c",
    `${prelude}\n${verifyNodeScript}\n${script}`,
    "sh",
    hostId,
    nodetool,
    "-p",
    String(jmxPort),
    ...args,
  ] as const;
  const command = buildHostOrContainerCommand(parseServiceControl(control), account, argv, "running");
  if (jmxUser === "") return { kind: "run", command };
  return {
    kind: "run",
    command: { ...command, stdin: jmxUser },
    secretInput: { node, call: { ...buildJmxRequest(memberConfig, {}), returnsPassword: true } },
  };
}

export function buildNodetoolCommand(node: CassandraNode, ...args: readonly string[]): NodetoolEffect {
  return { ...buildNodetoolScript(node, 'nodetool "$@"', ...args), essence: `nodetool ${args.join(" ")}` };
}
