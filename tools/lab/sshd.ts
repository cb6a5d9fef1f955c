import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { chmodSync, chownSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { findUnpacked, useUnpackedTools } from "../setup/unpacked-tools.mjs";

export interface SshdOptions {
  /** The directory for this server's keys, configuration and log. Created if missing. */
  readonly directory: string;
  readonly address: string;
  readonly port: number;
  /** The public key lines that are authorized to log in. */
  readonly authorizedKeys: readonly string[];
  /** Extra sshd_config lines. They are written before the defaults, so they take precedence. */
  readonly config?: readonly string[];
  /** Runs the server as this account instead of the current user. Only this account can then log in. */
  readonly account?: { readonly uid: number; readonly gid: number };
  /** A command prefix, used to enter a node's namespaces. The prefix is responsible for switching to the account. */
  readonly prefix?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly hostKeyTypes?: readonly ("ed25519" | "ecdsa" | "rsa")[];
  /** An alternative path to sshd, useful because PAM selects its rules by program name. */
  readonly program?: string;
}

export interface SshdProcess {
  readonly pid: number;
  readonly address: string;
  readonly port: number;
  readonly directory: string;
  /** Public host key lines, `<type> <base64>`, without comment. */
  readonly hostKeys: readonly string[];
  /** Returns the last 64 KiB of the server's log. */
  log(): string;
  /** Stops the server and all its sessions. */
  stop(): Promise<void>;
}

// ssh-keygen and ps may also come from the locally unpacked Debian packages.
useUnpackedTools();

const sshdPath =
  ["/usr/sbin/sshd", "/usr/local/sbin/sshd", "/usr/bin/sshd"].find(existsSync) ?? findUnpacked("/usr/sbin/sshd");

/** Returns the path of the system's OpenSSH server, or null if it is not installed. */
export function getSshdPath(): string | null {
  return sshdPath;
}

/** Starts a real OpenSSH server on loopback and waits until it accepts connections. */
export async function startSshd(options: SshdOptions): Promise<SshdProcess> {
  if (sshdPath === null) throw new Error("this machine has no OpenSSH sshd");
  mkdirSync(options.directory, { recursive: true, mode: 0o700 });
  // As root, sshd refuses to start without its privilege separation directory, which the systemd unit normally creates.
  if (process.getuid?.() === 0) mkdirSync("/run/sshd", { recursive: true, mode: 0o755 });
  const hostKeys = (options.hostKeyTypes ?? ["ed25519"]).map((type) => makeHostKey(options.directory, type));
  const configPath = writeConfig(
    options,
    hostKeys.map((key) => key.path),
  );
  if (options.account !== undefined)
    chownAll(options.account, [options.directory, ...hostKeys.map((key) => key.path), configPath]);

  const prefix = options.prefix ?? [];
  const [program, ...args] = [...prefix, options.program ?? sshdPath, "-D", "-e", "-f", configPath];
  const child = spawn(program, args, {
    stdio: ["ignore", "ignore", "pipe"],
    // Detach from the terminal's process group, so that Ctrl-C reaches only the parent process.
    detached: prefix.length > 0,
    ...(options.environment && { env: options.environment }),
    ...(options.account && prefix.length === 0 && { uid: options.account.uid, gid: options.account.gid }),
  });
  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => (log = (log + text).slice(-65_536)));
  await waitUntilListening(child, options.address, options.port, () => log);
  return {
    pid: child.pid ?? -1,
    address: options.address,
    port: options.port,
    directory: options.directory,
    hostKeys: hostKeys.map((key) => key.line),
    log: () => log,
    stop: () => stop(child),
  };
}

function makeHostKey(directory: string, type: "ed25519" | "ecdsa" | "rsa"): { path: string; line: string } {
  const path = join(directory, `host_${type}`);
  if (!existsSync(path)) execFileSync("ssh-keygen", ["-q", "-t", type, "-N", "", "-C", "", "-f", path]);
  const line = execFileSync("ssh-keygen", ["-y", "-f", path], { encoding: "utf8" })
    .trim()
    .split(" ")
    .slice(0, 2)
    .join(" ");
  return { path, line };
}

function writeConfig(options: SshdOptions, hostKeyPaths: readonly string[]): string {
  const keysPath = join(options.directory, "authorized_keys");
  writeFileSync(keysPath, options.authorizedKeys.map((line) => `${line}\n`).join(""));
  chmodSync(keysPath, 0o644);
  const lines = [
    ...(options.config ?? []),
    `ListenAddress ${options.address}`,
    `Port ${options.port}`,
    ...hostKeyPaths.map((path) => `HostKey ${path}`),
    `AuthorizedKeysFile ${keysPath}`,
    ...listUnpackedHelpers(),
    "PidFile none",
    "UsePAM no",
    "StrictModes no",
    "PermitRootLogin prohibit-password",
    "PasswordAuthentication no",
    "KbdInteractiveAuthentication no",
    "AllowTcpForwarding yes",
    "AllowStreamLocalForwarding yes",
    "LogLevel VERBOSE",
  ];
  const path = join(options.directory, "sshd_config");
  writeFileSync(path, `${lines.join("\n")}\n`);
  return path;
}

/** Since OpenSSH 9.8 sshd starts helper programs, and an unpacked sshd would look for them under /usr. */
function listUnpackedHelpers(): readonly string[] {
  if (sshdPath !== findUnpacked("/usr/sbin/sshd")) return [];
  return Object.entries({ SshdSessionPath: "sshd-session", SshdAuthPath: "sshd-auth" }).flatMap(([option, name]) => {
    const path = findUnpacked(`/usr/lib/openssh/${name}`);
    return path === null ? [] : [`${option} "${path}"`];
  });
}

function chownAll(account: { uid: number; gid: number }, paths: readonly string[]): void {
  for (const path of paths) chownSync(path, account.uid, account.gid);
}

async function waitUntilListening(
  child: ChildProcess,
  address: string,
  port: number,
  log: () => string,
): Promise<void> {
  for (let attempt = 0; attempt < 200; attempt += 1) {
    if (child.exitCode !== null) throw new Error(`sshd exited with ${child.exitCode}:\n${log()}`);
    if (await canConnect(address, port)) return;
    await pause(25);
  }
  child.kill("SIGKILL");
  throw new Error(`sshd did not answer on ${address}:${port}:\n${log()}`);
}

function canConnect(address: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host: address, port }, () => {
      socket.destroy();
      resolve(true);
    });
    socket.once("error", () => resolve(false));
  });
}

async function stop(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const ended = new Promise<void>((resolve) => child.once("exit", () => resolve()));
  // Collect the session processes first, because they are children of the listener and would outlive it.
  const sessions = listDescendantPids(child.pid ?? -1);
  child.kill("SIGTERM");
  await ended;
  for (const pid of sessions) killIfRunning(pid);
}

/**
 * Returns the PIDs of all descendants of a process, read from /proc. Returns an empty list on systems without /proc.
 */
export function listDescendantPids(pid: number): number[] {
  const children = readChildPids(pid).split(" ").filter(Boolean).map(Number);
  return children.flatMap((child) => [child, ...listDescendantPids(child)]);
}

function readChildPids(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8");
  } catch (error) {
    // The process may exit at any time, even between opening and reading the file.
    const code = (error as NodeJS.ErrnoException).code;
    if (code === "ENOENT" || code === "ESRCH") return "";
    throw error;
  }
}

export function killIfRunning(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}
