import { elasticsearch } from "../../main/engines/elasticsearch";
import { enlargeSearchCluster } from "../../test/support/search-cluster";
import { assessMembers } from "../record/evaluate-case";
import { computeMedian } from "./measure";

const [nodeCount, copyCount] = [100, 30_000];

/** Every round gets new shard lists, so that nothing is reused from the round before. */
export function benchElasticsearch(times: number): void {
  const rounds = Array.from({ length: times }, () => {
    const startedMs = performance.now();
    const members = enlargeSearchCluster(nodeCount, copyCount);
    const parsedMs = performance.now();
    const { level } = elasticsearch.open((engine) => assessMembers(engine, "large", members));
    if (level !== "ok") throw new Error(`the simulated cluster is ${level}`);
    return { parseMs: parsedMs - startedMs, assessMs: performance.now() - parsedMs };
  });
  const format = (name: "parseMs" | "assessMs") => computeMedian(rounds.map((one) => one[name])).toFixed(0);
  console.log(`\nElasticsearch, ${nodeCount} nodes and ${copyCount} shards, medians of ${times}:`);
  console.log(`  ${format("assessMs")} ms to assess, ${format("parseMs")} ms to generate and parse both shard lists`);
}
