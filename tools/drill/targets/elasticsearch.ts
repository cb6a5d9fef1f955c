import type { DrillClient, DrillTarget } from "../drill-target";

const indices = ["drill-1", "drill-2", "drill-3"];

export async function ask(
  address: string,
  method: string,
  path: string,
  lines: readonly object[] = [],
  timeoutMs = 8_000,
) {
  const response = await fetch(`http://${address}:9200/${path}`, {
    method,
    headers: { "content-type": "application/json" },
    signal: AbortSignal.timeout(timeoutMs),
    ...(lines.length > 0 && { body: lines.map((line) => `${JSON.stringify(line)}\n`).join("") }),
  });
  if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
  return response.json();
}

/** A row goes to every index, so that the client notices the loss of any shard. */
function connectToSearch(address: string): Promise<DrillClient> {
  return Promise.resolve({
    close: () => undefined,
    write: async (id) => {
      const lines = indices.flatMap((index) => [{ index: { _index: index } }, { id }]);
      const { errors } = await ask(address, "POST", "_bulk?timeout=3s", lines);
      if (errors) throw new Error("the row was not written to every index");
      return true;
    },
    read: async () => {
      await ask(address, "POST", "drill-*/_refresh");
      const query = {
        size: 0,
        aggs: { rows: { terms: { field: "id", size: 10_000, min_doc_count: indices.length } } },
      };
      const { aggregations } = await ask(address, "POST", "drill-*/_search?allow_partial_search_results=false", [
        query,
      ]);
      const [master] = await ask(address, "GET", "_cat/master?format=json");
      const buckets: readonly { key: number }[] = aggregations.rows.buckets;
      return { ids: new Set(buckets.map(({ key }) => key)), isLeader: master.ip === address };
    },
  });
}

export const elasticsearch: DrillTarget = {
  engine: "elasticsearch",
  hosts: ["es1", "es2", "es3"],
  unit: "elasticsearch",
  forwardsWrites: true,
  writeIntervalMs: 2_000,
  prepare: async (lab) => {
    const definition = { settings: { refresh_interval: -1 }, mappings: { properties: { id: { type: "long" } } } };
    for (const index of indices)
      await ask(lab.host("es1").address, "PUT", `${index}?wait_for_active_shards=all`, [definition], 60_000);
  },
  connect: connectToSearch,
};
