// Decides which of a server's differences explain a symptom, and how certain that is.
import type { Cause } from "../../../../contract/model/diagnosis";
import { fullDiskPattern } from "../../../engines/shared/logs/log-patterns";
import type { Difference } from "./differences";

export interface Symptom {
  readonly beganAtMs: number;
  /** The server's own errors about the symptom. */
  readonly errors: string;
  /**
   * `failing`: it runs, but does not serve or replicate. `failed`: it crashed or does not start. `ended`: it was stopped
   * or killed, or nothing says why it is gone.
   */
  readonly server: "running" | "failing" | "failed" | "ended";
  readonly hasRestarted?: boolean | undefined;
}

export interface RankedDifference extends Difference {
  /** Null if it is only worth listing. */
  readonly certainty: NonNullable<Cause["certainty"]> | null;
  /** True if the server's own error names it. */
  readonly isNamed?: boolean;
}

const hourMs = 3_600_000;
/** Evenkeel may have seen the symptom before the host's clock, which has whole seconds, dated its cause. */
const toleranceMs = 5_000;
const minWordLength = 3;

/** Returns the most telling first. `isPeer` says that they are differences from a peer, which may always have been there. */
export function rankDifferences(
  all: readonly Difference[],
  symptom: Symptom,
  isPeer: boolean,
): readonly RankedDifference[] {
  const score = (one: Difference): number =>
    4 * Number(isNamed(one, symptom)) + 3 * Number(canBreak(one, symptom)) + rateNearness(one, symptom);
  return all
    .filter((one) => !isPeer || score(one) >= 2)
    .filter((one) => one.isLongStanding !== true || isNamed(one, symptom))
    .filter(({ requiredError }) => requiredError?.test(symptom.errors) ?? true)
    .toSorted((one, other) => score(other) - score(one) || (other.atMs ?? 0) - (one.atMs ?? 0))
    .map((one) => ({ ...one, isNamed: isNamed(one, symptom), certainty: judge(one, symptom, isPeer) }));
}

/**
 * 1. Proved: the server's own error names what has changed, and the server has failed, or fails for what the change took away.
 * 2. Likely: the error names it, or it takes something away, or the server has not worked since it started with the change.
 * 3. Nearness in time alone makes no cause, and a peer proves nothing.
 * 4. A full disk explains a failure by itself, so a change that takes nothing away is then only listed.
 */
function judge(one: Difference, symptom: Symptom, isPeer: boolean): RankedDifference["certainty"] {
  const { server } = symptom;
  if (server === "ended") return null;
  const fits = server === "failed" || canBreak(one, symptom);
  if (isNamed(one, symptom)) return fits && !isPeer && server !== "running" ? "proved" : "likely";
  if (one.breaks === undefined && fullDiskPattern.test(symptom.errors)) return null;
  const isOldOnPeer = isPeer && one.atMs !== undefined && rateNearness(one, symptom) < 2;
  const keepsAllRights = one.code === "investigate/differs.rights" && one.breaks === undefined;
  const isTakenUp =
    server === "failing" && symptom.hasRestarted === true && !isPeer && rateNearness(one, symptom) === 2;
  return (fits || isTakenUp) && !isOldOnPeer && !keepsAllRights ? "likely" : null;
}

function isNamed({ words }: Difference, { errors }: Symptom): boolean {
  const toPattern = (word: string): RegExp =>
    new RegExp(String.raw`(?<![\w.-])${word.replace(/\W/g, "\\$&")}(?![\w-]|\.\w)`, "i");
  return words.some((word) => word.length >= minWordLength && toPattern(word).test(errors));
}

function canBreak({ breaks }: Difference, { server }: Symptom): boolean {
  return breaks === "server" || (breaks === "connections" && server !== "failed");
}

/** What changed after the symptom began is more often its result, or an attempt at a repair. */
function rateNearness({ atMs }: Difference, { beganAtMs }: Symptom): number {
  if (atMs === undefined) return 1;
  if (atMs > beganAtMs + toleranceMs) return 0;
  return beganAtMs - atMs < hourMs ? 2 : Number(beganAtMs - atMs < 24 * hourMs);
}
