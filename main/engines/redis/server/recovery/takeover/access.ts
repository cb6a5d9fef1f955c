// Who can connect to a running server, and which commands they can run.
import { getProblemText } from "../../../../../../contract/i18n/facts";
import { type Message, createMessage } from "../../../../../../contract/i18n/message";
import { compareVersionToBound } from "../../../../shared/versions";
import { isLoopback } from "../../../../shared/network/loopback";
import { type RedisEngine, type RedisServer, getServerInfo } from "../../model/server";
import { type AclUser, type RoleCommand, dropSubcommand, mayRunCommand } from "./acl";

/** Returns undefined if the setting could not be read. */
export function getRunningSetting({ setup: { runningSettings } }: RedisServer, name: string): string | undefined {
  return runningSettings?.kind === "value" ? runningSettings.value.get(name) : undefined;
}

export function isOlderThan(server: RedisServer, version: string): boolean {
  return (compareVersionToBound(getServerInfo(server)?.version ?? "", version) ?? 0) < 0;
}

/** Lists the users who can log in, or returns null if they could not be read. Redis 5 has only the default user. */
export function listAclUsers(server: RedisServer): readonly AclUser[] | null {
  const { users } = server.setup;
  if (users?.kind === "value")
    return users.value.filter(({ isEnabled, passwords }) => isEnabled && passwords?.length !== 0);
  const password = getRunningSetting(server, "client-login");
  if (password === undefined || !isOlderThan(server, "6")) return null;
  return [{ name: "default", isEnabled: true, passwords: password === "" ? null : [password], rules: ["+@all"] }];
}

/** An empty name stands for the default user. */
export function findAclUser(server: RedisServer, name: string): AclUser | undefined {
  return listAclUsers(server)?.find((user) => user.name === (name || "default"));
}

/** Returns true if `rename-command` has removed this name, or null if that is unknown. */
export function isCommandMissing({ setup: { missingCommands }, saving }: RedisServer, name: string): boolean | null {
  if (missingCommands?.kind === "value") return missingCommands.value.includes(name);
  const isUnknownCommand = saving?.kind === "not-there" && /unknown command/i.test(getProblemText(saving.reason.facts));
  return name === "CONFIG" && isUnknownCommand ? true : null;
}

/** Fails if Evenkeel's own user is known to be unable to run one of the commands. */
export function checkCommandsAvailable(
  engine: RedisEngine,
  server: RedisServer,
  ...commands: readonly RoleCommand[]
): Message | null {
  const user = findAclUser(server, server.memberConfig.settings.user);
  const lacking = commands.filter(
    (command) =>
      isCommandMissing(server, dropSubcommand(command)) === true ||
      (user !== undefined && !mayRunCommand(user, command)),
  );
  return lacking.length === 0
    ? null
    : createMessage(`${engine}/commands-unavailable`, { member: server.member, commands: lacking.join(", ") });
}

/** A leading hyphen marks an address that need not exist. */
export function isBoundToLoopback(bind: string): boolean {
  return bind !== "" && bind.split(/\s+/).every((address) => isLoopback(address.replace(/^-/, "")));
}

/** Returns the setting that keeps out all other hosts, if there is one. */
export function findRemoteAccessObstacle(server: RedisServer): "bind" | "protected-mode" | null {
  const bind = getRunningSetting(server, "bind") ?? "";
  if (isBoundToLoopback(bind)) return "bind";
  const isProtected =
    getRunningSetting(server, "protected-mode") === "yes" && findAclUser(server, "")?.passwords === null;
  // Before Redis 7, any bind directive switches protected mode off.
  return isProtected && (bind === "" || !isOlderThan(server, "7")) ? "protected-mode" : null;
}

/** Returns whether `master` accepts the replica's masteruser and masterauth, or null if either could not be read. */
export function acceptsReplicaLogin(master: RedisServer, replica: RedisServer): boolean | null {
  const password = getRunningSetting(replica, "master-login");
  if (password === undefined || listAclUsers(master) === null) return null;
  // Valkey can take the user from a client certificate.
  if (password === "" && master.memberConfig.settings.tls && getServerInfo(master)?.product === "Valkey") return null;
  // Without masterauth a replica sends no AUTH. An AUTH without a user name is an error if no password is required.
  const name = password === "" ? "" : (getRunningSetting(replica, "masteruser") ?? "");
  const user = findAclUser(master, name);
  if (user === undefined || !mayRunCommand(user, "PSYNC")) return false;
  return user.passwords?.includes(password) ?? (password === "" || name !== "");
}
