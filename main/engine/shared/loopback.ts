/** Returns true if a host name or address is a loopback address. */
export function isLoopback(host: string): boolean {
  const bare = host.replace(/^\[|\]$/g, "");
  return bare === "localhost" || bare === "::1" || bare.startsWith("127.");
}

/**
 * Converts a listen address to the address for connecting from the same host. A wildcard becomes the loopback address.
 */
export function toLocalConnectAddress(listensOn: string): string {
  const bare = listensOn.replace(/^\[|\]$/g, "");
  if (bare === "" || bare === "*" || bare === "0.0.0.0") return "127.0.0.1";
  return bare === "::" ? "::1" : bare;
}
