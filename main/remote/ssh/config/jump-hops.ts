import type { Login } from "../../../../contract/model/inventory";

/**
 * Parses a ProxyJump value into its hosts, nearest first. Returns an empty list for `none`, or null if any hop is
 * invalid. For example:
 * ```
 * ops@bastion:2222,ssh://inner,[2001:db8::1]:22 # a comment
 * ```
 */
export function parseProxyJump(value: string): readonly Login[] | null {
  const [written = ""] = value.split("#", 1);
  if (written.trim().toLowerCase() === "none") return [];
  const hops = written.trim().split(",").map(parseJumpHop);
  return hops.every((hop) => hop !== null) ? hops : null;
}

function parseJumpHop(hop: string): Login | null {
  const parts = /^(?:ssh:\/\/)?(?:(.+)@)?(?:\[([^\]]+)\]|([^:@/[\]]+))(?::([^:@/]*))?$/.exec(hop);
  const host = parts?.[2] ?? parts?.[3];
  if (host === undefined) return null;
  const [, user = "", , , port = ""] = parts ?? [];
  // Reject host and user names that start with `-` or contain shell metacharacters, as ssh does, because they are
  // passed on a command line.
  if (host.startsWith("-") || /[\s\p{Cc}'"`$\\;&<>|(){},]/u.test(host)) return null;
  if (user.startsWith("-") || /[\p{Cc}'"`;&<>|(){}]/u.test(user)) return null;
  if (port !== "" && parseSshPort(port) === null) return null;
  return { host, ...(user && { user }), ...(port !== "" && { port: parseSshPort(port) ?? 22 }) };
}

/** Parses a port number. OpenSSH also accepts names from /etc/services, but only `ssh` is supported here. */
export function parseSshPort(word: string): number | null {
  const port = word === "ssh" ? 22 : /^\+?\d+$/.test(word) ? Number(word) : 0;
  return port >= 1 && port <= 65_535 ? port : null;
}
