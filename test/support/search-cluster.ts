import { elasticsearch } from "../../main/engines/elasticsearch";
import { replayCase } from "../../tools/record/case";
import type { UntypedValue } from "./field-cases";

const copiesPerIndex = 10;

/**
 * Enlarges the recorded healthy cluster: its followers are copied as data nodes, and the master's lists are generated in the
 * server's format. Each call returns new readings, as after a poll in which everything was read again.
 */
export function enlargeSearchCluster(nodeCount: number, copyCount: number): UntypedValue[] {
  const engine = elasticsearch.open((opened): UntypedValue => opened);
  const recorded: readonly UntypedValue[] = replayCase(engine, "healthy");
  const master = recorded.find(({ readings }) => readings.layout.kind === "value");
  const follower = recorded.find((one) => one !== master);
  const added = Array.from({ length: nodeCount - recorded.length }, (_, at) => {
    const { memberConfig, readings } = follower;
    const name = `data${at}`;
    const value = { ...readings.identity.value, id: name.padEnd(22, "_"), name, roles: ["data"] };
    return {
      ...follower,
      memberConfig: { ...memberConfig, member: name, node: name },
      readings: { ...readings, identity: { ...readings.identity, value } },
    };
  });
  const identities = [...recorded, ...added].map(({ readings }) => readings.identity.value);
  const { state, rows } = generateLists(identities, copyCount);
  const probes = engine.reading.probes(master.memberConfig);
  const reread = (probe: string, heading: string, body: unknown) => ({
    ...master.readings[probe],
    value: probes[probe].parse(`${heading}HTTP/1.1 200 OK\n\n${JSON.stringify(body)}`),
  });
  const lists = { layout: reread("layout", "# state 0 node GET\n", state), copies: reread("copies", "", rows) };
  return [
    ...recorded.map((one) => (one === master ? { ...one, readings: { ...one.readings, ...lists } } : one)),
    ...added,
  ];
}

function generateLists(identities: readonly UntypedValue[], copyCount: number) {
  const indices: UntypedValue = {};
  const rows = Array.from({ length: copyCount }, (_, at) => {
    const [index, shard] = [`logs-${Math.floor(at / copiesPerIndex)}`, String(Math.floor((at % copiesPerIndex) / 2))];
    const [primary, { id }] = [at % 2 === 0, identities[at % identities.length]];
    ((indices[index] ??= { shards: {} }).shards[shard] ??= []).push({ state: "STARTED", primary, node: id });
    const figures = { sto: "52011", sqm: "900", sql: "900", sqg: "900", iiti: "7", sqti: "0" };
    return { i: index, s: shard, p: primary ? "p" : "r", st: "STARTED", id, ...figures };
  });
  const nodes = identities.map(({ id, name, roles, transportAddress }) => [
    id,
    { name, roles, transport_address: transportAddress },
  ]);
  return { state: { nodes: Object.fromEntries(nodes), routing_table: { indices } }, rows };
}
