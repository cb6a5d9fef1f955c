import { describe, expect, it } from "vitest";
import type { SettingValue } from "../../../../contract/model/inventory";
import { discoverClusters, type DiscoveryDeps } from "../../../../main/fleet/discover/discover";
import type { AnyEngine } from "../../../../main/engines/api/engine";
import type { HostDiscoveryResult } from "../../../../main/engines/api/discovery";
import type { HostSshClient } from "../../../../main/remote/ssh/access";

type Settings = Readonly<Record<string, SettingValue>>;

interface FakeHost {
  /** The host's response to the host identity query. */
  readonly says?: string;
  readonly peers?: readonly string[];
}

/**
 * Runs discovery with a fake engine that detects the same processes on every host, and fake hosts with canned
 * responses.
 */
function seen(
  host: string,
  sightings: readonly Settings[],
  hosts: Readonly<Record<string, FakeHost>> = {},
  visited: string[] = [],
): ReturnType<typeof discoverClusters> {
  const detect = (access: HostSshClient): Promise<HostDiscoveryResult> =>
    Promise.resolve({
      members: sightings.map((settings) => ({
        clusterKeys: ["shop"],
        clusterName: "shop",
        member: { node: access.node, settings },
      })),
      peers: (hosts[access.node]?.peers ?? []).map((name) => ({ names: [name] })),
      problems: [],
    });
  const engine = { id: "redis-sentinel", discovery: { processNames: [], detect } } as unknown as AnyEngine;
  const reach: DiscoveryDeps["reach"] = ({ node }) => {
    visited.push(node);
    const run = () => Promise.resolve({ stdout: hosts[node]?.says ?? "", stderr: "", exitCode: 0 });
    return Promise.resolve({
      access: { node, ready: () => Promise.resolve(), run } as unknown as HostSshClient,
      address: node,
    });
  };
  return discoverClusters(
    {
      engines: [engine],
      reach,
      findSshAlias: () => null,
      createContext: () => ({}) as ReturnType<DiscoveryDeps["createContext"]>,
      describeReason: () => ({ code: "ssh/unreachable", facts: {} }),
      progress: () => undefined,
    },
    "test",
    { host },
  );
}

describe("members on one host", () => {
  it("are distinct if they share a directory but use different ports, like a Redis server and its sentinel", async () => {
    const { clusters } = await seen("s1", [
      { port: 6379, dataDirectory: "/var/lib/redis" },
      { port: 26_379, dataDirectory: "/var/lib/redis" },
    ]);
    expect(clusters[0]?.members.map(({ member }) => member)).toEqual(["s1", "s1:26379"]);
  });

  it("are merged if the same port and directory are detected twice", async () => {
    const { clusters } = await seen("s1", [
      { port: 6379, dataDirectory: "/var/lib/redis" },
      { port: 6379, dataDirectory: "/var/lib/redis" },
    ]);
    expect(clusters[0]?.members.map(({ member }) => member)).toEqual(["s1"]);
  });
});

describe("a host with two addresses", () => {
  const server = [{ port: 5432, dataDirectory: "/var/lib/postgresql/15/main" }];

  it("is visited only once when another host refers to it by its second address", async () => {
    const visited: string[] = [];
    const hosts = {
      "10.0.0.1": { says: "host boot-1 pid:[1]\naddress 10.0.0.1\naddress 172.16.0.1", peers: ["10.0.0.2"] },
      "10.0.0.2": { says: "host boot-2 pid:[1]\naddress 10.0.0.2", peers: ["172.16.0.1"] },
    };
    const { clusters } = await seen("10.0.0.1", server, hosts, visited);
    expect(clusters[0]?.members.map(({ member }) => member)).toEqual(["10.0.0.1", "10.0.0.2"]);
    expect(visited).toEqual(["10.0.0.1", "10.0.0.2"]);
  });

  it("has its server listed once even if it does not report the second address, as behind NAT", async () => {
    const hosts = {
      "10.0.0.1": { says: "host boot-1 pid:[1]", peers: ["192.0.2.7"] },
      "192.0.2.7": { says: "host boot-1 pid:[1]" },
    };
    const { clusters } = await seen("10.0.0.1", server, hosts);
    expect(clusters[0]?.members.map(({ member }) => member)).toEqual(["10.0.0.1"]);
  });

  it("is not confused with containers on one machine or with hosts that report no identity", async () => {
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
