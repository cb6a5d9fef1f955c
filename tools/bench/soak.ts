import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { writeHeapSnapshot } from "node:v8";
import { systemClock } from "../../main/base/clock";
import type { SshConnectionPool } from "../../main/remote/ssh/access";
import { hostKeyCheck } from "../../main/remote/ssh/host-keys/host-keys";
import { createSshConnectionPool } from "../../main/remote/ssh/pool";
import { resolveLogin } from "../../main/remote/ssh/config/resolve-login";
import { readSshConfig } from "../../main/remote/ssh/config/ssh-config";
import { createSystemSsh } from "../../main/remote/ssh/system/system-ssh";
import { findFreePort } from "../lab/free-port";
import { startSshd } from "../lab/sshd";
import { measureHeapMiB, measure, computeMedian, getRssMiB, type Measurement } from "./measure";

const limits = { deadlineMs: 60_000, maxBytes: 1 << 16 };
/** The maximum heap growth allowed in a long session. Closing a host must not leak memory. */
const maxGrowthMiB = 5;
const transports = ["built-in", "system"] as const;
type Transport = (typeof transports)[number];

/**
 * Connects to a real sshd, runs a command and disconnects, `cycles` times with one `SshConnectionPool` instance. Measures
 * connection time and leaks. With EVENKEEL_HEAP_SNAPSHOTS=DIRECTORY, writes a heap snapshot there after the warm-up and
 * at the end.
 */
export async function benchSoak(cycles: number): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-soak-"));
  const keyPath = join(directory, "key");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyPath]);
  const sshd = await startSshd({
    directory: join(directory, "sshd"),
    address: "127.0.0.1",
    port: await findFreePort(["127.0.0.1"]),
    authorizedKeys: [readFileSync(`${keyPath}.pub`, "utf8").trim()],
    // Override HOME so that the user's shell startup files are not run.
    config: ["LogLevel ERROR", `SetEnv HOME=${directory}`],
  });
  const knownHosts = join(directory, "known_hosts");
  writeFileSync(knownHosts, sshd.hostKeys.map((key) => `* ${key}\n`).join(""));
  const configPath = join(directory, "ssh_config");
  writeFileSync(
    configPath,
    `Host *\n  HostName 127.0.0.1\n  Port ${sshd.port}\n  User ${userInfo().username}\n  IdentityFile ${keyPath}\n  IdentitiesOnly yes\n  UserKnownHostsFile ${knownHosts}\n`,
  );
  const access = openAccess(configPath, directory);
  try {
    console.log(`\nConnecting to one host, including the login and one shell read, medians of ${connectionCount}:`);
    for (const transport of transports) print(await benchConnect(access, transport));
    await runSoakTest(access, cycles);
  } finally {
    await access.close();
    await sshd.stop();
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  }
}

function openAccess(configPath: string, directory: string): SshConnectionPool {
  const localHost = { homeDirectory: directory, user: userInfo().username, environment: {} };
  return createSshConnectionPool({
    clock: systemClock,
    random: Math.random,
    newNonce: randomUUID,
    prompter: { ask: () => Promise.resolve({ kind: "refuse" }) },
    hostKeys: hostKeyCheck,
    resolve: async (login) => resolveLogin(await readSshConfig(configPath, localHost), login),
    systemSsh: createSystemSsh({
      configFiles: [configPath],
      runtimeDirectory: directory,
      environment: process.env,
      platform: process.platform,
    }),
  });
}

const connectionCount = 40;

async function benchConnect(access: SshConnectionPool, transport: Transport): Promise<Measurement> {
  let last = 0;
  const connect = async (): Promise<void> => {
    last += 1;
    const name = `${transport}-${last}`;
    access.know(name, { host: name, transport });
    await access.node(name).ready();
  };
  for (let warm = 0; warm < 3; warm += 1) await connect();
  const measured = await measure(transport, connectionCount, connect, transport === "built-in");
  for (let one = 1; one <= last; one += 1) await access.forget(`${transport}-${one}`);
  return measured;
}

function print({ name, wallMs, cpuMs }: Measurement): void {
  const cpu = cpuMs === null ? "" : `, client CPU ${computeMedian(cpuMs).toFixed(1)} ms`;
  console.log(`  ${name}: ${computeMedian(wallMs).toFixed(0)} ms a host${cpu}`);
}

interface ResourceUsage {
  readonly heapMiB: number;
  readonly rssMiB: number;
  /** The number of timers, sockets and other handles that keep the event loop alive. */
  readonly resources: number;
}

async function runSoakTest(access: SshConnectionPool, cycles: number): Promise<void> {
  const cycle = async (at: number): Promise<void> => {
    const name = `soak-${at}`;
    access.know(name, { host: name });
    const { stdout, ending } = await access.node(name).run({ argv: ["echo", name] }, limits);
    if (stdout !== `${name}\n`) throw new Error(`cycle ${at}: ${stdout} ${JSON.stringify(ending)}`);
    await access.forget(name);
  };
  const warmUp = Math.min(500, Math.ceil(cycles / 4));
  for (let at = 0; at < warmUp; at += 1) await cycle(at);
  const before = await measureUsage("before");
  const startedAt = performance.now();
  for (let at = 1; at <= cycles; at += 1) {
    await cycle(warmUp + at);
    if (at % Math.ceil(cycles / 10) === 0) console.log(`  ${at} cycles: ${formatUsage(await measureUsage())}`);
  }
  const tookMs = performance.now() - startedAt;
  const after = await measureUsage("after");
  console.log(`${cycles} cycles of connecting, running a command and closing, after ${warmUp} warm-up cycles:`);
  console.log(
    `  ${(tookMs / cycles).toFixed(0)} ms each; before: ${formatUsage(before)}; after: ${formatUsage(after)}`,
  );
  const grownMiB = after.heapMiB - before.heapMiB;
  console.log(`  heap growth ${grownMiB.toFixed(2)} MiB, resident ${(after.rssMiB - before.rssMiB).toFixed(2)} MiB`);
  if (grownMiB > maxGrowthMiB || after.resources > before.resources)
    throw new Error(`resources leaked in ${cycles} cycles: ${formatUsage(before)} became ${formatUsage(after)}`);
}

function formatUsage({ heapMiB, rssMiB: resident, resources }: ResourceUsage): string {
  return `heap ${heapMiB.toFixed(2)} MiB, resident ${resident.toFixed(1)} MiB, ${resources} resources`;
}

async function measureUsage(snapshot?: "before" | "after"): Promise<ResourceUsage> {
  // Recently closed connections hold resources until their grace periods expire.
  await pause(1_500);
  const heap = await measureHeapMiB();
  const directory = process.env["EVENKEEL_HEAP_SNAPSHOTS"];
  if (snapshot !== undefined && directory !== undefined) writeHeapSnapshot(join(directory, `${snapshot}.heapsnapshot`));
  return {
    heapMiB: heap,
    rssMiB: getRssMiB(),
    resources: process.getActiveResourcesInfo().length,
  };
}
