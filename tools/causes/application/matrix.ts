// `npm run causes:application ENGINE` lets an application misbehave on lab servers, and scores what Evenkeel says.
// See docs/development/testing.md.
import { appendFileSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { parseArgs } from "node:util";
import { cassandra } from "./engines/cassandra";
import { elasticsearch, etcd } from "./engines/http";
import { kafka } from "./engines/kafka";
import { redis, valkey } from "./engines/redis";
import { mariadb, mysql, patroni, postgresql } from "./engines/sql";
import { zookeeper } from "./engines/zookeeper";
import { listApplicationFaults } from "./faults";
import { playFaults, type CellResult } from "./play";
import { summarise } from "./score";

const engines = [postgresql, patroni, mariadb, mysql, redis, valkey, etcd, zookeeper, kafka, elasticsearch, cassandra];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    fault: { type: "string", multiple: true, default: [] },
    "harm-only": { type: "boolean", default: false },
    cli: { type: "string", default: "out/main/cli.cjs" },
    results: { type: "string", default: "artifacts/causes-application.jsonl" },
  },
});
const engine = engines.find(({ name }) => name === positionals.join());
if (engine === undefined) throw new Error(`name one of these engines: ${engines.map(({ name }) => name).join(" ")}`);
const known = listApplicationFaults(engine);
const faults = known.filter(({ name }) => values.fault.length === 0 || values.fault.includes(name));
if (faults.length < values.fault.length) throw new Error(`its faults are: ${known.map(({ name }) => name).join(" ")}`);

const results: CellResult[] = [];
await playFaults(engine, faults, values["harm-only"] ? null : values.cli, (result) => {
  results.push(result);
  console.log(`${result.name}: ${describeResult(result)}`);
  if (values["harm-only"]) return;
  mkdirSync(dirname(values.results), { recursive: true });
  appendFileSync(values.results, `${JSON.stringify(result)}\n`);
});
const { text, hasPassed } = summarise(results.map(({ score }) => score));
if (!values["harm-only"]) console.log(text);
// A client that still waits for a server would keep the process alive.
process.exit((hasPassed || values["harm-only"]) && results.every(({ error }) => error === undefined) ? 0 : 1);

function describeResult({ harm, score, error }: CellResult): string {
  if (error !== undefined) return `NOT RUN: ${error}`;
  if (score === null) return harm ?? "harmless";
  if (!score.isNoticed) return `NOT NOTICED (${harm})`;
  return `${score.isNamed ? "named" : "NOT NAMED"}; repair: ${score.repair} (${harm})`;
}
