import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { ClusterSummary } from "../../contract/model/assessment";
import { type AttachedCore, createAttachedCore, unwrapReply } from "../../main/app/core/attached-core";
import { parseServerAddress } from "../../main/app/attach/open-stream";
import type { CoreDeps } from "../../main/base/ipc/port";
import { createSummaryCache } from "../../main/fleet/inventory/summary";
import { postgresql } from "../../main/engines/postgresql/replication/index";
import { unavailableKeyStorage } from "../../main/base/store/secrets";
import { listDescendantPids } from "../lab/sshd";
import { assessCase } from "../record/evaluate-case";
import { computeMedian } from "./measure";
import { readProcessUsage } from "./real-app";
import { getHostAddress, startFleetSshd, writeFleetSshConfig } from "./watched-fleet";

const clusterCount = 334;
const clientCount = 10;
const roundTripMs = 100;
const sampleMs = 30_000;
/** Compiling and collecting garbage after the start and the logins would be counted otherwise. */
const settleMs = 15_000;

/**
 * Attaches clients over real OpenSSH, with a delay, to the real socket server. The fleet behind it is a recorded cluster
 * of three hosts, repeated, so the figures hold what attaching adds and not the polls or the window's drawing.
 */
export async function benchAttach(): Promise<void> {
  if (process.getuid?.() !== 0) throw new Error("--attach needs root, for a network of its own");
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-attach-"));
  const sshd = await startFleetSshd(directory);
  const server = fork(fileURLToPath(new URL("attach-server.ts", import.meta.url)));
  const relay = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: "127.0.0.1", port: sshd.port, noDelay: true });
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      from.on("data", (chunk) => setTimeout(() => to.write(chunk), roundTripMs / 2));
      from.on("error", () => to.destroy()).on("close", () => to.destroy());
    }
  });
  const clients: AttachedCore[] = [];
  try {
    await once(server, "message");
    await once(relay.listen(0, getHostAddress(0)), "listening");
    server.send({ directory, rows: buildRows() });
    await once(server, "message");
    const deps: CoreDeps = {
      ...{
        userDataDirectory: join(directory, "laptop"),
        version: "0",
        electron: "none",
        interactive: false,
        mayRecover: false,
        watch: false,
      },
      sshConfigPath: writeFleetSshConfig(directory, { ...sshd, port: (relay.address() as AddressInfo).port }, 1),
      shell: {
        keyStorage: unavailableKeyStorage,
        chooseOpenPath: () => Promise.resolve(null),
        chooseSavePath: () => Promise.resolve(null),
        printPdf: null,
      },
    };
    const measureCpuPercent = async (): Promise<number> => {
      const pids = [server.pid ?? 0, ...listDescendantPids(sshd.pid)];
      const readCpuMs = (): number => pids.reduce((sum, pid) => sum + readProcessUsage(pid).cpuMs, 0);
      const beforeMs = readCpuMs();
      await pause(sampleMs);
      return (100 * (readCpuMs() - beforeMs)) / sampleMs;
    };
    const timesMs: number[] = [];
    let rowCount = 0;
    while (clients.length < clientCount) {
      const startedAtMs = performance.now();
      const client = createAttachedCore(deps, parseServerAddress(`watched-1${directory}`));
      clients.push(client);
      await client.connect();
      // The window asks in this order before it shows the fleet.
      await client.handle("damage:read", undefined);
      unwrapReply(await client.handle("fleet:read", undefined));
      // The relay does not delay TCP's own handshake.
      timesMs.push(performance.now() - startedAtMs + roundTripMs);
      client.onEvent(() => (rowCount += 1));
    }
    await pause(settleMs);
    rowCount = 0;
    const attachedPercent = await measureCpuPercent();
    await Promise.all(clients.splice(0).map((client) => client.close()));
    await pause(10 * roundTripMs);
    const addedPercent = attachedPercent - (await measureCpuPercent());
    console.log(`\nAttaching to ${clusterCount * 3} hosts with a round trip of ${roundTripMs} ms:`);
    console.log(
      `  the first screen's data after ${Math.round(computeMedian(timesMs))} ms (${Math.round(Math.max(...timesMs))} at most)`,
    );
    console.log(
      `  ${clientCount} clients add ${addedPercent.toFixed(1)} % of a processor, sshd included, for ${Math.round(rowCount / (sampleMs / 1_000))} rows a second`,
    );
  } finally {
    await Promise.all(clients.map((client) => client.close()));
    relay.close();
    server.kill();
    await sshd.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

function buildRows(): readonly ClusterSummary[] {
  const assessment = postgresql.open((engine) => assessCase(engine, "healthy"));
  const nodes = assessment.nodes.map(({ node }) => ({ node, login: { host: node } }));
  const members = assessment.members.map(({ member, node }) => ({ member, node, settings: {} }));
  const row = createSummaryCache()(
    { clusterId: "", name: "", engine: "postgresql", addedAt: 0, nodes, members },
    assessment,
    null,
    null,
  );
  return Array.from({ length: clusterCount }, (_, at) => ({ ...row, clusterId: String(at), name: `db-${at}` }));
}
