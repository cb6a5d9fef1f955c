import { createMessage } from "../../contract/i18n/message";
import {
  exitLogLineCount,
  listExitedMembers,
  maxExitCauses,
  explainExit,
  type ExitExplanation,
} from "../../contract/logic/exit-cause";
import type { Assessment } from "../../contract/model/assessment";
import type { LogLine } from "../../contract/model/logs";
import { joinSentences, type CommandContext, type CommandOutput } from "./context";
import { addTranslatedText, isKnownMessageCode } from "./output";

interface ExitCause extends ExitExplanation {
  readonly member: string;
}

/** Reads why the first few exited servers stopped. An unreadable log is part of the result and fails no command. */
export function readExitCauses(
  { core }: CommandContext,
  { clusterId, findings }: Assessment,
): Promise<readonly ExitCause[]> {
  const read = async (member: string): Promise<ExitCause> => {
    const logs = await core.handle("logs:read", { clusterId, member, mostLines: exitLogLineCount, withExit: true });
    return logs.ok
      ? { member, ...explainExit(logs.value) }
      : { member, lines: [], kill: null, problems: [logs.sentence] };
  };
  return Promise.all(listExitedMembers(findings).slice(0, maxExitCauses).map(read));
}

export function formatExitCauses(
  output: CommandOutput,
  causes: readonly ExitCause[],
  { findings }: Assessment,
): readonly string[] {
  const { translate } = output;
  const unreadCount = listExitedMembers(findings).length - causes.length;
  return [
    ...causes.flatMap(({ member, lines, kill, problems }) => {
      const reasons = problems.length > 0 ? problems : [createMessage("cli/exit-cause.none")];
      const known = [
        ...lines.flatMap((line) => formatLogLine(output, line)),
        ...(kill === null ? [] : [translate(kill)]),
      ];
      const body = known.length > 0 ? known : reasons.map(translate);
      return ["", translate(createMessage("cli/exit-cause", { member })), ...body.map((text) => `  ${text}`)];
    }),
    ...(unreadCount > 0 ? ["", translate(createMessage("cli/exit-cause.more", { count: unreadCount }))] : []),
  ];
}

export function toExitCauseJson(output: CommandOutput, { member, lines, kill, problems }: ExitCause): object {
  return {
    member,
    lines: lines.map((line) => ({
      at: line.at,
      text: line.text,
      explanation: line.explanation && addTranslatedText(output, { code: line.explanation.code, facts: {} }),
      remedy: findRemedy(output, line),
    })),
    ...(kill !== null && { kill: addTranslatedText(output, kill) }),
    problems: problems.map((one) => addTranslatedText(output, one)),
  };
}

/** The time is added to a line that has none, as in a stack trace, because the log may have ended long ago. */
function formatLogLine(output: CommandOutput, line: LogLine): readonly string[] {
  const { at, text, explanation } = line;
  const quoted =
    at === null || /\d\d:\d\d:\d\d/.test(text)
      ? text
      : `${output.translate(createMessage("cli/exit-cause.time", { at }))} ${text}`;
  if (explanation === null) return [quoted];
  const meaning = output.translate({ code: explanation.code, facts: {} });
  const remedy = findRemedy(output, line);
  return [quoted, `  ${remedy === null ? meaning : joinSentences(meaning, remedy)}`];
}

function findRemedy({ translate }: CommandOutput, { explanation }: LogLine): string | null {
  const code = `${explanation?.code ?? ""}.remedy`;
  return isKnownMessageCode(code) ? translate({ code, facts: {} }) : null;
}
