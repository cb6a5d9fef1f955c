import type { Login } from "../../../contract/model/inventory";

/**
 * The hosts that a ProxyJump names, nearest to the desktop first; none where it says `none`, null where one of them is no host.
 * ```
 * ops@bastion:2222,ssh://inner,[2001:db8::1]:22   # a comment
 * ```
 */
export function hopsOf(value: string): readonly Login[] | null {
  const [written = ""] = value.split("#", 1);
  if (written.trim().toLowerCase() === "none") return [];
  const hops = written.trim().split(",").map(hopOf);
  return hops.every((hop) => hop !== null) ? hops : null;
}

function hopOf(hop: string): Login | null {
  const parts = /^(?:ssh:\/\/)?(?:(.+)@)?(?:\[([^\]]+)\]|([^:@/[\]]+))(?::([^:@/]*))?$/.exec(hop);
  const host = parts?.[2] ?? parts?.[3];
  if (host === undefined) return null;
  const [, user = "", , , port = ""] = parts ?? [];
  // These names become words of a command line; ssh takes none that a shell would read as more.
  if (host.startsWith("-") || /[\s\p{Cc}'"`$\\;&<>|(){},]/u.test(host)) return null;
  if (user.startsWith("-") || /[\p{Cc}'"`;&<>|(){}]/u.test(user)) return null;
  if (port !== "" && portOf(port) === null) return null;
  return { host, ...(user && { user }), ...(port !== "" && { port: portOf(port) ?? 22 }) };
}

/** A port may be named as in /etc/services; of those nobody writes any but ssh's own. */
export function portOf(word: string): number | null {
  const port = word === "ssh" ? 22 : /^\+?\d+$/.test(word) ? Number(word) : 0;
  return port >= 1 && port <= 65_535 ? port : null;
}
