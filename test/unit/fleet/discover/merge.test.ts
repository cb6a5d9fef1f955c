import { describe, expect, it } from "vitest";
import type { Cluster, DiscoveredCluster, Member } from "../../../../contract/model/inventory";
import { rankSimilarHosts } from "../../../../main/fleet/discover/match-address";
import { mergeDiscovery } from "../../../../main/fleet/discover/merge";

function listNodes(members: readonly Member[]) {
  return [...new Set(members.map(({ node }) => node))].map((node) => ({ node, login: { host: node } }));
}
function save(...members: Member[]): Cluster {
  return { clusterId: "id", name: "shop", engine: "e", addedAt: 1, members, nodes: listNodes(members) };
}
function find(...members: Member[]): DiscoveredCluster {
  return { engine: "e", suggestedName: "e", problems: [], members, nodes: listNodes(members) };
}
function server(member: string, settings: Member["settings"] = {}): Member {
  return { member, node: member.split(":")[0] ?? "", settings: { port: 6379, control: "systemd:a", ...settings } };
}
const listKinds = ({ changes }: ReturnType<typeof mergeDiscovery>) => changes.map((one) => `${one.member} ${one.kind}`);

describe("discovering a saved cluster again", () => {
  it("adds new members, refreshes the process control and preserves stopped members", () => {
    const merged = mergeDiscovery(save(server("a"), server("b")), [
      find(server("a", { control: "systemd:new" }), server("c")),
    ]);
    expect(listKinds(merged)).toEqual(["a updated", "b not-found", "c added"]);
    expect(merged.cluster).toEqual(save(server("a", { control: "systemd:new" }), server("b"), server("c")));
  });

  it("preserves corrections, and updates the value that they can be reset to", () => {
    const corrected = { ...server("a", { port: 7000, stopCommand: "halt" }), found: { port: 6379, stopCommand: null } };
    const merged = mergeDiscovery(save(corrected), [find(server("a", { port: 7000 }))]);
    expect(merged.cluster.members).toEqual([{ ...corrected, found: { port: 7000, stopCommand: null } }]);
  });

  it("does not replace a credential or a process control with an empty value", () => {
    const saved = save(server("a", { user: "monitor" }));
    expect(mergeDiscovery(saved, [find(server("a", { user: "", control: "" }))]).cluster).toEqual(saved);
  });

  it("does not mistake a host's second server for its stopped first one", () => {
    const sentinel = { port: 26_379, dataDirectory: "/data", control: "systemd:sentinel" };
    const saved = save(server("a", { dataDirectory: "/data" }), server("a:26379", sentinel));
    const merged = mergeDiscovery(saved, [find(server("a", sentinel))]);
    expect(listKinds(merged)).toEqual(["a not-found", "a:26379 unchanged"]);
    expect(merged.cluster).toEqual(saved);
  });

  it("gives a new server a different name if a stopped member already uses the host's name", () => {
    const merged = mergeDiscovery(save(server("a"), server("b")), [find(server("a", { port: 7001 }), server("b"))]);
    expect(listKinds(merged)).toEqual(["a not-found", "b unchanged", "a:7001 added"]);
  });

  it("merges nothing from another cluster on the same hosts", () => {
    const saved = save(server("a"));
    expect(mergeDiscovery(saved, [find(server("a", { port: 7001 }), server("z")), find(server("a"))]).cluster).toEqual(
      saved,
    );
  });

  it("changes nothing if the members are evenly split between two clusters", () => {
    const saved = save(server("a"), server("b"));
    const merged = mergeDiscovery(saved, [find(server("a"), server("x")), find(server("b"), server("y"))]);
    expect(merged).toMatchObject({ cluster: saved, problems: [{ code: "discover/split" }] });
  });
});

describe("known hosts that are checked for an address", () => {
  const cluster = [{ alias: "prod-1", hostName: "10.0.0.1" }];

  it("are those with a similar name, then those in the same subnet, and no others", () => {
    const known = [
      { alias: "github.com", hostName: "github.com" },
      { alias: "web", hostName: "10.0.0.9" },
      { alias: "backup", hostName: "10.9.0.2" },
      { alias: "prod-2", hostName: "10.1.0.2" },
      ...cluster,
    ];
    expect(rankSimilarHosts(known, cluster)).toEqual(["prod-2", "web"]);
  });

  it("are limited to twelve", () => {
    const known = Array.from({ length: 200 }, (_, at) => ({ alias: `prod-${at}`, hostName: `10.0.0.${at}` }));
    expect(rankSimilarHosts(known, cluster)).toHaveLength(12);
  });
});
