/** Whether a name or an address, as a service tells it, is one that only its own host can use. */
export function isLoopback(host: string): boolean {
  const bare = host.replace(/^\[|\]$/g, "");
  return bare === "localhost" || bare === "::1" || bare.startsWith("127.");
}

/** Where a service is reached from its own host, by what it listens on. One that listens everywhere is dialled at the loopback. */
export function dialled(listensOn: string): string {
  const bare = listensOn.replace(/^\[|\]$/g, "");
  if (bare === "" || bare === "*" || bare === "0.0.0.0") return "127.0.0.1";
  return bare === "::" ? "::1" : bare;
}
