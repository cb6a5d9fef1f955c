import { createHash } from "node:crypto";
import type { Command, DetachedCommandState, LeaseRequest, CommandLimits, CommandOutput } from "../access";
import { detachedCommandRunnerScript } from "./durable-script";
import { wrapScriptInMarkers } from "./launch";
import { createLeaseRefusalError } from "./lease";
import { parseExitStatus } from "./one-command";
import { quoteShellArgs } from "../quote";
import { SshError } from "../ssh-error";
import { buildSudoListArgs, createSudoError } from "./sudo";

/** The SHA-256 of the script that runs recovery commands on hosts. The same hash is published in the documentation. */
export const detachedRunnerScriptSha256 = createHash("sha256").update(detachedCommandRunnerScript).digest("hex");

/**
 * Returns the directory in which a node stores its command records. It survives a reboot and is writable only by the
 * login account.
 */
export function getCommandRecordDirectory(isRoot: boolean): string {
  // The node's shell expands $HOME. /tmp is not used, because it is world-writable and cleared at boot.
  return isRoot ? "/var/lib/evenkeel" : '"$HOME/.local/state/evenkeel"';
}

export interface DetachedCommandRequest {
  readonly id: string;
  readonly command: Command;
  /** The command line that the node's shell evaluates, exactly as shown to the user. */
  readonly line: string;
  readonly limits: CommandLimits;
  readonly nonce: string;
  /** True if the command runs through sudo, which may prompt for a password. */
  readonly viaSudo: boolean;
  readonly base: string;
  readonly lease?: Pick<LeaseRequest, "id" | "livesMs">;
}

/**
 * Builds the script that starts a durable command, which runs at most once and survives a lost connection. The script
 * is a single `{ ... }` group, so the shell runs nothing if only part of it arrives.
 */
export function buildDetachedCommandStartScript(request: DetachedCommandRequest): string {
  const values = [
    ["ek_script", detachedCommandRunnerScript],
    ["ek_effect", formatEffect(request)],
    ["ek_listing", request.viaSudo ? buildSudoListArgs(request.command) : ""],
    ["ek_spec", formatCommandSpec(request)],
    ["ek_stdin", request.command.stdin ?? ""],
  ] as const;
  const set = values.map(([name, value]) => `${name}=${quoteShellArgs([value])}\n`).join("");
  const args = [
    request.id,
    String(Math.ceil(request.limits.deadlineMs / 1000)),
    String(request.limits.maxBytes),
    request.nonce,
  ];
  if (request.lease !== undefined) args.push(request.lease.id, String(Math.ceil(request.lease.livesMs / 1000)));
  return wrapScriptInMarkers(
    `{\n${set}eval "$ek_script"\nek_claim ${request.base} ${quoteShellArgs(args)}\n}\n`,
    request.nonce,
  );
}

/**
 * Under the runner's umask 077, a server could not read a file that the user's command creates. The umask is set before sudo,
 * so that a sudoers line can still name the command.
 */
function formatEffect({ command, line }: DetachedCommandRequest): string {
  return command.isUserWritten === true ? `umask 022; ${line}` : line;
}

/**
 * Builds the script that queries, withdraws or stops a previously sent command. Withdrawing prevents a command from
 * starting if it has not started yet.
 */
export function buildDetachedCommandControlScript(
  operation: "report" | "withdraw" | "cancel",
  id: string,
  base: string,
  nonce: string,
): string {
  checkId(id);
  return wrapScriptInMarkers(
    `{\nek_script=${quoteShellArgs([detachedCommandRunnerScript])}\neval "$ek_script"\nek_${operation} ${base} ${quoteShellArgs([id])}\n}\n`,
    nonce,
  );
}

/**
 * The size of the test file that checks for free disk space on a host. It covers several command records, each of which
 * needs less than 64 KiB.
 */
const spaceCheckKib = 256;

/** Builds a script that writes and deletes a test file, to detect a full disk before anything is changed. */
export function buildSpaceCheckScript(base: string, nonce: string): string {
  // The file name is fixed, so that the next check removes any file left behind by a lost connection.
  const script = `umask 077; mkdir -p ${base} && dd if=/dev/zero of=${base}/room bs=1024 count=${spaceCheckKib}
code=$?; rm -f ${base}/room; exit "$code"`;
  return wrapScriptInMarkers(`( ${script} ) 2>&1\n`, nonce);
}

