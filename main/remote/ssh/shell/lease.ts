import type { LeaseRequest, LeaseState, CommandOutput } from "../access";
import { quoteShellArgs } from "../quote";
import { SshError } from "../ssh-error";
import { detachedCommandRunnerScript } from "./durable-script";
import { wrapScriptInMarkers } from "./launch";
import { findStuckProcessShellFunction } from "./lease-script";

/**
 * Builds the script that acquires, renews or releases a host's lease. The script is a single `{ ... }` group, so the
 * shell runs nothing if only part of it arrives.
 */
export function buildLeaseScript({ act, id, livesMs, who }: LeaseRequest, nonce: string): string {
  const args = quoteShellArgs([act, id, String(Math.ceil(livesMs / 1000)), who]);
  return wrapScriptInMarkers(
    `{\n${detachedCommandRunnerScript}\n${findStuckProcessShellFunction}\nek_lease ${args} || ek_stuck\nprintf '%s\\n' "$said"\n}\n`,
    nonce,
  );
}

/**
 * Parses the response to a lease request. The fields of another holder's entry are untrusted input. For example:
 * ```
 * held
 * ended
 * other 6f1c… 1000 81234 81200 81260 eyJydW4i…
 * other 6f1c… 1000 81234 81100 81160 eyJydW4i… 4711 81102 touch
 * unable room
 * ```
 */
export function parseLeaseState(node: string, { ending, stdout, tookMs }: CommandOutput): LeaseState {
  if (ending.kind !== "exited") throw new SshError("deadline", node, { deadlineMs: Math.round(tookMs) });
  const [kind, ...fields] = stdout.trim().split(" ");
  switch (kind) {
    case "held":
    case "ended":
      return { kind };
    case "other": {
      const [id = "", account = "", now, since, , holder = "", pid, processStart, ...name] = fields;
      const ageMs = (from: string | undefined): number => Math.max(0, 1000 * (Number(now) - Number(from))) || 0;
      const stuck = pid === undefined ? null : { pid: Number(pid), name: name.join(" "), ageMs: ageMs(processStart) };
      return { kind, id, account, ageMs: ageMs(since), who: holder, stuck };
    }
    default:
      return { kind: "unable", error: createLeaseStorageError(node, fields[0]) };
  }
}

/**
 * Creates the error for a command that a host refused because the recovery run does not hold the host's lease (lock).
 * The lease has expired, belongs to another run, or cannot be stored there.
 */
export function createLeaseRefusalError(node: string, why: string | undefined): SshError {
  return why === "other" || why === "ended" ? new SshError("lease-lost", node) : createLeaseStorageError(node, why);
}

function createLeaseStorageError(node: string, why: string | undefined): SshError {
  const problem = `ssh/lease-impossible.${why === "lock" || why === "room" ? why : "place"}`;
  return new SshError("lease-impossible", node, { problem });
}
