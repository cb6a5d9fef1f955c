// The key `exitCauses` of `status --json`, which scripts may read. The findings' diagnoses say more.
import { exitLogLineCount, listExitedMembers, explainExit } from "../../../contract/logic/exit-cause";
import type { Assessment } from "../../../contract/model/assessment";
import type { LogLine } from "../../../contract/model/logs";
import type { CommandContext, CommandOutput } from "./context";
import { addTranslatedText, isKnownMessageCode } from "./output";

const maxExitCauses = 3;

/** Reads why the first few exited servers stopped. An unreadable log is part of the result and fails no command. */
export function readExitCauses(
  context: CommandContext,
  { clusterId, findings }: Assessment,
): Promise<readonly object[]> {
  const read = async (member: string): Promise<object> => {
    const logs = await context.core.handle("logs:read", {
      clusterId,
      member,
      mostLines: exitLogLineCount,
      withExit: true,
    });
    if (!logs.ok) return { member, lines: [], problems: [addTranslatedText(context, logs.sentence)] };
    const { sources } = logs.value;
    const { lines, kill } = explainExit({ lines: logs.value.lines, exit: sources[0]?.exit });
    return {
      member,
      lines: lines.map((line) => toLineJson(context, line)),
      ...(kill !== null && { kill: addTranslatedText(context, kill) }),
      problems: sources.flatMap(({ reason }) => (reason === null ? [] : [addTranslatedText(context, reason)])),
    };
  };
  return Promise.all(listExitedMembers(findings).slice(0, maxExitCauses).map(read));
}

function toLineJson(output: CommandOutput, { at, text, explanation }: LogLine): object {
  const remedy = `${explanation?.code ?? ""}.remedy`;
  return {
    at,
    text,
    explanation: explanation && addTranslatedText(output, { code: explanation.code, facts: {} }),
    remedy: isKnownMessageCode(remedy) ? output.translate({ code: remedy, facts: {} }) : null,
  };
}
