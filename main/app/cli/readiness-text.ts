// Prints the result of a readiness check.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { describeAcceptance } from "../../../contract/logic/acceptance";
import {
  describeDomain,
  getAnswerMark,
  listDomainLosses,
  rankFixes,
  summarizeAnswer,
  summarizeLosses,
  type RankedFix,
} from "../../../contract/logic/readiness";
import { readinessQuestions } from "../../../contract/model/choices";
import type { ClusterReadiness, ReadinessAnswer } from "../../../contract/model/readiness";
import type { CommandOutput } from "./context";
import { printGuide } from "./guide-text";
import { nameLevel, printTable, type TableCell } from "./output";

const maxFleetFixes = 5;

/** A single cluster gets a line for each question, with what the answer rests on. Several get a table. */
export function printReadiness(output: CommandOutput, clusters: readonly ClusterReadiness[], isVerbose: boolean): void {
  const isDetailed = isVerbose || clusters.length === 1;
  for (const cluster of isDetailed ? clusters : []) printAnswers(output, cluster, isVerbose);
  if (!isDetailed) printOverview(output, clusters);
  const fixes = rankFixes(clusters);
  printFixes(output, isDetailed ? fixes : fixes.slice(0, maxFleetFixes));
  if (!isDetailed && fixes.length > maxFleetFixes)
    output.deps.out(
      output.translate(createMessage("cli/readiness.more-fixes", { count: fixes.length - maxFleetFixes })),
    );
  printLosses(output, clusters);
  printAccepted(output, clusters);
}

function printHeading({ deps, translate }: CommandOutput, heading: Message): void {
  deps.out("");
  deps.out(translate(heading));
}

function formatAnswer({ translate }: CommandOutput, cluster: ClusterReadiness, answer: ReadinessAnswer): TableCell {
  const [mark, summary] = [getAnswerMark(cluster, answer), translate(summarizeAnswer(answer, cluster.checkedAt))];
  if (mark === "not-applicable") return "-";
  if (mark === "accepted") return `${summary} (${translate(createMessage("readiness/accepted"))})`;
  // Colour alone must not tell a yes from a no.
  const sign = { yes: "", no: "! ", unknown: "? ", "not-applicable": "" }[answer.answer];
  return { text: `${sign}${summary}`, level: mark };
}

function printAnswers(output: CommandOutput, cluster: ClusterReadiness, isVerbose: boolean): void {
  const { deps, translate } = output;
  deps.out("");
  deps.out(cluster.name);
  const rows = cluster.answers.flatMap((answer) => {
    const question = `  ${translate(createMessage(`readiness/question.${answer.question}`))}`;
    const details = isVerbose ? answer.details.map((one) => ["", translate(one)]) : [];
    return [[question, formatAnswer(output, cluster, answer)], ...details];
  });
  printTable(output, rows);
}

function printOverview(output: CommandOutput, clusters: readonly ClusterReadiness[]): void {
  output.deps.out("");
  printTable(output, [
    ["CLUSTER", ...readinessQuestions.map((question) => question.toUpperCase())],
    ...clusters.map((cluster) => [cluster.name, ...cluster.answers.map((one) => formatAnswer(output, cluster, one))]),
  ]);
}

function printFixes(output: CommandOutput, fixes: readonly RankedFix[]): void {
  const { deps, translate } = output;
  if (fixes.length > 0) printHeading(output, createMessage("cli/readiness.fixes"));
  for (const [index, { fix, level, risks }] of fixes.entries()) {
    deps.out(`${index + 1}. [${nameLevel(level)}] ${translate(fix.title)}`);
    for (const { cluster, risk } of risks) {
      deps.out(`  ${cluster.name}: ${translate(risk.problem)} (${risk.code})`);
      for (const line of risk.reasons.flatMap((one) => translate(one).split("\n"))) deps.out(`    ${line}`);
    }
    printGuide(output, fix);
    if (fix.command !== null) deps.out(`  $ ${fix.command}`);
  }
}

function printLosses(output: CommandOutput, clusters: readonly ClusterReadiness[]): void {
  const { translate } = output;
  const losses = listDomainLosses(clusters).filter(({ effect }) => effect !== "none" && effect !== "unknown");
  if (losses.length === 0) return;
  printHeading(output, createMessage("cli/readiness.losses"));
  printTable(
    output,
    losses.map((loss) => [
      `  ${translate(describeDomain(loss.domain))}`,
      summarizeLosses(loss.clusters).map(translate).join("; "),
    ]),
  );
}

function printAccepted(output: CommandOutput, clusters: readonly ClusterReadiness[]): void {
  const { deps, translate } = output;
  const lines = clusters.flatMap(({ name, risks }) =>
    risks.flatMap(({ code, problem, acceptance }) =>
      acceptance === null
        ? []
        : [`  ${name}: ${translate(problem)} (${code})`, `    ${translate(describeAcceptance(acceptance))}`],
    ),
  );
  if (lines.length > 0) printHeading(output, createMessage("cli/readiness.accepted"));
  for (const line of lines) deps.out(line);
}
