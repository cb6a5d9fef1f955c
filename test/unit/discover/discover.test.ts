import { describe, expect, it } from "vitest";
import type { SettingValue } from "../../../contract/model/inventory";
import { discoverClusters, type DiscoveryDeps } from "../../../main/discover/discover";
import type { AnyEngine, HostDiscoveryResult } from "../../../main/engine/engine";
import type { NodeAccess } from "../../../main/ssh/access";

type Settings = Readonly<Record<string, SettingValue>>;

interface FakeHost {
  /** What it says to who asks which host it is. */
  readonly says?: string;
  readonly peers?: readonly string[];
}

/** A fake engine that sights the same processes on every host, and fake hosts that only answer. */
function seen(
  host: string,
  sightings: readonly Settings[],
  hosts: Readonly<Record<string, FakeHost>> = {},
  visited: string[] = [],
): ReturnType<typeof discoverClusters> {
  const look = (access: NodeAccess): Promise<HostDiscoveryResult> =>
    Promise.resolve({
      members: sightings.map((settings) => ({
        clusterKeys: ["shop"],
        clusterName: "shop",
        member: { node: access.node, settings },
      })),
      peers: (hosts[access.node]?.peers ?? []).map((name) => ({ names: [name] })),
      problems: [],
    });
  const engine = { id: "redis-sentinel", discovery: { processNames: [], look } } as unknown as AnyEngine;
  const reach: DiscoveryDeps["reach"] = ({ node }) => {
    visited.push(node);
    const run = () => Promise.resolve({ stdout: hosts[node]?.says ?? "", stderr: "", exitCode: 0 });
    return Promise.resolve({
      access: { node, ready: () => Promise.resolve(), run } as unknown as NodeAccess,
      address: node,
    });
  };
  return discoverClusters(
    {
      engines: [engine],
      reach,
      aliasOf: () => null,
      asks: () => ({}) as ReturnType<DiscoveryDeps["asks"]>,
      reasonOf: () => ({ code: "ssh/unreachable", facts: {} }),
      progress: () => undefined,
    },
    "test",
    { host },
  );
}

describe("members of one host", () => {
  it("are two when they share a directory and serve ports of their own, as a data server and its sentinel do", async () => {
    const { clusters } = await seen("s1", [
      { port: 6379, dataDirectory: "/var/lib/redis" },
      { port: 26_379, dataDirectory: "/var/lib/redis" },
    ]);
    expect(clusters[0]?.members.map(({ member }) => member)).toEqual(["s1", "s1:26379"]);
  });

  it("are one when the same port of the same directory is sighted twice", async () => {
    const { clusters } = await seen("s1", [
      { port: 6379, dataDirectory: "/var/lib/redis" },
      { port: 6379, dataDirectory: "/var/lib/redis" },
    ]);
    expect(clusters[0]?.members.map(({ member }) => member)).toEqual(["s1"]);
  });
});

describe("a host with two addresses", () => {
  const server = [{ port: 5432, dataDirectory: "/var/lib/postgresql/15/main" }];

  it("is looked at once where another host speaks of it by its second one", async () => {
    const visited: string[] = [];
    const hosts = {
      "10.0.0.1": { says: "host boot-1 pid:[1]\naddress 10.0.0.1\naddress 172.16.0.1", peers: ["10.0.0.2"] },
      "10.0.0.2": { says: "host boot-2 pid:[1]\naddress 10.0.0.2", peers: ["172.16.0.1"] },
    };
    const { clusters } = await seen("10.0.0.1", server, hosts, visited);
    expect(clusters[0]?.members.map(({ member }) => member)).toEqual(["10.0.0.1", "10.0.0.2"]);
    expect(visited).toEqual(["10.0.0.1", "10.0.0.2"]);
  });

  it("has its server once where it does not tell the second, as behind a gateway that translates it", async () => {
    const hosts = {
      "10.0.0.1": { says: "host boot-1 pid:[1]", peers: ["192.0.2.7"] },
      "192.0.2.7": { says: "host boot-1 pid:[1]" },
    };
    const { clusters } = await seen("10.0.0.1", server, hosts);
    expect(clusters[0]?.members.map(({ member }) => member)).toEqual(["10.0.0.1"]);
  });

  it("is no other host: containers on one machine, and hosts that do not tell who they are, stay two", async () => {
    for (const [first, second] of [
      ["host boot-1 pid:[1]", "host boot-1 pid:[2]"],
      ["", ""],
    ]) {
      const hosts = { "10.0.0.1": { says: first ?? "", peers: ["10.0.0.2"] }, "10.0.0.2": { says: second ?? "" } };
      const { clusters } = await seen("10.0.0.1", server, hosts);
      expect(clusters[0]?.members.map(({ member }) => member)).toEqual(["10.0.0.1", "10.0.0.2"]);
    }
  });
});
