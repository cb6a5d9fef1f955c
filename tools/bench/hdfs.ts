import type { Engine } from "../../main/engines/api/engine";
import type { MemberProbeResults } from "../../main/engines/api/member";
import { hdfs } from "../../main/engines/hdfs";
import type { HdfsProbes } from "../../main/engines/hdfs/reading/probes";
import type { hdfsSettings, HdfsMemberConfig } from "../../main/engines/hdfs/settings";
import type { HdfsSnapshot } from "../../main/engines/hdfs/snapshot";
import { readResponse, replayCase } from "../record/case";
import { measure, computeMedian } from "./measure";

const dataNodeCount = 2_000;
const blockCount = 100_000_000;

type HdfsEngine = Engine<typeof hdfsSettings, HdfsProbes, HdfsSnapshot>;
type Members = readonly MemberProbeResults<typeof hdfsSettings, HdfsProbes>[];

/**
 * Measures, for a large HDFS cluster, the cost of parsing the active NameNode's report on all DataNodes and of
 * assessing the cluster with every DataNode monitored.
 */
export async function benchHdfs(times: number): Promise<void> {
  await hdfs.open(async (opened) => {
    const engine = opened as unknown as HdfsEngine;
    const recorded = replayCase(engine, "healthy");
    const answer = buildLargeResponse();
    const probe = engine.reading.probes(findMemberConfig(recorded, "h1:namenode")).nameNode;
    if (probe === undefined) throw new Error("the NameNode has no JMX probe");
    const members = buildMembers(recorded, probe.parse(answer));
    const assessCluster = (): number => {
      const snapshot = engine.reading.snapshot(members);
      const found = engine.health.rules.flatMap((rule) => rule.find(snapshot)).length;
      engine.views.members(snapshot);
      engine.views.balance(snapshot);
      engine.views.consistency(snapshot);
      engine.model.tolerance(snapshot);
      engine.model.failureImpact(snapshot, new Set());
      for (const recovery of engine.recovery.actions) recovery.targets(snapshot);
      return found;
    };
    if (assessCluster() !== 0) throw new Error("the healthy cluster has findings");
    const measureWork = (name: string, work: () => unknown) => measure(name, times, () => Promise.resolve(work()));
    const all = [
      await measureWork(
        `to read the ${(answer.length / 2 ** 20).toFixed(1)} MiB that the NameNode reports about them`,
        () => probe.parse(answer),
      ),
      await measureWork("to assess the cluster, with every DataNode monitored", assessCluster),
    ];
    console.log(`\nHDFS, ${dataNodeCount} DataNodes with ${blockCount} blocks, medians of ${times}:`);
    for (const { name, wallMs, cpuMs } of all)
      console.log(
        `  ${computeMedian(wallMs).toFixed(0)} ms, client CPU ${computeMedian(cpuMs ?? []).toFixed(0)} ms, ${name}`,
      );
  });
}

const listDataNodeNames = (count: number): readonly string[] => Array.from({ length: count }, (_, at) => `d${at}`);

/** Returns one poll of a healthy cluster with this many DataNodes. */
export function buildLargeHdfs(count: number): Members {
  return hdfs.open((opened) => {
    const engine = opened as unknown as HdfsEngine;
    const recorded = replayCase(engine, "healthy");
    const probe = engine.reading.probes(findMemberConfig(recorded, "h1:namenode")).nameNode;
    return buildMembers(recorded, probe?.parse(buildLargeResponse(count)), count);
  });
}

function findMemberConfig(members: Members, member: string): HdfsMemberConfig {
  const found = members.find(({ memberConfig }) => memberConfig.member === member);
  if (found === undefined) throw new Error(`${member} is not in the recording`);
  return found.memberConfig;
}

/** Returns the recorded NameNode response with its three DataNodes replaced by `count` generated ones. */
function buildLargeResponse(count = dataNodeCount): string {
  const raw = readResponse("hdfs", "healthy", "h1:namenode", "nameNode");
  const start = raw.indexOf("{");
  const body = JSON.parse(raw.slice(start)) as { readonly beans: Record<string, unknown>[] };
  for (const bean of body.beans) {
    if (typeof bean["LiveNodes"] === "string") {
      const [one] = Object.values(JSON.parse(bean["LiveNodes"]) as Record<string, object>);
      const numBlocks = (blockCount * 3) / count;
      bean["LiveNodes"] = JSON.stringify(
        Object.fromEntries(listDataNodeNames(count).map((name) => [`${name}:9866`, { ...one, numBlocks }])),
      );
    }
    if ("BlocksTotal" in bean) bean["BlocksTotal"] = blockCount;
  }
  return raw.slice(0, start) + JSON.stringify(body, null, 2);
}

/** Returns the recorded NameNodes and JournalNodes, plus one DataNode for each generated name. */
function buildMembers(recorded: Members, view: unknown, count = dataNodeCount): Members {
  const [dataNode] = recorded.filter(({ memberConfig }) => memberConfig.member === "h3:datanode");
  if (dataNode?.readings.dataNode?.kind !== "value") throw new Error("the recording has a DataNode that answers");
  const answer = dataNode.readings.dataNode;
  return [
    ...recorded
      .filter(({ memberConfig }) => !memberConfig.member.endsWith(":datanode"))
      .map((one): Members[number] =>
        one.memberConfig.member === "h1:namenode"
          ? { ...one, readings: { ...one.readings, nameNode: { ...answer, value: view } } as typeof one.readings }
          : one,
      ),
    ...listDataNodeNames(count).map((node): Members[number] => ({
      ...dataNode,
      memberConfig: { ...dataNode.memberConfig, node, member: `${node}:datanode` },
      readings: { ...dataNode.readings, dataNode: { ...answer, value: { ...answer.value, name: `${node}:9866` } } },
    })),
  ];
}
