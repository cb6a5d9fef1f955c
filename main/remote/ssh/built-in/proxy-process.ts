import { execFile, spawn, type ChildProcess } from "node:child_process";
import { win32 } from "node:path";
import { Duplex } from "node:stream";
import { escapeInvisibleChars } from "../../../../contract/logic/escape-invisible";
import { chooseProxyLaunch, expandProxyCommand } from "../config/proxy-command";
import type { ProxyCommand, ResolvedLogin } from "../config/resolved-login";
import { SshError } from "../ssh-error";
import { signalGroup } from "../system/system-ssh-process";
import type { ConnectionLossNotifier } from "../transport";

/** A running ProxyCommand. */
export interface ProxyProcess {
  readonly stream: Duplex;
  /** If no SSH server has answered, replaces a timeout with what the command printed, such as a request to log in. */
  explain(error: SshError): SshError;
}

const maxOutputLength = 1_000;
/** The time for the last output to arrive after the command has exited, or for its exit after its output has ended. */
const outputGraceMs = 250;
const killGraceMs = 2_000;
const running = new Set<ChildProcess>();

/**
 * Starts the ProxyCommand of a route's first hop. Its end is reported to `loss`, and a loss ends it with its children.
 * Throws SshError if the command is invalid.
 */
export function startProxyCommand(proxy: ProxyCommand, hop: ResolvedLogin, loss: ConnectionLossNotifier): ProxyProcess {
  const { file, args, argv0 } = chooseProxyLaunch(expandProxyCommand(proxy, hop), process.platform, process.env);
  const isWindows = process.platform === "win32";
  // A process group of its own lets the command be ended with its children, and keeps it from the terminal.
  const child = spawn(file, args, { argv0, detached: !isWindows, windowsVerbatimArguments: true, windowsHide: true });
  const seen = { stderr: "", beforeGreeting: "", isGreeted: false };
  // The end of the output is not passed on, because ssh2 would report it before the command's reason is known.
  const stream = new Duplex({
    read: () => child.stdout.resume(),
    write: (chunk: Buffer, _encoding, done) => void child.stdin.write(chunk, () => done()),
    writev: (chunks, done) =>
      void child.stdin.write(Buffer.concat(chunks.map(({ chunk }) => chunk as Buffer)), () => done()),
  });

  function noteOutput(chunk: Buffer): void {
    const text = seen.beforeGreeting + chunk.toString();
    seen.isGreeted = /^SSH-/m.test(text);
    seen.beforeGreeting = seen.isGreeted ? "" : text.slice(-maxOutputLength);
  }

  function getPrinted(): string {
    const lines = `${seen.beforeGreeting}\n${seen.stderr}`.split(/[\r\n]+/).filter((line) => line.trim() !== "");
    return escapeInvisibleChars(lines.join(" ").trim());
  }

  function reportEnd(): void {
    const problem = getPrinted();
    if (seen.isGreeted)
      return loss.lose(new SshError("link-lost", hop.host, { problem: problem || "ssh/connection-closed" }));
    // sshd closes a connection over its limit with at most one line, and the command then ends without an error.
    if (child.exitCode === 0 && /^(?:|Exceeded MaxStartups|Not allowed at this time)$/.test(problem))
      return loss.lose(new SshError("dropped", hop.host, { address: hop.hostName }));
    loss.lose(new SshError("proxy-failed", hop.host, { where: proxy.where, problem: problem || "ssh/proxy.wordless" }));
  }

  const reportEndSoon = (): void => void setTimeout(() => setImmediate(reportEnd), outputGraceMs).unref();
  child.stdout.on("end", reportEndSoon).on("data", (chunk: Buffer) => {
    if (!seen.isGreeted) noteOutput(chunk);
    if (!stream.push(chunk)) child.stdout.pause();
  });
  child.stderr
    .setEncoding("utf8")
    .on("data", (text: string) => (seen.stderr = (seen.stderr + text).slice(-maxOutputLength)));
  // A write fails only if the command has ended, which is reported with its reason.
  child.stdin.on("error", () => undefined);
  child.on("error", (error) => {
    seen.stderr += error.message;
    reportEnd();
  });
  child.on("exit", reportEndSoon).on("close", reportEnd);
  if (!isWindows) trackProcessGroup(child);
  loss.listen(() => (isWindows ? endWindowsProcess(child) : endProcessGroup(child)));

  return {
    stream,
    explain: (error) =>
      error.kind === "silent" && !seen.isGreeted && getPrinted() !== ""
        ? new SshError("proxy-failed", hop.host, { where: proxy.where, problem: getPrinted() }, error)
        : error,
  };
}

function isRunning(child: ChildProcess): boolean {
  return child.pid !== undefined && child.exitCode === null && child.signalCode === null;
}

function killGroup(child: ChildProcess, signal: "SIGTERM" | "SIGKILL"): void {
  if (child.pid !== undefined) signalGroup(child.pid, signal);
}

/** Kills what is left of the group when the command or Evenkeel exits. On Windows, Node's job object does the latter. */
function trackProcessGroup(child: ChildProcess): void {
  if (child.pid === undefined) return;
  if (running.size === 0) process.once("exit", killAllGroups);
  running.add(child);
  child.once("exit", () => {
    killGroup(child, "SIGKILL");
    running.delete(child);
    if (running.size === 0) process.off("exit", killAllGroups);
  });
}

function killAllGroups(): void {
  for (const child of running) killGroup(child, "SIGKILL");
}

/** A process that has left the group may still hold the pipes, which must not keep Evenkeel running. */
function closePipes(child: ChildProcess): void {
  for (const pipe of child.stdio) pipe?.destroy();
}

function endProcessGroup(child: ChildProcess): void {
  closePipes(child);
  if (!isRunning(child)) return;
  const timer = setTimeout(() => killGroup(child, "SIGKILL"), killGraceMs);
  child.once("exit", () => clearTimeout(timer));
  killGroup(child, "SIGTERM");
}

/** taskkill finds the children through their parent, so the pipes stay open until it has run. */
function endWindowsProcess(child: ChildProcess): void {
  if (!isRunning(child)) return closePipes(child);
  const taskkill = win32.join(process.env.SystemRoot ?? "C:\\Windows", "System32", "taskkill.exe");
  execFile(taskkill, ["/PID", String(child.pid), "/T", "/F"], { windowsHide: true }, () => {
    child.kill();
    closePipes(child);
  });
}
