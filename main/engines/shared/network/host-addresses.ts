import { tryParseUrl } from "../../../remote/probe/parse/url";
import type { HostSshClient } from "../../../remote/ssh/access";
import { isLoopback } from "./loopback";

/**
 * Builds a script that prints the current addresses in the network namespace of the process whose /proc directory is the
 * shell expression `directory`. It uses only builtins, and reads at most 4,000 lines, because a router's table can be huge.
 */
export function buildProcessAddressesScript(directory: string): string {
  return `count=0 last=
[ ! -r ${directory}/net/fib_trie ] || while [ "$count" -lt 4000 ] && read -r mark word rest; do count=$((count + 1))
 case "$mark $word $rest" in "|-- "*) last=$word ;; "/32 host LOCAL") echo "address $last" ;; esac
done <${directory}/net/fib_trie
[ ! -r ${directory}/net/if_inet6 ] || while read -r word rest; do echo "address $word"; done <${directory}/net/if_inet6`;
}

/** Prints a host's current addresses. */
export const listHostAddressesScript = buildProcessAddressesScript("/proc");

/**
 * Parses the addresses, excluding loopback and link-local ones.
 * ```
 * address 10.77.0.31
 * address fd000000000000000000000000000031
 * ```
 */
export function parseAddresses(text: string): readonly string[] {
  const addresses = [...text.matchAll(/^address (\S+)$/gm)].map(([, word = ""]) =>
    /^[0-9a-f]{32}$/.test(word) ? compressIpv6(word.replace(/(.{4})(?!$)/g, "$1:")) : word,
  );
  return [...new Set(addresses)].filter((address) => !isLoopback(address) && !address.startsWith("fe80:"));
}

/** Converts `fd00:0:0:0:0:0:0:31` to the compressed form that PostgreSQL uses, `fd00::31`. */
function compressIpv6(address: string): string {
  return tryParseUrl(`http://[${address}]/`)?.hostname.slice(1, -1) ?? address;
}

const resolveScript = `for name; do getent ahosts "$name" | while read -r address _; do echo "address $address"; done; done; exit 0`;

/**
 * Resolves host names on the remote host, because names on a replication network often resolve only there. Throws
 * SshError.
 */
export async function resolveHostNamesRemotely(
  access: HostSshClient,
  names: readonly string[],
): Promise<readonly string[]> {
  const hostNames = names.filter((name) => /^[a-z][\w.-]*$/i.test(name));
  if (hostNames.length === 0) return [];
  const { stdout } = await access.run(
    { argv: ["/bin/sh", "-c", resolveScript, "sh", ...hostNames] },
    { deadlineMs: 15_000, maxBytes: 1 << 16 },
  );
  return parseAddresses(stdout);
}

/** Returns the address of `own` that shares the longest prefix with a peer's address. Earlier addresses win a tie. */
export function findNearestAddress(own: readonly string[], peer: string): string | undefined {
  return own.toSorted((one, other) => countSharedParts(other, peer) - countSharedParts(one, peer))[0];
}

function countSharedParts(one: string, other: string): number {
  const parts = other.split(/[.:]/);
  const firstDifferent = one.split(/[.:]/).findIndex((part, index) => part !== parts[index]);
  return firstDifferent < 0 ? parts.length : firstDifferent;
}
