import { execFileSync, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { systemClock } from "../../main/base/clock";
import { linuxProbes } from "../../main/engines/linux/reading/probes";
import { createProbeRunner } from "../../main/remote/probe/run-probes";
import { createServiceClient } from "../../main/remote/probe/wire/wire";
import { trustAllCertificates, createFakePasswords } from "../../test/support/wire-helpers";
import type { SshConnectionPool } from "../../main/remote/ssh/access";
import { hostKeyCheck } from "../../main/remote/ssh/host-keys/host-keys";
import { createSshConnectionPool } from "../../main/remote/ssh/pool";
import { resolveLogin } from "../../main/remote/ssh/config/resolve-login";
import { readSshConfig } from "../../main/remote/ssh/config/ssh-config";
import { findFreePort } from "../lab/free-port";
import { startSshd } from "../lab/sshd";
import { benchBare } from "./bare";
import { measure, computeMedian, getRssMiB, type Measurement } from "./measure";

/** The command used for comparison runs: a single `cat` of the files that the host metrics probe reads. */
const comparisonCommand = [
  "cat",
  "/proc/loadavg",
  "/proc/meminfo",
  "/proc/stat",
  "/proc/uptime",
  "/proc/sys/kernel/random/boot_id",
  "/sys/devices/system/cpu/online",
] as const;
const limits = { deadlineMs: 60_000, maxBytes: 1 << 20 };

/**
 * Sweeps `hosts` loopback addresses served by one real sshd. Compares the host metrics probe with plain ssh2, with one
 * exec per host on the same connections, and with clush.
 */
export async function benchSweep(hosts: number, sweeps: number): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-bench-"));
  const root = process.getuid?.() === 0;
  const home = join(directory, "home");
  mkdirSync(home);
  const names = Array.from({ length: hosts }, (_, at) => `bench-${at + 1}`);
  const keyPath = join(directory, "key");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyPath]);
  const sshd = await startSshd({
    directory: join(directory, "sshd"),
    address: root ? "0.0.0.0" : "127.0.0.1",
    port: await findFreePort([root ? "0.0.0.0" : "127.0.0.1"]),
    authorizedKeys: [readFileSync(`${keyPath}.pub`, "utf8").trim()],
    // Override HOME so that the user's shell startup files are not run. They can make every exec many times slower,
    // while the host metrics probe would be unaffected.
    config: ["MaxStartups 1000:30:2000", "PerSourceMaxStartups none", "LogLevel ERROR", `SetEnv HOME=${home}`],
  });
  const configPath = join(directory, "ssh_config");
  const knownHosts = join(directory, "known_hosts");
  writeFileSync(knownHosts, sshd.hostKeys.map((key) => `* ${key}\n`).join(""));
  const addresses = names.map((_name, at) => (root ? `127.9.0.${at + 1}` : "127.0.0.1"));
  const entry = (name: string, at: number): string =>
    `Host ${name}\n  HostName ${addresses[at] ?? ""}\n  HostKeyAlias ${name}\n`;
  writeFileSync(
    configPath,
    `${names.map(entry).join("")}Host *\n  Port ${sshd.port}\n  User ${userInfo().username}\n  IdentityFile ${keyPath}\n  IdentitiesOnly yes\n  UserKnownHostsFile ${knownHosts}\n`,
  );
  const access = openAccess(configPath);
  try {
    const rssBefore = getRssMiB();
    const startedAt = performance.now();
    for (const name of names) access.know(name, { host: name });
    await Promise.all(names.map((name) => access.node(name).ready()));
    console.log(
      `\n${hosts} hosts connected in ${Math.round(performance.now() - startedAt)} ms; ${sweeps} sweeps each, medians:`,
    );
    const login = { port: sshd.port, username: userInfo().username, privateKey: readFileSync(keyPath) };
    const bare = (): Promise<readonly Measurement[]> => benchBare(addresses, login, getHostMetricsScript(), sweeps);
    await measureAndReport(access, names, sweeps, rssBefore, bare, configPath, directory);
  } finally {
    await access.close();
    await sshd.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

function openAccess(configPath: string): SshConnectionPool {
  const localHost = { homeDirectory: homedir(), user: userInfo().username, environment: {} };
  return createSshConnectionPool({
    clock: systemClock,
    random: Math.random,
    newNonce: randomUUID,
    prompter: { ask: () => Promise.resolve({ kind: "refuse" }) },
    hostKeys: hostKeyCheck,
    resolve: async (login) => resolveLogin(await readSshConfig(configPath, localHost), login),
  });
}

async function measureAndReport(
  access: SshConnectionPool,
  names: readonly string[],
  sweeps: number,
  rssBefore: number,
  bare: () => Promise<readonly Measurement[]>,
  configPath: string,
  directory: string,
): Promise<void> {
  const wire = createServiceClient(createFakePasswords(), trustAllCertificates);
  const take = createProbeRunner({ clock: systemClock, wire });
  const readHostMetrics = async (name: string): Promise<void> => {
    const { pulse: taken } = await take(access.node(name), "host", { pulse: linuxProbes.pulse }, new Map());
    if (taken?.reading.kind !== "value")
      throw new Error(`${name} returned no host metrics: ${JSON.stringify(taken?.reading)}`);
  };
  const exec = async (name: string): Promise<void> => {
    const { ending } = await access.node(name).run({ argv: comparisonCommand }, limits);
    if (ending.kind !== "exited" || ending.code !== 0) throw new Error(`${name}: ${JSON.stringify(ending)}`);
  };
  const sweep = (ask: (name: string) => Promise<void>): Promise<unknown> => Promise.all(names.map(ask));
  // Warm up: the first sweeps hit unoptimized code and idle shells, so they do not represent steady state.
  for (let warm = 0; warm < 100; warm += 1) await sweep(readHostMetrics);
  const ours = await measure("Evenkeel's pulse", sweeps, () => sweep(readHostMetrics));
  const rss = getRssMiB();
  const rows: Measurement[] = [ours, ...(await bare())];
  await sweep(exec);
  rows.push(await measure("one exec a host, same connections", sweeps, () => sweep(exec)));
  if (existsSync("/usr/bin/clush")) rows.push(await measureClush(names, Math.min(sweeps, 9), configPath, directory));
  else console.log("clush is not installed (Debian package clustershell), so it is not compared.");
  for (const row of rows) print(row, ours, names.length);
  console.log(
    `  memory: ${rss.toFixed(0)} MiB resident, ${((rss - rssBefore) / names.length).toFixed(2)} MiB more per host than before connecting`,
  );
}

function getHostMetricsScript(): string {
  const { ask } = linuxProbes.pulse;
  if (ask.kind !== "read") throw new Error("the host metrics probe is not a shell read");
  return ask.script;
}

function print(row: Measurement, ours: Measurement, hosts: number): void {
  const wall = computeMedian(row.wallMs);
  const cpu = row.cpuMs === null ? "" : `, client CPU ${(computeMedian(row.cpuMs) / hosts).toFixed(3)} ms a host`;
  const factor = row === ours ? "" : `, ${(wall / computeMedian(ours.wallMs)).toFixed(1)} x the host metrics probe`;
  console.log(`  ${row.name}: ${wall.toFixed(1)} ms a sweep${cpu}${factor}`);
}

/**
 * Measures clush with its SSH control masters already connected. The startup time of clush is included, because its
 * users also wait for it.
 */
async function measureClush(
  names: readonly string[],
  sweeps: number,
  configPath: string,
  directory: string,
): Promise<Measurement> {
  const options = `-F ${configPath} -o ControlMaster=auto -o ControlPersist=120 -o ControlPath=${directory}/%C`;
  // clush expands percent signs, so they must be escaped.
  const once = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const child = spawn(
        "clush",
        ["-q", "-f", "250", "-w", names.join(","), "-o", options.replace("%", "%%"), comparisonCommand.join(" ")],
        {
          stdio: ["ignore", "ignore", "inherit"],
        },
      );
      child.once("error", reject);
      child.once("exit", (code) => (code === 0 ? resolve() : reject(new Error(`clush exited with ${String(code)}`))));
    });
  await once();
  await once();
  try {
    return await measure("clush, warm ControlPersist", sweeps, once, false);
  } finally {
    for (const name of names)
      execFileSync("ssh", [...options.split(" "), "-O", "exit", name], { stdio: ["ignore", "ignore", "ignore"] });
  }
}
