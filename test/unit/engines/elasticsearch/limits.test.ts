import { expect, it } from "vitest";
import { elasticsearch } from "../../../../main/engines/elasticsearch";
import { checkUnindexedWrites } from "../../../../main/engines/elasticsearch/health/diagnostics";
import { createMappedFieldsProbe } from "../../../../main/engines/elasticsearch/reading/mapped-fields";
import { replayCase } from "../../../../tools/record/case";
import { answerSeries, pollTwice, toHttp } from "../../../support/two-polls";

const probe = createMappedFieldsProbe(
  { target: { kind: "tcp", host: "es1", port: 9200 }, tls: null },
  ({ state }) => state,
);

/** Indices are created in the order of their names here. */
function read(indices, state = 1, earlier?) {
  const respond = (path) => {
    const names = /^\/_cluster\/state\/metadata\/([^?]+)/.exec(path)?.[1].split(",");
    const describeSettings = ([name, { settings }], at) => [
      name,
      { settings: { "index.creation_date": String(at), ...settings } },
    ];
    if (names === undefined) return toHttp(Object.fromEntries(Object.entries(indices).map(describeSettings)));
    const describe = ({ version = 1, mapping = {} }) =>
      path.endsWith("mappings") ? { mappings: { _doc: mapping } } : { mapping_version: version };
    return toHttp({ metadata: { indices: Object.fromEntries(names.map((name) => [name, describe(indices[name])])) } });
  };
  return answerSeries(probe, { state }, respond, earlier);
}

it("counts objects, multi-fields and runtime fields, and keeps no name", async () => {
  const text = { type: "text", fields: { keyword: { type: "keyword" } } };
  const mapping = {
    runtime: { day: { type: "keyword" } },
    properties: { properties: { properties: { user_4711: text } } },
  };
  const { value, responses } = await read({ audit: { mapping } });
  expect(value).toMatchObject({ indices: [{ index: "audit", fieldCount: 4, limit: 1_000 }], problem: null });
  expect(JSON.stringify([...responses])).not.toContain("4711");
});

it.each([
  [999, "elasticsearch/cause.fields-used-up"],
  [500, "elasticsearch/cause.writes-refused"],
])("refused documents beside an index of %i fields have the cause %s", async (count, code) => {
  const properties = Object.fromEntries(Array.from({ length: count }, (_, at) => [`user_${at}`, { type: "long" }]));
  const { value } = await read({ audit: { mapping: { properties } } });
  const { causes } = await checkUnindexedWrites({
    finding: { facts: { member: "es1", error: "assess/error.unnamed" } },
    snapshot: elasticsearch.open((engine) => engine.reading.snapshot(replayCase(engine, "healthy"))),
    read: () => Promise.resolve({ kind: "value", value }),
  });
  expect(causes.map(({ message }) => message.code)).toEqual([code]);
});

it("leaves out the indices that get no new fields", async () => {
  const plain = [
    "logs-2026.12.30",
    "logs-2026.12.31",
    ".ds-app-2026.11.01-000001",
    ".ds-app-2026.12.01-000002",
    "tenant-1",
    "tenant-2",
    ".kibana_1",
  ];
  const { value } = await read({
    ...Object.fromEntries(plain.map((name) => [name, {}])),
    blocked: { settings: { "index.blocks.write": "true" } },
    strict: { mapping: { dynamic: "strict" } },
    partly: { mapping: { dynamic: "false", properties: { labels: { dynamic: "true" } } } },
  });
  expect(value.indices.map(({ index }) => index)).toEqual([
    "partly",
    "tenant-2",
    "tenant-1",
    ".ds-app-2026.12.01-000002",
    "logs-2026.12.31",
  ]);
});

it("reads 200 of 10,000 mappings, and then only those that change", async () => {
  const indices = Object.fromEntries(Array.from({ length: 10_000 }, (_, at) => [`documents-of-tenant-${at}`, {}]));
  const { paths, responses, value } = await read(indices);
  expect(paths.filter((path) => path.endsWith("mappings"))).toHaveLength(200);
  expect(Math.max(...paths.map(({ length }) => length))).toBeLessThan(4_000);
  expect(value.problem).toEqual({ code: "elasticsearch/newest-mappings-only", facts: { count: 200 } });
  expect((await read(indices, 1, responses)).paths).toEqual([]);
  const changed = await read({ ...indices, "documents-of-tenant-9999": { version: 2 } }, 2, responses);
  expect(changed.paths.filter((path) => path.endsWith("mappings"))).toEqual([expect.stringContaining("tenant-9999")]);
});

it("warns of a shard with nearly 2^31 documents", () => {
  const { findings } = pollTwice(elasticsearch, "healthy", {
    copies: (raw) => raw?.replace(/"p": ?"p"/, '$&,"d":"2000000000"') ?? "",
  }).assess();
  expect(findings).toMatchObject([{ code: "limit/Near", facts: { used: 2e9, limit: 2_147_483_519 } }]);
});
