import { hdfs } from "../../main/engines/hdfs";
import { engines } from "../setup/all-engines";
import { observeRecording, planRecordedPatch } from "../record/recorded-patch";
import { buildLargeHdfs } from "./hdfs";
import { printTable } from "./measure";

const hostCount = 500;
const smallEngines = ["postgresql", "mysql", "redis-sentinel", "etcd"];

/** Times the way from readings to a plan. `--readiness` times the command, with the logins and the hosts' checks. */
export async function benchPatchPlanning(): Promise<void> {
  const small = engines.filter(({ id }) => smallEngines.includes(id));
  const copies = Array.from({ length: Math.ceil(hostCount / (3 * small.length)) }, (_, at) => `-${at}`);
  const fleets = {
    "clusters of three": () =>
      copies.flatMap((suffix) => small.map((engine) => observeRecording(engine, "healthy", suffix))),
    "one HDFS": () => [observeRecording(hdfs, buildLargeHdfs(hostCount))],
  };
  const rows: string[][] = [];
  for (const [name, observe] of Object.entries(fleets)) {
    const startedMs = performance.now();
    const { waves, leftOut } = (await planRecordedPatch(observe())).plan;
    const counts = [waves.flatMap(({ hosts }) => hosts).length, leftOut.length, waves.length];
    rows.push([name, ...counts.map(String), `${((performance.now() - startedMs) / 1_000).toFixed(1)} s`]);
  }
  printTable(["Patch plan", "Hosts", "Left out", "Waves", "Elapsed"], rows);
}