export function assertSpaceAvailable(node: string, { ending, stdout, tookMs }: CommandOutput): void {
  if (ending.kind !== "exited") throw new SshError("deadline", node, { deadlineMs: Math.round(tookMs) });
  if (ending.code === 0) return;
  if (/no space left|quota/i.test(stdout)) throw new SshError("no-room", node, {});
  throw new SshError("state-unwritable", node, { problem: stdout.trim().split("\n")[0] ?? "" });
}

/**
 * Formats the `spec` file, which records a command's ID, hashes and timeout for an administrator who inspects the node.
 */
function formatCommandSpec(request: DetachedCommandRequest): string {
  const { id, limits } = request;
  checkId(id);
  const sha256 = createHash("sha256").update(formatEffect(request)).digest("hex");
  return `id ${id}\neffect sha256 ${sha256}\nscript sha256 ${detachedRunnerScriptSha256}\ndeadline ${limits.deadlineMs} ms`;
}

function checkId(id: string): void {
  if (!/^[A-Za-z0-9][A-Za-z0-9.-]{0,99}$/.test(id)) throw new RangeError(`not an id: ${id}`);
}

/**
 * Parses the command state printed by the script that runs recovery commands on a host. Each of these lines is a
 * possible state, and `done` is followed by the output:
 * ```
 * none
 * claimed
 * refused busy 5c0e…-1
 * alive kept
 * dead rebooted
 * done 0 - 0
 * <the command's output>
 * ```
 */
export function parseDetachedCommandState(
  node: string,
  output: CommandOutput,
  account: string,
  command: Command | null,
): DetachedCommandState {
  if (output.ending.kind !== "exited") return { kind: "unseen" };
  const at = output.stdout.indexOf("\n");
  const first = at < 0 ? output.stdout : output.stdout.slice(0, at);
  const rest = at < 0 ? "" : output.stdout.slice(at + 1);
  const [word = "", ...fields] = first.trim().split(" ");
  switch (word) {
    case "none":
    case "claimed":
      return { kind: word };
    case "alive":
      return { kind: "alive", hasKeeper: fields[0] === "kept" };
    case "dead":
      return { kind: "dead", isRebooted: fields[0] === "rebooted", output: rest };
    case "refused":
      return { kind: "refused", error: parseRefusal(node, fields, output.stderr, account, command) };
    case "done":
      return parseDoneState(fields, rest);
    default:
      return { kind: "unseen" };
  }
}

function parseDoneState(
  [code = "", how, dropped = "held", since]: readonly string[],
  output: string,
): DetachedCommandState {
  const ending = /^\d+$/.test(code) ? parseExitStatus(Number(code)) : null;
  if (ending === null || !(ending.kind === "exited" || ending.kind === "killed" || ending.kind === "start-failed"))
    return { kind: "unseen" };
  return {
    kind: "done",
    ending,
    by: how === "late" ? "deadline" : how === "cancelled" ? "cancel" : "itself",
    output,
    droppedBytes: /^\d+$/.test(dropped) ? Number(dropped) : null,
    ...(since === "rebooted" && { isRebooted: true }),
  };
}

function parseRefusal(
  node: string,
  [reason = "", ...args]: readonly string[],
  stderr: string,
  account: string,
  command: Command | null,
): SshError {
  const detail = args.join(" ");
  switch (reason) {
    case "busy":
      return new SshError("node-busy", node, { holder: detail });
    case "lease":
      return createLeaseRefusalError(node, args[0]);
    case "no-room":
      return new SshError("no-room", node, {});
    case "base":
      return new SshError("state-unwritable", node, { problem: detail });
    case "missing":
      return new SshError("tool-missing", node, { tool: detail });
    case "withdrawn":
      return new SshError("withdrawn", node, {});
    case "sudo":
      return createSudoError(node, account, command ?? { argv: ["…"] }, `${detail}\n${stderr}`);
    default:
      return new SshError("state-unwritable", node, { problem: `${reason} ${detail}` });
  }
}
