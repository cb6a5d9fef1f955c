// Prints a finding as symptom, cause and repair.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { getCauseLabel, getDiagnosis, identifyCauses, listRepairs } from "../../../contract/logic/diagnoses";
import { groupBy } from "../../../contract/logic/lists";
import type { Diagnosis, Quote } from "../../../contract/model/diagnosis";
import type { Finding } from "../../../contract/model/health";
import type { CommandOutput } from "./context";
import { addTranslatedText, isKnownMessageCode } from "./output";
import { isThingsToCheck } from "../../../contract/logic/findings";

type Label = "cause" | "likely-cause" | "repair" | "last-error" | "ruled-out" | "unread" | "changes";

export interface FindingText {
  readonly heading: string;
  /** What the finding means for clients. */
  readonly meaning?: string | undefined;
  /** What else belongs to the problem, and what holds its alert back. */
  readonly notes?: readonly string[];
  /** The lines of each breakdown of its total. */
  readonly parts?: readonly (readonly string[])[];
  readonly explanation: readonly string[];
  /** Equal for findings with the same causes. The default is the explanation itself. */
  readonly causeKey?: string | undefined;
  /** The commands of the repair and of the recommended recovery. */
  readonly commands: readonly string[];
}

/** One fault often raises several findings. Its cause stands once, under the worst, and the others follow directly. */
export function joinFindingTexts({ translate }: CommandOutput, texts: readonly FindingText[]): readonly string[] {
  const identify = (one: FindingText): string =>
    one.causeKey ?? (one.explanation.length > 0 ? one.explanation.join() : `#${texts.indexOf(one)}`);
  const ordered = groupBy(texts, identify).flat();
  return ordered.flatMap((text, at) => {
    const earlier = ordered.slice(0, at);
    const isExplained = earlier.some((one) => identify(one) === identify(text));
    const isMeaningNew = text.meaning !== undefined && earlier.every(({ meaning }) => meaning !== text.meaning);
    const notes = [
      ...(isMeaningNew ? [text.meaning] : []),
      ...(text.notes ?? []),
      ...(text.parts ?? [])
        .filter(([title]) => !earlier.some(({ parts }) => parts?.some((one) => one[0] === title)))
        .flat(),
      ...(isExplained ? [translate(createMessage("cli/same-cause"))] : text.explanation),
      ...text.commands.filter((command) => earlier.every(({ commands }) => !commands.includes(command))),
    ];
    return [text.heading, ...notes.map((note) => `  ${note}`)];
  });
}

/** Returns what stands below a finding's title, without indentation, or null if it was not investigated. */
export function formatDiagnosis(
  output: CommandOutput,
  finding: Finding,
  findings: readonly Finding[],
): Pick<FindingText, "explanation" | "causeKey" | "commands"> | null {
  const diagnosis = getDiagnosis(finding, findings);
  if (diagnosis === null) return null;
  const { causes } = diagnosis;
  const repairs = listRepairs(finding, diagnosis, isKnownMessageCode);
  return {
    explanation: [
      ...causes.flatMap((cause) => [
        ...formatLabelled(output, getCauseLabel([cause]), [cause.message]),
        ...cause.quotes.map((quote) => `  ${formatQuote(output, quote)}`),
      ]),
      ...formatNotes(output, diagnosis),
      ...new Set(
        repairs.flatMap((one) =>
          isThingsToCheck(one) ? output.translate(one) : formatLabelled(output, "repair", [one]),
        ),
      ),
    ],
    causeKey:
      causes.length === 0 ? undefined : JSON.stringify([identifyCauses(causes), repairs.map(({ code }) => code)]),
    commands: causes
      .flatMap(({ commands }) => commands)
      .map(({ node, text }) => `  ${output.translate(createMessage("investigate/on-host", { node, command: text }))}`),
  };
}

function formatNotes(
  output: CommandOutput,
  { causes, lastErrors, ruledOut, unread, changes }: Diagnosis,
): readonly string[] {
  const label = (text: string): Message =>
    createMessage("investigate/labelled", { label: "investigate/label.last-error", text });
  return [
    ...(causes.length === 0 ? [output.translate(createMessage("investigate/label.no-cause"))] : []),
    ...lastErrors.map((quote) => output.translate(label(formatQuote(output, quote)))),
    ...formatLabelled(output, "changes", changes),
    ...formatLabelled(output, "ruled-out", ruledOut),
    ...formatLabelled(output, "unread", unread),
  ];
}

function formatLabelled({ translate }: CommandOutput, label: Label, messages: readonly Message[]): readonly string[] {
  if (messages.length === 0) return [];
  const text = messages.map(translate).join(" ");
  return [translate(createMessage("investigate/labelled", { label: `investigate/label.${label}`, text }))];
}

/** The time is added to a line that has none, as in a stack trace, because the log may have ended long ago. */
function formatQuote({ translate }: CommandOutput, { member, at, text }: Quote): string {
  const needsTime = at !== null && !/\d\d:\d\d:\d\d/.test(text);
  return translate(
    needsTime ? createMessage("cli/quote.timed", { member, at, text }) : createMessage("cli/quote", { member, text }),
  );
}

export function toDiagnosisJson(output: CommandOutput, finding: Finding, findings: readonly Finding[]): object | null {
  const diagnosis = getDiagnosis(finding, findings);
  if (diagnosis === null) return null;
  const withText = (one: Message): object => addTranslatedText(output, one);
  const { causes, ruledOut, unread, changes, diskUsage } = diagnosis;
  return {
    ...diagnosis,
    causes: causes.map(({ message, repair, ...rest }) => ({
      ...withText(message),
      repair: repair !== null && isKnownMessageCode(repair.code) ? withText(repair) : null,
      certainty: "proved",
      ...rest,
    })),
    ruledOut: ruledOut.map(withText),
    unread: unread.map(withText),
    changes: changes.map(withText),
    ...(diskUsage && {
      diskUsage: {
        ...diskUsage,
        parts: diskUsage.parts.map(({ content, bytes }) => ({ ...withText(content), bytes })),
      },
    }),
  };
}
