import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { HostSshClient } from "../../../remote/ssh/access";
import type { HostProcess } from "../../api/discovery";
import { resolveProcessPathOnHost } from "../../shared/control/host-access";
import { findSystemProperty } from "../../shared/process/java-process";
import { runReadAsProcessOwner } from "../../shared/process/read-as-owner";

/**
 * Prints the roles of the JMX password file and the writable roles of the access file. A role name ends at white space,
 * `=` or `:`. A line that continues the previous one, or has only one word, may be a password and is skipped.
 */
const listRolesScript = `[ -r "$1" ] || exit 0
awk '{ skip = more; more = /\\\\$/ } !skip && /^[ \\t]*[A-Za-z0-9_.@-]+[ \\t=:]+[^ \\t]/ { sub(/^[ \\t]+/, ""); sub(/[ \\t=:].*/, ""); print "role " $0 }' "$1"
[ ! -r "$2" ] || awk '$2 == "readwrite" { print "writer " $1 }' "$2"`;

/** Finds the role with which to log in to the node's JMX port. The role is empty if JMX requires no login. */
export async function findJmxUser(
  access: HostSshClient,
  process: HostProcess,
  cqlUser: string,
): Promise<{ readonly user: string; readonly problems: readonly Message[] }> {
  const findJmxProperty = (name: string): string | undefined =>
    findSystemProperty(process, `com.sun.management.jmxremote.${name}`);
  // The JVM's own agent requires a login by default, and the JMX server that Cassandra starts does not.
  const authenticate = findJmxProperty("authenticate") ?? String(findJmxProperty("port") !== undefined);
  if (authenticate.toLowerCase() !== "true") return { user: "", problems: [] };
  // With a JAAS configuration, Cassandra checks JMX logins against its CQL roles.
  if (findSystemProperty(process, "cassandra.jmx.remote.login.config") !== undefined)
    return { user: cqlUser === "" ? "cassandra" : cqlUser, problems: [] };
  const files = ["password.file", "access.file"].map((name) => {
    const path = findJmxProperty(name);
    return path === undefined ? "" : resolveProcessPathOnHost(process, path);
  });
  const argv = ["/bin/sh", "-c", listRolesScript, "sh", ...files] as const;
  const { text, problems } = await runReadAsProcessOwner(access, process, argv, (output) => output !== "");
  const user = chooseJmxRole(text);
  return {
    user,
    problems: user === "" ? [createMessage("cassandra/jmx-user-unknown", { node: access.node }), ...problems] : [],
  };
}

/** Chooses from lines such as `role monitorRole` and `writer controlRole`. Recoveries need a role that may write. */
function chooseJmxRole(text: string): string {
  const lines = text.split("\n");
  const roles = lines.flatMap((line) => /^role (\S+)$/.exec(line)?.[1] ?? []);
  return roles.find((role) => lines.includes(`writer ${role}`)) ?? roles[0] ?? "";
}
