import { splitShellWords } from "../../../../contract/logic/shell-words";

/** What a submit command passes on, as far as its text shows. */
export interface SubmitCommandWords {
  /** The words whose `$` the shell expands. For `flink run`, only those before the jar, which Flink's client reads. */
  readonly effective: readonly string[];
  /** Flink's action if the command calls Flink's client directly. */
  readonly action: "run" | "run-application" | null;
}

/** The options of Flink's client whose value can be a jar. */
const jarOptionPattern = /^(?:-C|-j|-yj|-yt|-pyfs|--classpath|--jarfile|--yarnjar|--yarnship|--pyFiles)$/;

/** Parses a line such as `flink run -d -s "$SAVEPOINT" app.jar --topic orders`. */
export function parseSubmitCommand(line: string): SubmitCommandWords {
  // A shell that is started directly inherits the variables. One behind sudo, ssh or docker does not.
  const [program = "", flags = "", script] = splitShellWords(line, false) ?? [];
  const isShell = /(?:^|\/)(?:ba)?sh$/.test(program) && /^-\w*c$/.test(flags);
  if (isShell && script !== undefined && !/\$\{?[1-9@*]/.test(script)) return parseSubmitCommand(script);
  const words = splitShellWords(hideLiteralDollars(line), false) ?? [];
  const clientAt = words.findIndex(
    (word, at) => /(?:^|\/)flink$/.test(word) && /^run(?:-application)?$/.test(words[at + 1] ?? ""),
  );
  if (clientAt < 0) return { effective: words, action: null };
  const jarAt = words.findIndex(
    (word, at) => at > clientAt && /^[^-=][^=]*\.jar$/.test(word) && !jarOptionPattern.test(words[at - 1] ?? ""),
  );
  return {
    effective: jarAt < 0 ? words : words.slice(0, jarAt),
    action: words[clientAt + 1] === "run" ? "run" : "run-application",
  };
}

/** Replaces each `$` that is in single quotes or follows a backslash. */
function hideLiteralDollars(line: string): string {
  return line.replace(/'[^']*'|"(?:\\.|[^"\\])*"|\\./gs, (part) =>
    part.startsWith('"') ? part.replaceAll("\\$", "_") : part.replaceAll("$", "_"),
  );
}

export function usesVariable(words: readonly string[], name: "SAVEPOINT" | "PARALLELISM" | "JOB_OPTIONS"): boolean {
  return words.some((word) => new RegExp(String.raw`\$\{?${name}\b`).test(word));
}

/** `flink run` waits for the job to end unless it is detached or deploys an application cluster. */
export function isAttachedRun({ effective, action }: SubmitCommandWords): boolean {
  return (
    action === "run" &&
    !effective.some((word) => /^(?:-d|-yd|--detached)$|execution\.attached=false$|-application$/.test(word))
  );
}

export function allowsNonRestoredState({ effective, action }: SubmitCommandWords): boolean {
  const options = effective.slice(action === null ? 0 : effective.indexOf(action));
  return options.some(
    (word) => (action !== null && word === "-n") || /^--allowNonRestoredState$|ignore-unclaimed-state=true$/.test(word),
  );
}

/** Returns the parallelism that the command gives to Flink's client as a number, if it does. */
export function findFixedParallelism({ effective, action }: SubmitCommandWords): number | null {
  const options = action === null ? "" : effective.slice(effective.indexOf(action)).join(" ");
  const digits = / (?:-p ?|--parallelism[ =]|(?:-D)?parallelism\.default=)(\d+)(?: |$)/.exec(options)?.[1];
  return digits === undefined ? null : Number(digits);
}
