import { createServer } from "node:net";

/** Finds a TCP port that is currently free on all the given addresses. The port is not reserved. */
export async function findFreePort(addresses: readonly string[]): Promise<number> {
  for (let attempt = 0; attempt < 50; attempt += 1) {
    const port = await tryBindPort(addresses[0] ?? "127.0.0.1", 0);
    if (port === null) continue;
    const others = await Promise.all(addresses.slice(1).map((address) => tryBindPort(address, port)));
    if (others.every((found) => found === port)) return port;
  }
  throw new Error(`no port is free on all of ${addresses.join(", ")}`);
}

function tryBindPort(address: string, requestedPort: number): Promise<number | null> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(null));
    server.listen(requestedPort, address, () => {
      const bound = server.address();
      server.close(() => resolve(bound !== null && typeof bound === "object" ? bound.port : null));
    });
  });
}
