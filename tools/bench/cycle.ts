import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { RequestOutput, RequestName, RequestInput } from "../../contract/ipc/channels";
import { createCore } from "../../main/app/core/core";
import { unavailableKeyStorage } from "../../main/base/store/secrets";
import {
  startEmbeddedCluster,
  describeMissingPrerequisite,
  type EmbeddedCluster,
} from "../lab/embedded/embedded-cluster";
import { measure, computeMedian, getRssMiB } from "./measure";
import "../setup/all-engines";

/**
 * Polls a real three-member PostgreSQL cluster `cycles` times through the full core. Reports the client's cost per
 * cycle and the number of processes started on the nodes.
 */
export async function benchCycle(cycles: number): Promise<void> {
  const missing = describeMissingPrerequisite();
  if (missing !== null) return console.log(`The PostgreSQL polling benchmark is skipped: ${missing}`);
  const lab = await startEmbeddedCluster();
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-bench-"));
  const resolveNull = (): Promise<null> => Promise.resolve(null);
  const core = createCore({
    userDataDirectory: directory,
    version: "bench",
    electron: "none",
    shell: {
      keyStorage: unavailableKeyStorage,
      chooseSavePath: resolveNull,
      chooseOpenPath: resolveNull,
      printPdf: null,
    },
    sshConfigPath: lab.sshConfigPath,
    interactive: false,
    watch: false,
    mayRecover: false,
  });
  const sendRequest = async <N extends RequestName>(name: N, argument: RequestInput<N>): Promise<RequestOutput<N>> => {
    const reply = await core.handle(name, argument);
    if (!reply.ok) throw new Error(`${name}: ${JSON.stringify(reply.sentence)}`);
    return reply.value;
  };
  try {
    const found = await sendRequest("discovery:start", { discoveryId: "bench", login: { host: "keel-1" } });
    const [cluster] = found.clusters;
    if (cluster === undefined) throw new Error(`nothing was found: ${JSON.stringify(found.problems)}`);
    const { clusterId } = await sendRequest("discovery:keep", { name: "bench", cluster });
    const cycle = (): Promise<void> => sendRequest("cluster:refresh", { clusterId });
    // Warm up: the first cycles connect, log in, run the once-a-minute probes and execute unoptimized code.
    for (let warm = 0; warm < 8; warm += 1) await cycle();
    const before = readLastPids(lab);
    const startedAt = performance.now();
    const measured = await measure("PostgreSQL cycle", cycles, cycle);
    const tookMs = performance.now() - startedAt;
    const after = readLastPids(lab);
    await pause(tookMs);
    const idle = readLastPids(lab);
    // Sanity check for the counter: each login makes PostgreSQL start one process, which must be counted.
    for (const { name } of lab.nodes) await lab.psql(name, "SELECT 1");
    const logins = readLastPids(lab);
    if (idle !== null && logins !== null && countStartedProcesses(idle, logins) < lab.nodes.length)
      throw new Error("the count of started processes does not see a login");
    console.log(`\nThree PostgreSQL ${lab.major} servers, ${cycles} cycles through the whole core, medians:`);
    console.log(
      `  ${computeMedian(measured.wallMs).toFixed(1)} ms a cycle, client CPU ${computeMedian(measured.cpuMs ?? []).toFixed(1)} ms`,
    );
    console.log(
      before === null || after === null || idle === null
        ? "  processes started on the nodes: not counted, the nodes share this machine's process table"
        : `  processes started on the three nodes during them: ${countStartedProcesses(before, after)}; in the same time without any reading: ${countStartedProcesses(after, idle)}`,
    );
    console.log(`  memory: ${getRssMiB().toFixed(0)} MiB resident`);
  } finally {
    await core.close();
    await lab.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

type LastPids = readonly number[];

/**
 * Returns the last PID allocated on each node, or null if the nodes have no PID namespaces. PIDs in a namespace are
 * sequential, so the difference between two values is the number of processes started. The value itself is the PID of
 * the process that reads it.
 */
function readLastPids(lab: EmbeddedCluster): LastPids | null {
  if (lab.seclusion !== "namespaces") return null;
  return lab.nodes.map(({ name }) => {
    const inside = findNodeSshdPid(join(lab.directory, name, "ssh", "sshd_config"));
    const read = ["-t", inside, "-p", "cat", "/proc/sys/kernel/ns_last_pid"];
    return Number(execFileSync("nsenter", read, { encoding: "utf8" }));
  });
}

function countStartedProcesses(before: LastPids, after: LastPids): number {
  return after.reduce((sum, mark, at) => sum + mark - (before[at] ?? 0) - 1, 0);
}

/**
 * Returns the PID of the node's SSH server: the process that was started with this config file and has a second PID
 * inside the node's namespace.
 */
function findNodeSshdPid(configPath: string): string {
  const found = readdirSync("/proc").find((pid) => {
    if (!/^\d+$/.test(pid)) return false;
    try {
      return (
        readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(configPath) &&
        /^NSpid:\t\d+\t\d+$/m.test(readFileSync(`/proc/${pid}/status`, "utf8"))
      );
    } catch {
      // The process has already exited.
      return false;
    }
  });
  if (found === undefined) throw new Error(`no SSH server runs on ${configPath}`);
  return found;
}
