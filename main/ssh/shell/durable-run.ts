import { createHash } from "node:crypto";
import type { Command, DurableState, LeaseAsk, Limits, Output } from "../access";
import { durableScript } from "./durable-script";
import { framed } from "./launch";
import { leaseRefusal } from "./lease";
import { endingOf } from "./one-command";
import { quote } from "../quote";
import { SshError } from "../ssh-error";
import { listingOf, sudoError } from "./sudo";

/** The SHA-256 of the durable command script, as published in the documentation. */
export const durableScriptSha256 = createHash("sha256").update(durableScript).digest("hex");

/**
 * Returns the directory in which a node stores its command records. It survives a reboot and is writable only by the
 * login account.
 */
export function baseOf(isRoot: boolean): string {
  // The node's shell expands $HOME. /tmp is not used, because it is world-writable and cleared at boot.
  return isRoot ? "/var/lib/evenkeel" : '"$HOME/.local/state/evenkeel"';
}

export interface DurableAsk {
  readonly id: string;
  readonly command: Command;
  /** The command line that the node's shell evaluates, exactly as shown to the user. */
  readonly line: string;
  readonly limits: Limits;
  readonly nonce: string;
  /** True if the command runs through sudo, which may prompt for a password. */
  readonly viaSudo: boolean;
  readonly base: string;
  readonly lease?: Pick<LeaseAsk, "id" | "livesMs">;
}

/**
 * Builds the script that starts a durable command. It is a single brace group, so nothing runs if a lost connection
 * truncates it.
 */
export function claimScript(ask: DurableAsk): string {
  const values = [
    ["ek_script", durableScript],
    ["ek_effect", ask.line],
    ["ek_listing", ask.viaSudo ? listingOf(ask.command) : ""],
    ["ek_spec", specOf(ask)],
    ["ek_stdin", ask.command.stdin ?? ""],
  ] as const;
  const set = values.map(([name, value]) => `${name}=${quote([value])}\n`).join("");
  const words = [ask.id, String(Math.ceil(ask.limits.deadlineMs / 1000)), String(ask.limits.maxBytes), ask.nonce];
  if (ask.lease !== undefined) words.push(ask.lease.id, String(Math.ceil(ask.lease.livesMs / 1000)));
  return framed(`{\n${set}eval "$ek_script"\nek_claim ${ask.base} ${quote(words)}\n}\n`, ask.nonce);
}

/** Builds the script that reports on, withdraws or cancels the durable command with this ID. */
export function askScript(act: "report" | "withdraw" | "cancel", id: string, base: string, nonce: string): string {
  checkId(id);
  return framed(
    `{\nek_script=${quote([durableScript])}\neval "$ek_script"\nek_${act} ${base} ${quote([id])}\n}\n`,
    nonce,
  );
}

/** Enough space for several command records. One record needs less than 64 KiB with any block size. */
const roomKib = 256;

/** Builds a script that writes and deletes a test file, to detect a full disk before anything is changed. */
export function roomScript(base: string, nonce: string): string {
  // The file name is fixed, so that the next check removes any file left behind by a lost connection.
  const script = `umask 077; mkdir -p ${base} && dd if=/dev/zero of=${base}/room bs=1024 count=${roomKib}
code=$?; rm -f ${base}/room; exit "$code"`;
  return framed(`( ${script} ) 2>&1\n`, nonce);
}

export function readRoom(node: string, { ending, stdout, tookMs }: Output): void {
  if (ending.kind !== "exited") throw new SshError("deadline", node, { deadlineMs: Math.round(tookMs) });
  if (ending.code === 0) return;
  if (/no space left|quota/i.test(stdout)) throw new SshError("no-room", node, {});
  throw new SshError("state-unwritable", node, { problem: stdout.trim().split("\n")[0] ?? "" });
}

/**
 * Formats the `spec` file, which records a command's ID, hashes and timeout for an administrator who inspects the node.
 */
function specOf({ id, line, limits }: DurableAsk): string {
  checkId(id);
  const sha256 = createHash("sha256").update(line).digest("hex");
  return `id ${id}\neffect sha256 ${sha256}\nscript sha256 ${durableScriptSha256}\ndeadline ${limits.deadlineMs} ms`;
}

function checkId(id: string): void {
  if (!/^[A-Za-z0-9][A-Za-z0-9.-]{0,99}$/.test(id)) throw new RangeError(`not an id: ${id}`);
}

/**
 * Parses the state that the durable script prints. For example:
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
export function readState(node: string, output: Output, account: string, command: Command | null): DurableState {
  if (output.ending.kind !== "exited") return { kind: "unseen" };
  const at = output.stdout.indexOf("\n");
  const first = at < 0 ? output.stdout : output.stdout.slice(0, at);
  const rest = at < 0 ? "" : output.stdout.slice(at + 1);
  const [word = "", ...facts] = first.trim().split(" ");
  switch (word) {
    case "none":
    case "claimed":
      return { kind: word };
    case "alive":
      return { kind: "alive", hasKeeper: facts[0] === "kept" };
    case "dead":
      return { kind: "dead", isRebooted: facts[0] === "rebooted", output: rest };
    case "refused":
      return { kind: "refused", error: refusal(node, facts, output.stderr, account, command) };
    case "done":
      return doneState(facts, rest);
    default:
      return { kind: "unseen" };
  }
}

function doneState([code = "", how, dropped = "held", since]: readonly string[], output: string): DurableState {
  const ending = /^\d+$/.test(code) ? endingOf(Number(code)) : null;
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

function refusal(
  node: string,
  [reason = "", ...words]: readonly string[],
  stderr: string,
  account: string,
  command: Command | null,
): SshError {
  const detail = words.join(" ");
  switch (reason) {
    case "busy":
      return new SshError("node-busy", node, { holder: detail });
    case "lease":
      return leaseRefusal(node, words[0]);
    case "no-room":
      return new SshError("no-room", node, {});
    case "base":
      return new SshError("state-unwritable", node, { problem: detail });
    case "missing":
      return new SshError("tool-missing", node, { tool: detail });
    case "withdrawn":
      return new SshError("withdrawn", node, {});
    case "sudo":
      return sudoError(node, account, command ?? { argv: ["…"] }, `${detail}\n${stderr}`);
    default:
      return new SshError("state-unwritable", node, { problem: `${reason} ${detail}` });
  }
}
