import type { Engine } from "../../main/engines/api/engine";
import type { MemberProbeResults } from "../../main/engines/api/member";
import { hbase } from "../../main/engines/hbase";
import type { HbaseProbes } from "../../main/engines/hbase/reading/probes";
import type { hbaseSettings } from "../../main/engines/hbase/settings";
import type { HbaseSnapshot } from "../../main/engines/hbase/snapshot";
import type { Reading } from "../../main/remote/probe/probe";
import { replayCase } from "../record/case";
import { assessMembers } from "../record/evaluate-case";
import { computeMedian, measure } from "./measure";

const [serverCount, regionsPerServer, tableCount] = [200, 250, 1_000];

type Member = MemberProbeResults<typeof hbaseSettings, HbaseProbes>;

/** Measures the whole assessment of a large cluster, built from the readings of the recorded one. */
export async function benchHbase(times: number): Promise<void> {
  await hbase.open(async (opened) => {
    const engine = opened as unknown as Engine<typeof hbaseSettings, HbaseProbes, HbaseSnapshot>;
    const members = enlarge(replayCase(engine, "healthy"));
    const assess = () => assessMembers(engine, "healthy", members);
    const { findings } = assess();
    if (findings.length > 0) throw new Error(`the healthy cluster has the finding ${findings[0]?.code}`);
    const { wallMs, cpuMs } = await measure("assess", times, () => Promise.resolve(assess()));
    console.log(
      `\nHBase, ${serverCount} RegionServers with ${serverCount * regionsPerServer} regions, medians of ${times}:`,
    );
    console.log(
      `  ${computeMedian(wallMs).toFixed(0)} ms, client CPU ${computeMedian(cpuMs ?? []).toFixed(0)} ms, to assess the cluster`,
    );
  });
}

function change<T>(reading: Reading<T> | undefined, edit: (value: T) => T, agoMs = 0): Reading<T> {
  if (reading?.kind !== "value") throw new Error("the recording lacks a reading");
  return {
    ...reading,
    value: edit(reading.value),
    evidence: { ...reading.evidence, takenAt: reading.evidence.takenAt - agoMs },
  };
}

function enlarge(recorded: readonly Member[]): readonly Member[] {
  const model = recorded.find(({ readings }) => readings.server !== undefined);
  if (model === undefined) throw new Error("the recording has no RegionServer");
  const live = Array.from({ length: serverCount }, (_, at) => `w${at},16020,1`);
  const total = (serverCount * regionsPerServer) / tableCount;
  const tables = Array.from({ length: tableCount }, (_, at) => ({ table: `t${at}`, total, open: total }));
  const masters = recorded
    .filter(({ readings }) => readings.master !== undefined)
    .map((one) => ({
      ...one,
      readings: { ...one.readings, status: change(one.readings.status, (status) => ({ ...status, live, tables })) },
    }));
  return [...masters, ...live.map((name, at) => buildServer(model, name, `w${at}`))];
}

function buildServer({ memberConfig, readings, ...rest }: Member, name: string, node: string): Member {
  const listRegions = (requests: number) =>
    new Map(
      Array.from({ length: regionsPerServer }, (_, at) => [
        `t${at},${`${node}-${at}`.padStart(32, "0")}`,
        requests * at,
      ]),
    );
  const server = change(readings.server, (metrics) => ({ ...metrics, name, regionCount: regionsPerServer }));
  return {
    ...rest,
    memberConfig: { ...memberConfig, member: `${node}:regionserver`, node },
    readings: { ...readings, server, regions: change(readings.regions, () => listRegions(2)) },
    previous: { ...readings, regions: change(readings.regions, () => listRegions(1), 60_000) },
  };
}
