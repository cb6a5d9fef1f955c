/** Returns true if a host name or address is a loopback address. */
export function isLoopback(host: string): boolean {
  const bare = host.replace(/^\[|\]$/g, "");
  return /^(?:localhost[46]?(?:\.localdomain[46]?)?|ip6-(?:localhost|loopback)|::1|(?:0:){7}1)$|^(?:::ffff:)?127\./i.test(
    bare,
  );
}

/** Returns true if a client that is told to connect to this address reaches its own host, as it does for a wildcard. */
export function isLocalOnlyAddress(host: string): boolean {
  return isLoopback(host) || /^(?:0|0\.0\.0\.0|\[?::\]?|(?:0:){7}0)$/.test(host);
}

/**
 * Converts a listen address to the address for connecting from the same host. A wildcard becomes the loopback address.
 */
export function toLocalConnectAddress(listensOn: string): string {
  const bare = listensOn.replace(/^\[|\]$/g, "");
  if (bare === "" || bare === "*" || bare === "0.0.0.0") return "127.0.0.1";
  return bare === "::" ? "::1" : bare;
}
