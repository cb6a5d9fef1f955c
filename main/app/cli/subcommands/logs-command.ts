import { formatValueWithUnit } from "../../../../contract/i18n/format";
import { createMessage } from "../../../../contract/i18n/message";
import {
  describeLogEvents,
  describeLogPatterns,
  describePatternKind,
  isNotablePattern,
} from "../../../../contract/logic/log-pattern-text";
import { logMemoryMs, type LogPatternReport, type ShownPattern } from "../../../../contract/model/log-patterns";
import { resolveClusterId, sendCoreRequest, type CommandContext } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { parseDurationMs } from "../duration";
import { isKnownMessageCode, addTranslatedText, printTable } from "../output";

/** Without `--verbose`, the list ends after this many patterns. */
const maxPrintedPatterns = 25;
const maxNamedMembers = 3;
const maxWholeLineCount = 5_000;

/** Exits with 1 if a log could not be read. */
export const logsCommand: CliCommandUsingBackend = {
  name: "logs",
  arguments: "[cluster] [server]",
  assumesOnlyCluster: true,
  options: ["since", "verbose", "whole"],
  examples: ["logs orders", "logs orders db-1 --since 2d"],
  access: "inspect",
  run: async (context, [name = "", member], { since = "1h", verbose, whole }) => {
    const periodMs = parseDurationMs("--since", since, logMemoryMs / 86_400_000, "load/expected.period");
    const clusterId = await resolveClusterId(context, name);
    if (whole) return printWholeLines(context, { clusterId, member }, periodMs);
    const report = await sendCoreRequest(context, "log-patterns:read", { clusterId, member, periodMs });
    context.data(toJson(context, report));
    printReport(
      context,
      report,
      verbose ? report.patterns : report.patterns.filter(isNotablePattern).slice(0, maxPrintedPatterns),
    );
    return report.sources.some(({ problem }) => problem !== null) ? 1 : 0;
  },
};

async function printWholeLines(
  context: CommandContext,
  server: { readonly clusterId: string; readonly member: string | undefined },
  periodMs: number,
): Promise<number> {
  const { deps, translate } = context;
  const logs = await sendCoreRequest(context, "logs:read-whole", { ...server, mostLines: maxWholeLineCount });
  const lines = logs.lines.filter(({ at }) => at === null || at >= logs.takenAt - periodMs);
  const problems = logs.sources.flatMap(({ reason }) => reason ?? []);
  context.data({
    lines: lines.map(({ member, at, text }) => ({ member, at, text })),
    problems: problems.map((problem) => addTranslatedText(context, problem)),
  });
  for (const { member, text } of lines) deps.out(`${member}  ${text.replaceAll("\t", "    ")}`);
  const at = logs.takenAt - periodMs;
  const notes = lines.length + problems.length === 0 ? [createMessage("logs/patterns.none", { at })] : problems;
  for (const note of notes) deps.out(translate(note));
  return problems.length > 0 ? 1 : 0;
}

function toJson(context: CommandContext, report: LogPatternReport): object {
  return {
    ...report,
    patterns: report.patterns.map(({ explanation, ...pattern }) => ({
      ...pattern,
      buckets: undefined,
      explanation: explanation && addTranslatedText(context, { code: explanation.code, facts: {} }),
    })),
    sources: report.sources.map((one) => ({ ...one, problem: one.problem && addTranslatedText(context, one.problem) })),
    notes: report.notes.map((note) => addTranslatedText(context, note)),
  };
}

function printReport(context: CommandContext, report: LogPatternReport, printed: readonly ShownPattern[]): void {
  const { deps, translate } = context;
  const { patterns, sources } = report;
  const newErrors = printed.filter(({ novelty, kind }) => novelty === "new" && kind === "error");
  const others = printed.filter((one) => !newErrors.includes(one));
  for (const event of describeLogEvents(report)) deps.out(translate(event));
  if (sources.some(({ problem }) => problem === null)) deps.out(translate(describeLogPatterns(report)));
  for (const pattern of newErrors) printNewError(context, pattern);
  if (others.length > 0) printPatterns(context, others);

  const omittedCount = report.omittedCount + patterns.length - printed.length;
  const notes = [
    ...(omittedCount > 0 ? [createMessage("logs/patterns.omitted", { count: omittedCount })] : []),
    ...report.notes,
    ...sources.flatMap(({ problem }) => problem ?? []),
  ];
  if (notes.length > 0 && printed.length > 0) deps.out("");
  for (const note of notes) deps.out(translate(note));
}

function printNewError({ deps, translate }: CommandContext, pattern: ShownPattern): void {
  const { template, count, firstAtMs, lastAtMs, example, explanation } = pattern;
  const facts = { members: formatMembers(pattern), count, template };
  deps.out("");
  deps.out(
    translate(
      firstAtMs === null
        ? createMessage("logs/patterns.new-error.untimed", facts)
        : createMessage("logs/patterns.new-error", { ...facts, at: firstAtMs, lastAt: lastAtMs ?? firstAtMs }),
    ),
  );
  for (const line of example) deps.out(`  ${line}`);
  if (explanation === null) return;
  const texts = [explanation.code, `${explanation.code}.remedy`]
    .filter(isKnownMessageCode)
    .map((code) => translate({ code, facts: {} }));
  deps.out(`  ${texts.join(" ")}`);
}

function printPatterns(context: CommandContext, patterns: readonly ShownPattern[]): void {
  const { deps, translate, language } = context;
  const columns = ["novelty", "kind", "count", "members", "template"] as const;
  deps.out("");
  printTable(context, [
    columns.map((name) => translate(createMessage(`logs/column.${name}`))),
    ...patterns.map((pattern) => [
      translate(createMessage(`logs/novelty.${pattern.novelty}`)),
      translate(describePatternKind(pattern)),
      formatValueWithUnit(pattern.count, "count", language),
      formatMembers(pattern),
      pattern.template,
    ]),
  ]);
}

function formatMembers({ members }: ShownPattern): string {
  const named = members.slice(0, maxNamedMembers).join(", ");
  return members.length > maxNamedMembers ? `${named} +${members.length - maxNamedMembers}` : named;
}
