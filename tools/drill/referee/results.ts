import { groupBy } from "../../../contract/logic/lists";
import type { BrokenOffRound } from "../processes";
import type { RefereeRound } from "./draw";
import { isFalse, verdicts, type Judgement } from "./judge";

interface JudgedRound {
  readonly state: "judged";
  readonly judgements: readonly Judgement[];
  readonly log: readonly string[];
}

export type RefereeOutcome = (JudgedRound | BrokenOffRound) & { readonly evidence?: unknown };

export type RefereeResult = RefereeOutcome &
  RefereeRound & {
    readonly commit: string;
    readonly recipe: string;
    /** Null if the round was named instead of drawn. */
    readonly seed: number | null;
    readonly endedAt: string;
    readonly seconds: number;
  };

export function classifyRound(outcome: RefereeOutcome): "passed" | "failed" | "broken off" {
  if (outcome.state === "broken off") return outcome.state;
  return outcome.judgements.some(isFalse) ? "failed" : "passed";
}

export function describeResult(result: RefereeResult): string {
  const { recipe, seed, seconds, event, weaknesses, hasStartCheck } = result;
  const words = [event, ...weaknesses, ...(hasStartCheck ? ["start-check"] : [])];
  const title = `${recipe}:${words.join(",")} (seed ${seed ?? "none"}, ${seconds} s) ${classifyRound(result)}`;
  if (result.state === "broken off") return `${title}\n  ${result.error.slice(0, 500)}`;
  return [title, ...result.judgements.filter(isFalse).map(describeJudgement)].join("\n");
}

function describeJudgement({ verdict, source, said, observations }: Judgement): string {
  const seen = observations
    .filter(({ amount }) => amount.min > 0)
    .map(({ harm, amount, detail }) => `${harm} (${detail || amount.min})`);
  return `  ${verdict} in ${source}: ${said.slice(0, 400)}\n    the client saw: ${seen.join("; ") || "no harm"}`;
}

export function printSummary(results: readonly RefereeResult[]): void {
  printCounts(
    results.map((one) => [one.recipe, classifyRound(one)]),
    ["passed", "failed", "broken off"],
  );
  printCounts(
    listJudgements(results).map(({ source, verdict }) => [source, verdict]),
    verdicts,
  );
  const sound = results.filter(({ weaknesses }) => weaknesses.length === 0);
  console.log(
    `Not known: ${describeUnknownShare(results)}; in rounds without a weakness, ${describeUnknownShare(sound)}`,
  );
}

function listJudgements(results: readonly RefereeResult[]): readonly Judgement[] {
  return results.flatMap((one) => (one.state === "judged" ? one.judgements : []));
}

function describeUnknownShare(results: readonly RefereeResult[]): string {
  const all = listJudgements(results);
  return `${all.filter(({ verdict }) => verdict === "not known").length} of ${all.length} statements`;
}

function printCounts(cells: readonly (readonly [row: string, column: string])[], columns: readonly string[]): void {
  const rows = groupBy(cells, ([row]) => row).map((group) => {
    const counts = columns.map((name) => [name, group.filter(([, column]) => column === name).length]);
    return [group[0][0], Object.fromEntries(counts)];
  });
  console.table(Object.fromEntries(rows));
}
