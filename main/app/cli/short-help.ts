// What `evenkeel --help` prints. It must fit one screen; `help --all` has the rest.
import { createMessage } from "../../../contract/i18n/message";
import { commandGroups, firstCommands } from "./commands";
import type { CommandOutput } from "./context";
import { describeOption, globalOptions, optionDefinitions, type OptionDefinition } from "./definition";
import { isKnownMessageCode, measureTerminalWidth } from "./output";

export function formatShortHelp(translate: CommandOutput["translate"]): string {
  const text = (code: string): string => translate({ code, facts: {} });
  const findText = (code: string): string | undefined => (isKnownMessageCode(code) ? text(code) : undefined);
  const first = firstCommands.map(([name, operand]) => [`${name} ${operand}`, text(`cli/about.${name}`)] as const);
  const groups = Object.entries(commandGroups).map(
    ([id, names]) => [text(`cli/group.${id}`), names.join(", ")] as const,
  );
  const options = globalOptions.map((name) => {
    const { value }: OptionDefinition = optionDefinitions[name];
    return [`--${name} ${value?.toUpperCase() ?? ""}`, describeOption(name, "", findText)] as const;
  });
  return [
    `${text("cli/title.usage")} evenkeel COMMAND [OPTIONS]`,
    text("cli/about"),
    ...formatSection(text("cli/title.start"), first),
    ...formatSection(text("cli/title.commands"), groups),
    ...formatSection(text("cli/title.options"), [...options, ["-h, --help", text("cli/option.help")]]),
    "",
    translate(createMessage("cli/more-help")),
  ].join("\n");
}

function formatSection(title: string, rows: readonly (readonly [term: string, text: string])[]): readonly string[] {
  const width = Math.max(...rows.map(([term]) => measureTerminalWidth(term)));
  return [
    "",
    title,
    ...rows.map(([term, text]) => `  ${term}${" ".repeat(width - measureTerminalWidth(term))}  ${text}`),
  ];
}
