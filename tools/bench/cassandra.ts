import { createHash } from "node:crypto";
import type { Engine } from "../../main/engines/api/engine";
import type { MemberProbeResults } from "../../main/engines/api/member";
import { cassandra } from "../../main/engines/cassandra";
import type { CassandraProbes } from "../../main/engines/cassandra/reading/probes";
import { decommissionNode } from "../../main/engines/cassandra/recovery/decommission";
import type { cassandraSettings, CassandraMemberConfig } from "../../main/engines/cassandra/settings";
import type { CassandraSnapshot } from "../../main/engines/cassandra/snapshot";
import { buildMemberConfig } from "../../main/fleet/inventory/gather";
import { parseProbeResponse } from "../../main/remote/probe/run-probes";
import { measure, computeMedian } from "./measure";

const nodeCount = 200;
const tokensPerNode = 16;

type Members = readonly MemberProbeResults<typeof cassandraSettings, CassandraProbes>[];
type CassandraEngine = Engine<typeof cassandraSettings, CassandraProbes, CassandraSnapshot>;

/**
 * Measures, for a large ring, the cost of building the ring map and of computing the impact of a node joining, leaving
 * or failing.
 */
export async function benchCassandra(times: number): Promise<void> {
  await cassandra.open(async (opened) => {
    const engine = opened as unknown as CassandraEngine;
    const members = buildMembers(engine);
    const measureWork = (name: string, work: () => unknown) => measure(name, times, () => Promise.resolve(work()));
    const snapshot = engine.reading.snapshot(members);
    const [map] = engine.views.consistency(snapshot).maps;
    if (map?.owners.length !== nodeCount || map.whatIf.length !== nodeCount + 1)
      throw new Error("the ring is incomplete");
    if (engine.model.failureImpact(snapshot, new Set()).length !== nodeCount)
      throw new Error("not every node is answered for");
    const all = [
      await measureWork("to merge the reports of all nodes", () => engine.reading.snapshot(members)),
      await measureWork("to draw the ring, with the data moved by a join or a leave", () =>
        engine.views.consistency(snapshot),
      ),
      await measureWork("to predict the impact of losing each node", () =>
        engine.model.failureImpact(snapshot, new Set()),
      ),
      await measureWork("to compute the fault tolerance of each keyspace and level", () =>
        engine.model.tolerance(snapshot),
      ),
      // Each run uses a new snapshot object, because computed results are cached per snapshot.
      await measureWork("to list the targets of each recovery", () => {
        const fresh = { ...snapshot };
        return engine.recovery.actions.map((recovery) => [recovery.blockers(fresh), recovery.targets(fresh)]);
      }),
      await measureWork("to preview which ranges move where when one leaves", () =>
        decommissionNode.plan(snapshot, "n7"),
      ),
    ];
    console.log(`\nCassandra, ${nodeCount} nodes with ${tokensPerNode} tokens each, medians of ${times}:`);
    for (const { name, wallMs, cpuMs } of all)
      console.log(
        `  ${computeMedian(wallMs).toFixed(0)} ms, client CPU ${computeMedian(cpuMs ?? []).toFixed(0)} ms, ${name}`,
      );
  });
}

const nodeIndexes = Array.from({ length: nodeCount }, (_, at) => at);

/** Derives a node's tokens from a hash, so that every run uses the same ring. */
const computeTokens = (node: number): readonly string[] =>
  Array.from({ length: tokensPerNode }, (_, turn) =>
    String(createHash("sha256").update(`${node} ${turn}`).digest().readBigInt64BE()),
  );

const buildNodeRow = (node: number) => ({
  host_id: `${String(node).padStart(8, "0")}-0000-4000-8000-000000000000`,
  data_center: "dc1",
  rack: `rack${node % 3}`,
  release_version: "5.0.9",
  schema_version: "fc9d9a49-c0d3-3c75-bc90-6dfb4f0fd892",
  tokens: computeTokens(node),
});
const address = (node: number): string => `10.0.0.${node}`;

function buildMembers({ settings, probes }: CassandraEngine): Members {
  const peers = nodeIndexes.map((node) => ({
    ...buildNodeRow(node),
    peer: address(node),
    peer_port: 7000,
    native_address: address(node),
  }));
  const gossip = nodeIndexes.map((node) => ({
    address: address(node),
    port: 7000,
    generation: 1,
    heartbeat: 1,
    status_with_port: "NORMAL,0",
    load: "1.0E12",
  }));
  const outbound = nodeIndexes.map((node) => ({
    address: address(node),
    port: 7000,
    active_connections: 3,
    expired_count: 0,
    overload_count: 0,
  }));
  const replication = { class: "org.apache.cassandra.locator.NetworkTopologyStrategy", dc1: "3" };
  const sharedResponses = {
    gossip: JSON.stringify(gossip),
    outbound: JSON.stringify(outbound),
    keyspaces: JSON.stringify(["shop", "stock", "users"].map((name) => ({ keyspace_name: name, replication }))),
  };
  return nodeIndexes.map((node) => {
    const own = {
      ...buildNodeRow(node),
      cluster_name: "bench",
      partitioner: "org.apache.cassandra.dht.Murmur3Partitioner",
      broadcast_address: address(node),
      broadcast_port: 7000,
      rpc_address: address(node),
    };
    const texts = new Map<string, string>([
      ...Object.entries(sharedResponses),
      ["local", JSON.stringify([own])],
      ["peers", JSON.stringify(peers.filter((_, at) => at !== node))],
    ]);
    const member = `n${node}`;
    const memberConfig: CassandraMemberConfig = buildMemberConfig(
      { settings },
      { member, node: member, settings: { address: `${address(node)}:7000`, nodetool: "/usr/bin/nodetool" } },
    );
    const reachability = { state: "reachable", roundTripMs: 1, certifiedUntil: null } as const;
    const readings = Object.fromEntries(
      Object.entries(probes(memberConfig)).map(([name, probe]) => [
        name,
        parseProbeResponse(probe, texts.get(name) ?? "[]", (outcome) => ({
          ...{ id: `${member}/${name}`, node: member, ask: "", outcome, takenAt: 0, tookMs: 0, rawBytes: 0 },
        })),
      ]),
    );
    return { memberConfig, reachability, readings: readings as Members[number]["readings"] };
  });
}
