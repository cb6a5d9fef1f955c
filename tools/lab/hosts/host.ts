import { execFile, spawn } from "node:child_process";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { listDescendantPids } from "../sshd";
import { debianProgramsDirectory } from "./host-system";
import { droppedCapabilities, runInLabNamespaces } from "./lab-supervisor";
import type { LabHostRecord, LabRecord } from "./labs";
import { readProcessIdentity, isProcessRunning, type ProcessIdentity } from "./process-identity";

const here = dirname(fileURLToPath(import.meta.url));
const runFile = promisify(execFile);
const path = `${debianProgramsDirectory}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin`;

export interface ScriptResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Writes the files that a host needs for its first boot: host name, SSH keys, disk list and setup script. */
export async function writeHostSeedFiles(
  lab: { readonly directory: string; readonly hosts: readonly LabHostRecord[] },
  host: LabHostRecord,
  publicKey: string,
  prepare: string,
  layers: readonly string[],
): Promise<void> {
  const seed = join(lab.directory, "hosts", host.name);
  const files = join(seed, "files");
  for (const place of ["etc/ssh", "root/.ssh", "home/admin/.ssh"]) mkdirSync(join(files, place), { recursive: true });
  const neighbours = lab.hosts.map(({ address, name }) => `${address} ${name}\n`).join("");
  const contents: Readonly<Record<string, string>> = {
    "etc/hostname": `${host.name}\n`,
    "etc/hosts": `127.0.0.1 localhost\n${neighbours}`,
    "etc/machine-id": `${computeMachineId(host.address)}\n`,
    "root/.ssh/authorized_keys": `${publicKey}\n`,
    "home/admin/.ssh/authorized_keys": `${publicKey}\n`,
  };
  for (const [name, text] of Object.entries(contents)) writeFileSync(join(files, name), text);
  const key = join(files, "etc/ssh/ssh_host_ed25519_key");
  await runFile("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", host.name, "-f", key]);
  writeFileSync(join(seed, "layers"), layers.map((path) => `${path}:`).join(""));
  writeFileSync(join(seed, "disks"), host.disks.map((disk) => `${disk}\n`).join(""));
  if (host.sharedDirectory !== undefined) writeFileSync(join(seed, "shared-directory"), host.sharedDirectory);
  writeFileSync(join(seed, "prepare.sh"), `export PATH=${path}\n${prepare}`);
}

/** Derives a 32-digit hexadecimal machine ID from the IP address, so that it is unique across hosts and labs. */
function computeMachineId(address: string): string {
  return address
    .split(".")
    .map((part) => Number(part).toString(16).padStart(8, "0"))
    .join("");
}

/** The host's public key line, `<type> <base64>`. */
export function readHostPublicKey(lab: { readonly directory: string }, host: LabHostRecord): string {
  const file = join(lab.directory, "hosts", host.name, "files/etc/ssh/ssh_host_ed25519_key.pub");
  return readFileSync(file, "utf8").split(" ").slice(0, 2).join(" ");
}

/** Boots a host and resolves when its systemd is running. */
export async function powerOnHost(lab: LabRecord, host: LabHostRecord): Promise<void> {
  const seed = join(lab.directory, "hosts", host.name);
  const log = openSync(join(seed, "console.log"), "a");
  const enter = ["--target", String(lab.inside.pid), "--mount", "--net", "--pid", "--"];
  const start = ["bash", join(here, "host-start.sh"), lab.directory, host.name, `${host.address}/24`];
  const child = spawn("nsenter", [...enter, ...start], { stdio: ["ignore", log, log], detached: true });
  closeSync(log);
  child.unref();
  for (let attempt = 0; attempt < 3000; attempt += 1) {
    if (child.exitCode !== null)
      throw new Error(`${host.name} exited immediately:\n${readFileSync(join(seed, "console.log"), "utf8")}`);
    // The process chain is nsenter, then unshare, then the host's init process, which has become systemd.
    const first = readProcessIdentity(listDescendantPids(child.pid ?? -1)[1] ?? -1);
    if (first !== null && existsSync(`/proc/${first.pid}/root/run/systemd/private`)) {
      writeFileSync(join(seed, "first-process.json"), JSON.stringify(first));
      return;
    }
    await pause(20);
  }
  throw new Error(
    `systemd on ${host.name} did not run within 60 s:\n${readFileSync(join(seed, "console.log"), "utf8")}`,
  );
}

/** Simulates a power cut by taking the host's network link down and killing all its processes. */
export async function powerOffHost(lab: LabRecord, host: LabHostRecord): Promise<void> {
  const first = findInitProcess(lab, host);
  if (first === null) return;
  await runInLabNamespaces(lab.inside, "ip", ["link", "set", `v-${host.name}`, "down"]);
  process.kill(first.pid, "SIGKILL");
  while (isProcessRunning(first)) await pause(10);
  rmSync(getInitProcessFile(lab, host), { force: true });
}

/** Returns the host's systemd process, or null if the host is off. */
export function findInitProcess(lab: LabRecord, host: LabHostRecord): ProcessIdentity | null {
  const file = getInitProcessFile(lab, host);
  if (!existsSync(file)) return null;
  const first = JSON.parse(readFileSync(file, "utf8")) as ProcessIdentity;
  return isProcessRunning(first) ? first : null;
}

function getInitProcessFile(lab: LabRecord, host: LabHostRecord): string {
  return join(lab.directory, "hosts", host.name, "first-process.json");
}

/** Runs a shell script as root on the host without SSH, so it works even if the host's network or sshd is broken. */
export async function runOnHost(lab: LabRecord, host: LabHostRecord, script: string): Promise<ScriptResult> {
  const first = findInitProcess(lab, host);
  if (first === null) throw new Error(`${host.name} is off`);
  const bounded = ["setpriv", `--bounding-set=${droppedCapabilities}`, "/bin/sh", "-c", script];
  const options = { env: { PATH: path, HOME: "/root", LANG: "C.UTF-8" }, maxBuffer: 64 << 20 };
  try {
    const ended = await runFile("nsenter", ["--target", String(first.pid), "--all", "--", ...bounded], options);
    return { code: 0, ...ended };
  } catch (error) {
    const { code, stdout, stderr } = error as { code?: unknown; stdout?: string; stderr?: string };
    if (typeof code !== "number") throw error;
    return { code, stdout: stdout ?? "", stderr: stderr ?? "" };
  }
}

/** Waits until the address and port accept TCP connections. */
export async function waitForPort(address: string, port: number, deadlineMs: number): Promise<void> {
  const end = Date.now() + deadlineMs;
  while (!(await canConnect(address, port))) {
    if (Date.now() > end) throw new Error(`nothing answered on ${address}:${port} within ${deadlineMs / 1000} s`);
    await pause(20);
  }
}

function canConnect(address: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: address, port, timeout: 1000 }, () => done(true));
    const done = (answer: boolean): void => {
      socket.destroy();
      resolve(answer);
    };
    socket.once("error", () => done(false));
    socket.once("timeout", () => done(false));
  });
}
