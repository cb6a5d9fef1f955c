import { parseChoice } from "./context";
import {
  globalOptions,
  optionDefinitions,
  type CommandDefinition,
  type OptionDefinition,
  type OptionName,
  type StandaloneCommand,
} from "./definition";

const allOptions: readonly (readonly [string, OptionDefinition])[] = Object.entries(optionDefinitions);

const isPath = (value: string | undefined): boolean => value === "file" || value === "directory";

/** Returns the name of a command's first argument, such as `cluster` or `file`. */
function getFirstArgumentName({ arguments: operands }: CommandDefinition): string {
  return /[a-z]+/.exec(operands)?.[0] ?? "";
}

function listSubcommands(all: readonly CommandDefinition[], parent: string): readonly string[] {
  const prefix = parent === "" ? "" : `${parent} `;
  const names = all.filter(({ name }) => name.startsWith(prefix)).map(({ name }) => name.slice(prefix.length));
  return names.filter((name) => !name.includes(" "));
}

/**
 * Builds the bash completion script. Cluster names from `evenkeel list` are compared as plain text, because `compgen
 * -W` would expand shell syntax in them.
 */
function buildBashCompletion(all: readonly CommandDefinition[]): string {
  const flags = (names: readonly OptionName[]): string => names.map((name) => `--${name}`).join(" ");
  const withValue = allOptions.filter(([, { value }]) => value !== undefined);
  const valueCases = withValue.map(([name, { value, choices }]) => {
    const reply = choices ? `COMPREPLY=($(compgen -W '${choices.join(" ")}' -- "$current"))` : ":";
    return `    --${name}) ${isPath(value) ? "compopt -o default 2>/dev/null" : reply}; return ;;`;
  });
  const commandCases = all.map(
    (one) =>
      `    '${one.name}') options='${flags(one.options)}' words='${listSubcommands(all, one.name).join(" ")}' first=${getFirstArgumentName(one)} ;;`,
  );
  return `_evenkeel() {
  local current=\${COMP_WORDS[COMP_CWORD]} command= operands=0 options= words= first= data=() index word
  case \${COMP_WORDS[COMP_CWORD-1]} in
${valueCases.join("\n")}
  esac
  for ((index = 1; index < COMP_CWORD; index++)); do
    word=\${COMP_WORDS[index]}
    case $word in
      --data) data=(--data "\${COMP_WORDS[index+1]}"); index=$((index + 1)) ;;
      ${withValue.map(([name]) => `--${name}`).join("|")}) index=$((index + 1)) ;;
      -*) ;;
      *) case \${command:+$command }$word in
           ${all.map(({ name }) => `'${name}'`).join("|")}) command=\${command:+$command }$word ;;
           *) operands=$((operands + 1)) ;;
         esac ;;
    esac
  done
  case $command in
    '') words='${listSubcommands(all, "").join(" ")} help' ;;
${commandCases.join("\n")}
  esac
  COMPREPLY=()
  if [[ $current == -* ]]; then
    COMPREPLY=($(compgen -W "$options ${flags(globalOptions)} --help" -- "$current"))
  elif ((operands == 0)); then
    [[ $first == shell ]] && words='bash zsh fish'
    [[ $first == file ]] && compopt -o default 2>/dev/null
    COMPREPLY=($(compgen -W "$words" -- "$current"))
    if [[ $first == cluster ]]; then
      while IFS= read -r word; do
        [[ $word == "$current"* ]] && COMPREPLY+=("$(printf %q "$word")")
      done < <(evenkeel list "\${data[@]}" 2>/dev/null | cut -s -f1)
    fi
  fi
  return 0
}
complete -F _evenkeel evenkeel
`;
}

function buildFishCompletion(all: readonly CommandDefinition[]): string {
  const complete = (rest: string): string => `complete -c evenkeel ${rest}`;
  const describeOption = (name: OptionName): string => {
    const { value, choices }: OptionDefinition = optionDefinitions[name];
    const takes = choices ? ` -x -a '${choices.join(" ")}'` : isPath(value) ? " -r -F" : value ? " -x" : "";
    return `-l ${name}${takes}`;
  };
  const commandRules = all.flatMap((one) => {
    const when = `-n '${one.name
      .split(" ")
      .map((word) => `__fish_seen_subcommand_from ${word}`)
      .join("; and ")}'`;
    const subcommands = listSubcommands(all, one.name);
    const first = getFirstArgumentName(one);
    return [
      ...one.options.map((name) => `${when} ${describeOption(name)}`),
      ...(subcommands.length > 0 ? [`${when} -a '${subcommands.join(" ")}'`] : []),
      ...(first === "cluster" ? [`${when} -a '(evenkeel list 2>/dev/null | cut -s -f1)'`] : []),
      ...(first === "file" ? [`${when} -F`] : []),
    ];
  });
  const top = `-n __fish_use_subcommand -a '${listSubcommands(all, "").join(" ")} help'`;
  return `${["-f", top, ...globalOptions.map(describeOption), ...commandRules].map(complete).join("\n")}\n`;
}

/**
 * Defines the `completion` command, which prints a shell completion script. `listCommands` is a function because the
 * command list contains this command and so does not exist yet.
 */
export function defineCompletionCommand(listCommands: () => readonly CommandDefinition[]): StandaloneCommand {
  return {
    name: "completion",
    arguments: "<shell>",
    options: [],
    examples: ["completion bash > ~/.local/share/bash-completion/completions/evenkeel"],
    access: "none",
    run: ({ deps }, [typed = ""]) => {
      const shell = parseChoice("SHELL", typed, ["bash", "zsh", "fish"]);
      const prelude = shell === "zsh" ? "autoload -U +X bashcompinit && bashcompinit\n" : "";
      deps.write?.(
        Buffer.from(
          shell === "fish" ? buildFishCompletion(listCommands()) : prelude + buildBashCompletion(listCommands()),
        ),
      );
      return 0;
    },
  };
}
