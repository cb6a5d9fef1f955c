import { appendFileSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { groupBy } from "../../contract/logic/lists";
import { computeMedian } from "../bench/measure";
import type { HostProfile } from "../lab/hosts/host-profile";
import { countNames, type RoundOutcome } from "./kind";
import type { RoundOptions } from "./options";

export interface PlayedRound extends RoundOutcome {
  /** A round is broken off if it could not be played to its end, which says nothing about Evenkeel yet. */
  readonly verdict: "passed" | "failed" | "broken off";
  readonly log?: readonly string[];
  /** Present unless the round passed. */
  readonly evidence?: unknown;
}

/** One line of the results file. */
export interface RoundResult extends PlayedRound {
  /** Ends in `-dirty` if the checkout had uncommitted changes. */
  readonly commit: string;
  readonly kind: string;
  readonly cluster: string;
  readonly seed: number;
  readonly profile: HostProfile;
  readonly options: RoundOptions;
  readonly drawn: string;
  readonly startedAt: string;
  readonly seconds: number;
  readonly loadAverage: number;
}

export function breakOff(error: unknown, earlierFailures: readonly string[] = []): PlayedRound {
  return {
    verdict: "broken off",
    failures: [...earlierFailures, String(error)],
    counts: {},
    details: error instanceof Error ? error.stack : undefined,
    isClusterBroken: true,
  };
}

export function appendResult(path: string, result: RoundResult): void {
  mkdirSync(dirname(path), { recursive: true });
  appendFileSync(path, `${JSON.stringify(result)}\n`);
}

export function readResults(path: string): readonly RoundResult[] {
  const lines = readFileSync(path, "utf8").split("\n");
  // The text after the last line break is empty, or a line that an interrupted run did not finish.
  return lines.slice(0, -1).map((line) => JSON.parse(line) as RoundResult);
}

export function describeResult(result: RoundResult): string {
  const { cluster, seed, verdict, seconds, loadAverage, drawn, failures, remarks = [] } = result;
  const title = `${cluster}, seed ${seed}: ${verdict} (${seconds} s, load ${loadAverage}); ${drawn}`;
  return [title, ...failures.map((one) => one.slice(0, 1_000)), ...remarks].join("\n  ");
}

/** Returns a table with a row for each verdict, count and time, and a column for each cluster. */
export function summarizeResults(results: readonly RoundResult[]): Record<string, Record<string, number>> {
  const table: Record<string, Record<string, number>> = {};
  for (const rounds of groupBy(results, ({ cluster }) => cluster)) {
    const column = { ...countVerdicts(rounds), ...sumCounts(rounds), ...computeMedianSeconds(rounds) };
    for (const [row, value] of Object.entries(column)) (table[row] ??= {})[rounds[0].cluster] = value;
  }
  return table;
}

function countVerdicts(rounds: readonly RoundResult[]): Record<string, number> {
  const names = rounds.map(({ verdict }) => `rounds ${verdict}`);
  return { "rounds passed": 0, "rounds failed": 0, "rounds broken off": 0, ...countNames(names) };
}

function sumCounts(rounds: readonly RoundResult[]): Record<string, number> {
  const sums = listByName(rounds.map(({ counts }) => counts)).map(([name, values]) => [
    name,
    values.reduce((sum, value) => sum + value),
  ]);
  return Object.fromEntries(sums);
}

function computeMedianSeconds(rounds: readonly RoundResult[]): Record<string, number> {
  const medians = listByName(rounds.map(({ timesMs = {} }) => timesMs)).map(([name, values]) => [
    `${name}, median in s`,
    Math.round(computeMedian(values) / 100) / 10,
  ]);
  return Object.fromEntries(medians);
}

function listByName(records: readonly Readonly<Record<string, number>>[]): readonly [string, number[]][] {
  const entries = records.flatMap((one) => Object.entries(one)).toSorted(([one], [other]) => one.localeCompare(other));
  return groupBy(entries, ([name]) => name).map((group) => [group[0][0], group.map(([, value]) => value)]);
}

/** Rounds are added up only if they ran on the same commit with the same options. */
export function printSummary(results: readonly RoundResult[]): void {
  for (const rounds of groupBy(results, ({ commit, options }) => JSON.stringify([commit, options]))) {
    const [{ kind, commit, startedAt }] = rounds;
    console.log(`\n${kind} on ${commit}, from ${startedAt}`);
    console.table(summarizeResults(rounds));
    for (const round of rounds) if (round.verdict !== "passed") console.log(describeResult(round));
  }
}
