import { tryParseUrl } from "../../probe/parse/url";
import { isLoopback } from "./loopback";

/**
 * Prints a host's current addresses from the kernel's tables, using only shell builtins. At most 4,000 lines are read,
 * because a router's table can be huge.
 */
export const listHostAddressesScript = `count=0 last=
[ ! -r /proc/net/fib_trie ] || while [ "$count" -lt 4000 ] && read -r mark word rest; do count=$((count + 1))
 case "$mark $word $rest" in "|-- "*) last=$word ;; "/32 host LOCAL") echo "address $last" ;; esac
done </proc/net/fib_trie
[ ! -r /proc/net/if_inet6 ] || while read -r word rest; do echo "address $word"; done </proc/net/if_inet6`;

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
