import { describeOption, globalOptions, optionDefinitions } from "../../main/app/cli/definition";
import type { CommandDefinition, OptionDefinition, OptionName } from "../../main/app/cli/definition";

/** Builds evenkeel(1) from the command definitions and English messages that `--help` uses. */
export function buildManPage(
  commands: readonly CommandDefinition[],
  messages: Readonly<Record<string, string | undefined>>,
  version: string,
): string {
  const paragraphs = (key: string): readonly string[] =>
    (messages[`cli/${key}`]?.split("\n") ?? []).flatMap((line) => [".PP", escapeRoff(line)]);
  const formatOption = (name: OptionName, commandName: string): readonly string[] => {
    const { value }: OptionDefinition = optionDefinitions[name];
    return [
      ".TP",
      `\\fB${escapeRoff(`--${name}`)}\\fR${value === undefined ? "" : ` \\fI${escapeRoff(value)}\\fR`}`,
      escapeRoff(describeOption(name, commandName, (code) => messages[code])),
    ];
  };
  const describeCommand = ({ name, arguments: operands, options, examples }: CommandDefinition): readonly string[] => [
    `.SS ${escapeRoff(`${name} ${operands.toUpperCase().replaceAll(/[<>]/g, "")}`.trim())}`,
    ...paragraphs(`about.${name.replace(" ", ".")}`).slice(1),
    ...paragraphs(`details.${name.replace(" ", ".")}`),
    ...options.flatMap((option) => formatOption(option, name)),
    ...[".PP", ".EX", ...examples.map((example) => escapeRoff(`evenkeel ${example}`)), ".EE"],
  ];
  return [
    `.TH EVENKEEL 1 "" "Evenkeel ${version}" "User Commands"`,
    ...[".SH NAME", "evenkeel \\- monitor and recover data clusters over SSH"],
    ...[".SH SYNOPSIS", "\\fBevenkeel\\fR [\\fICOMMAND\\fR [\\fIOPTIONS\\fR]]"],
    ...[".SH DESCRIPTION", "Without a command, evenkeel opens its window.", ...paragraphs("details")],
    ...[".SH OPTIONS", ...globalOptions.flatMap((option) => formatOption(option, ""))],
    ...[".SH COMMANDS", ...commands.flatMap(describeCommand)],
    ...[".SH FILES", ".TP", ".I ~/.config/Evenkeel", "Clusters, settings, history and the recovery journal."],
    ...[".SH SEE ALSO", ".BR ssh_config (5)", ""],
  ].join("\n");
}

/**
 * Escapes text for a man page. Without escaping, roff would treat a leading dot or apostrophe as a command and would
 * not print "-" as an ASCII minus.
 */
function escapeRoff(text: string): string {
  return text
    .replaceAll("\\", "\\e")
    .replaceAll("-", "\\-")
    .replaceAll("'", "\\(aq")
    .replaceAll('"', "\\(dq")
    .replaceAll(/[^ -~]/gu, (one) => `\\[u${(one.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0")}]`)
    .replace(/^\./, "\\&.");
}
