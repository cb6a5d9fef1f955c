// Follows a server's start commands through its scripts without running them. Where a condition cannot be decided, both
// branches are followed, and what only one of them does is uncertain.
import { getFileName } from "../../paths";
import { startCheckDirectory } from "../peer-check/script";
import { applyCommand, failsOnData, findDirectoryOption, holdsData, predictFile, writeFile } from "./command-effects";
import type { StartDefinition, StartFile } from "./definitions";
import {
  findBitnamiApplication,
  findKnownProgram,
  isVendorScript,
  predictBitnamiStart,
  unwrapCommand,
} from "./known-programs";
import { decide, ended, join, leave, restore, type Frame, type Outcome } from "./script-flow";
import {
  getVariable,
  mergeStates,
  resolvePath,
  setVariable,
  type ForcedRole,
  type ScriptState,
  type StartActions,
} from "./script-state";
import {
  parseShellScript,
  UnsupportedScriptError,
  type CaseArm,
  type Redirections,
  type ShellNode,
} from "./shell-syntax";
import {
  evaluateTest,
  expandDocument,
  expandValue,
  expandWord,
  isAnyTrue,
  isKnown,
  matchPattern,
  unknownText,
  type Truth,
  type WordScope,
} from "./shell-words";
import type { KnownPrograms } from "../../../api/programs";

export interface StartTrace extends StartActions {
  /** The tmpfs that holds the data. */
  readonly memoryPath?: string | undefined;
  /** The scripts that may do more than was found. */
  readonly unchecked: readonly string[];
  /** The files to read before tracing again. A name without a slash is a program on the PATH. */
  readonly wanted: readonly string[];
}

export interface Assumptions {
  readonly role?: ForcedRole["role"] | undefined;
  readonly dataDirectory?: string | undefined;
}

/** Holds the sign of the last `set -e` or `set +e` among the variables. */
const exitOnError = "-e";
const maxSteps = 20_000;
const maxDepth = 24;
const maxValueLength = 1 << 16;
const assignmentPattern = /^([A-Za-z_]\w*)(\+?)=(.*)$/s;
const shellPattern = /^(ba|da|a|k)?sh$/;

export function traceStart(
  definition: StartDefinition,
  files: ReadonlyMap<string, StartFile>,
  assumptions: Assumptions,
  programs: KnownPrograms,
): StartTrace {
  const server = definition.commands.find(({ argv }) =>
    argv.some((word) => findKnownProgram(programs, word)?.startsServer),
  );
  const dataDirectory = assumptions.dataDirectory || findDirectoryOption(server?.argv ?? []);
  return new Tracer(definition, files, { ...assumptions, dataDirectory }, programs).trace();
}

class Tracer {
  private readonly unchecked = new Set<string>();
  private readonly wanted = new Set<string>();
  private readonly tested = new Set<string>();
  private readonly functions = new Map<string, { readonly body: ShellNode; readonly frame: Frame }>();
  private stepCount = 0;
  private readonly definition: StartDefinition;
  private readonly files: ReadonlyMap<string, StartFile>;
  private readonly assumptions: Assumptions;
  private readonly programs: KnownPrograms;

  constructor(
    definition: StartDefinition,
    files: ReadonlyMap<string, StartFile>,
    assumptions: Assumptions,
    programs: KnownPrograms,
  ) {
    this.programs = programs;
    this.definition = definition;
    this.files = files;
    this.assumptions = assumptions;
  }

  trace(): StartTrace {
    const { commands, variables, hasUnreadVariables } = this.definition;
    let state: ScriptState = { variables, hasUnreadVariables, args: [], written: new Map() };
    for (const { where, argv } of commands) {
      const frame = {
        script: where,
        caller: where,
        isFile: false,
        isOfficial: false,
        calls: [],
        exits: [],
        returns: [],
        breaks: [],
        input: "",
        printed: [],
      };
      const [succeeded, failed] = this.runProgram(argv, state, frame, where);
      state = succeeded ?? failed ?? state;
    }
    const { wipe, forcedRole, newCluster, failedCopy } = state;
    // Scripts test many files, so these are looked up only if the answer may matter.
    const isOpen = [wipe, forcedRole, newCluster, failedCopy].some((action) => action?.isCertain === false);
    const wanted = [...new Set([...this.wanted, ...(isOpen ? this.tested : [])])].filter(
      (path) => isKnown(path) && !this.files.has(path),
    );
    const { memoryPaths, mountedPaths } = this.definition;
    const isData = (path: string): boolean => holdsData(state, path, this.assumptions.dataDirectory);
    const memoryPath = memoryPaths.find(
      (path) => isData(path) && !mountedPaths.some((inner) => inner.startsWith(`${path}/`) && isData(inner)),
    );
    return { wipe, forcedRole, newCluster, failedCopy, memoryPath, unchecked: [...this.unchecked], wanted };
  }

  private walk(node: ShellNode, state: ScriptState | null, frame: Frame): Outcome {
    if (state === null) return ended;
    if (++this.stepCount > maxSteps || frame.calls.length > maxDepth) throw new UnsupportedScriptError();
    switch (node.kind) {
      case "list":
        return node.items.reduce(
          (last, item) => {
            const outcome = this.walk(item, mergeStates(...last), frame);
            const [succeeded, failed] = outcome;
            // Only this failure is predicted, so `set -e` matters to no other.
            const aborts =
              item.kind === "command" &&
              succeeded === null &&
              failed?.failedCopy &&
              failed.variables.get(exitOnError) === "-";
            return aborts && !frame.isTested ? leave(frame.exits, outcome) : outcome;
          },
          decide(state, true),
        );
      case "pipe": {
        const printed: string[] = [];
        frame.printed.push(unknownText);
        return node.items.reduce(
          (last, body) =>
            this.walk({ kind: "subshell", body }, mergeStates(...last), {
              ...frame,
              input: printed.splice(0).join("\n"),
              printed,
            }),
          decide(state, true),
        );
      }
      case "&&": {
        const [succeeded, failed] = this.walk(node.left, state, { ...frame, isTested: true });
        return join(this.walk(node.right, succeeded, frame), [null, failed]);
      }
      case "||": {
        const [succeeded, failed] = this.walk(node.left, state, { ...frame, isTested: true });
        return join([succeeded, null], this.walk(node.right, failed, frame));
      }
      case "not": {
        const [succeeded, failed] = this.walk(node.body, state, frame);
        return [failed, succeeded];
      }
      case "subshell": {
        const exits: Outcome[] = [];
        return restore(join(this.walk(node.body, state, { ...frame, exits }), ...exits), {
          variables: state.variables,
          args: state.args,
        });
      }
      case "if": {
        const [succeeded, failed] = this.walk(node.test, state, { ...frame, isTested: true });
        return join(this.walk(node.body, succeeded, frame), this.walk(node.otherwise, failed, frame));
      }
      case "while":
      case "until": {
        const breaks: Outcome[] = [];
        const test: ShellNode = node.kind === "while" ? node.test : { kind: "not", body: node.test };
        const [entered, skipped] = this.walk(test, state, { ...frame, isTested: true });
        const repeated = mergeStates(...this.walk(node.body, entered, { ...frame, breaks }));
        const [again, done] = this.walk(test, repeated, { ...frame, isTested: true });
        if (again?.failedCopy && !skipped && !done && breaks.length === 0) return leave(frame.exits, [null, again]);
        return join([mergeStates(skipped, again, done), null], ...breaks);
      }
      case "for":
        return this.walkFor(node, state, frame);
      case "case":
        return this.walkCase(node.word, node.arms, state, frame);
      case "function":
        this.functions.set(node.name, { body: node.body, frame });
        return decide(state, true);
      case "redirected":
        return this.redirect(node, state, frame, frame.script, (inner) => this.walk(node.body, state, inner));
      case "command": {
        const here = frame.isFile ? `${frame.script}:${node.line}` : frame.script;
        // Such a command only passes on what the script was called with.
        const where = node.words.includes('"$@"') ? frame.caller : here;
        return this.redirect(node, state, frame, where, (inner) => this.runWords(node.words, state, inner, where));
      }
    }
  }

  private walkFor(
    { name, words, body }: Extract<ShellNode, { kind: "for" }>,
    state: ScriptState,
    frame: Frame,
  ): Outcome {
    let current: ScriptState | null = state;
    for (const value of words.flatMap((word) => expandWord(word, this.createScope(state)))) {
      const breaks: Outcome[] = [];
      const outcome = this.walk(body, current && setVariable(current, name, value), { ...frame, breaks });
      current = mergeStates(...outcome, ...breaks.flat(), isKnown(value) ? null : current);
    }
    return decide(current, true);
  }

  private walkCase(word: string, [arm, ...rest]: readonly CaseArm[], state: ScriptState | null, frame: Frame): Outcome {
    if (arm === undefined || state === null) return decide(state, true);
    const scope = this.createScope(state);
    const matches = arm.patterns.map((pattern) => matchPattern(expandValue(word, scope), expandValue(pattern, scope)));
    const [matched, missed] = decide(state, isAnyTrue(matches));
    return join(this.walk(arm.body, matched, frame), this.walkCase(word, rest, missed, frame));
  }

  private redirect(
    { output, document }: Redirections,
    state: ScriptState,
    frame: Frame,
    where: string,
    run: (inner: Frame) => Outcome,
  ): Outcome {
    const scope = this.createScope(state);
    const input = document === undefined ? frame.input : expandDocument(document.text, scope);
    if (output === undefined) return run({ ...frame, input });
    const path = resolvePath(state, expandValue(output.path, scope));
    const printed = output.appends ? [state.written.get(path) ?? unknownText] : [];
    const [succeeded, failed] = run({ ...frame, input, printed });
    const text = printed.join("\n");
    return [succeeded && writeFile(succeeded, path, text, where), failed && writeFile(failed, path, text, where)];
  }

  private createScope(state: ScriptState): WordScope & { state: ScriptState } {
    const scope = {
      state,
      args: state.args,
      get: (name: string): string => getVariable(scope.state, name),
      set: (name: string, value: string): void => {
        scope.state = setVariable(scope.state, name, value.length > maxValueLength ? unknownText : value);
      },
      testFile: (word: string): Truth => {
        if (word === "") return false;
        const path = resolvePath(state, word);
        const predicted = predictFile(state, path, this.assumptions.dataDirectory, this.assumptions.role);
        if (predicted !== null || path.includes("*") || state.written.has(path)) return predicted;
        this.tested.add(path);
        const kind = this.files.get(path)?.kind ?? "unread";
        return kind === "unread" ? null : kind !== "absent";
      },
    };
    return scope;
  }

  private runWords(words: readonly string[], before: ScriptState, frame: Frame, where: string): Outcome {
    const scope = this.createScope(before);
    if (words[0] === "[[")
      return decide(
        before,
        evaluateTest(
          words.slice(1).map((word) => expandValue(word, scope)),
          scope,
        ),
      );
    const declares = /^(export|local|declare|readonly|typeset)$/.test(words[0] ?? "");
    const argv: string[] = [];
    for (const word of words) {
      const [, name, appends, value = ""] = (declares || argv.length === 0 ? assignmentPattern.exec(word) : null) ?? [];
      if (name === undefined) argv.push(...expandWord(word, scope));
      else scope.set(name, `${appends ? `${scope.get(name)} ` : ""}${expandValue(value, scope)}`);
    }
    if (declares) return decide(scope.state, true);
    if (argv.length === 0) return decide(scope.state, /\$\(|`/.test(words.join()) ? null : true);
    return this.runBuiltin(argv, scope.state, frame, where) ?? this.runProgram(argv, scope.state, frame, where);
  }

  private runBuiltin(argv: readonly string[], state: ScriptState, frame: Frame, where: string): Outcome | null {
    const [name = "", ...args] = argv;
    const [first = ""] = args;
    // The official scripts find this out from the shell's call stack.
    if (name === "_is_sourced") return decide(state, frame.calls.at(-1) === `. ${frame.script}`);
    const defined = this.functions.get(name);
    if (defined !== undefined) {
      const { script, isFile, isOfficial } = defined.frame;
      const inner: Frame = { ...frame, script, isFile, isOfficial, returns: [], calls: [...frame.calls, name] };
      return restore(join(this.walk(defined.body, { ...state, args }, inner), ...inner.returns), { args: state.args });
    }
    switch (name) {
      case "[":
      case "test":
        return decide(state, evaluateTest(name === "[" ? args.slice(0, -1) : args, this.createScope(state)));
      case "true":
      case "false":
        return decide(state, name === "true");
      case "exit":
      case "return":
        return leave(
          name === "exit" ? frame.exits : frame.returns,
          decide(state, /^\d+$/.test(first) ? first === "0" : null),
        );
      case "break":
      case "continue":
        return leave(frame.breaks, decide(state, true));
      case "exec":
        return args.length === 0 ? decide(state, true) : leave(frame.exits, this.runProgram(args, state, frame, where));
      case "set": {
        if (first === "--") return decide({ ...state, args: args.slice(1) }, true);
        const sign = /([-+])(?:\w*e|o errexit)/.exec(args.join(" "))?.[1];
        return decide(sign === undefined ? state : setVariable(state, exitOnError, sign), true);
      }
      case "shift":
        return decide({ ...state, args: state.args.slice(Number(first || 1)) }, true);
      case "cd":
        return decide(setVariable(state, "PWD", resolvePath(state, first)), true);
      case "read":
      case "unset":
        return decide(
          args.reduce((next, one) => setVariable(next, one, name === "read" ? unknownText : ""), state),
          null,
        );
      case "eval":
        return this.runText(args.join(" "), state, frame);
      case ".":
      case "source":
        return this.sourceFile(resolvePath(state, first), state, frame);
      default:
        return null;
    }
  }

  private runProgram(argv: readonly string[], state: ScriptState, frame: Frame, where: string): Outcome {
    const [program = "", ...args] = argv;
    const [, variable, , value = ""] = assignmentPattern.exec(program) ?? [];
    if (variable !== undefined) return this.runProgram(args, setVariable(state, variable, value), frame, where);
    const inner = unwrapCommand(argv);
    if (inner !== null) return this.runProgram(inner, state, frame, where);
    const name = getFileName(program);
    const known = findKnownProgram(this.programs, program);
    if (state.failedCopy && (known === null || known.startsServer))
      return this.runProgram(argv, { ...state, failedCopy: undefined }, frame, where);
    if (shellPattern.test(name) || /^(python[\d.]*|perl)$/.test(name))
      return this.runInterpreter(name, args, state, frame, where);
    if (failsOnData(state, argv, this.assumptions.dataDirectory))
      return [null, { ...state, failedCopy: { where, isCertain: true } }];
    if (known !== null) {
      if (name === "echo" || name === "printf")
        frame.printed.push(
          args
            .join(name === "echo" ? " " : "\n")
            .replace(/^-[en] /, "")
            .replaceAll("\\n", "\n"),
        );
      else frame.printed.push(name === "cat" && args.length === 0 ? frame.input : unknownText);
      const context = {
        where,
        input: frame.input,
        dataDirectory: this.assumptions.dataDirectory,
        readFile: (path: string) => this.readText(path) ?? unknownText,
      };
      return decide(applyCommand(state, argv, context), known.answers ? null : true);
    }
    frame.printed.push(unknownText);
    const isEntry = frame.calls.length === 0 || program === state.args[0];
    if (isKnown(program) && (isEntry || /\/|\.sh$/.test(program)))
      return this.runFile(program.includes("/") ? resolvePath(state, program) : program, args, state, frame, where);
    if (frame.isFile && !frame.isOfficial) this.unchecked.add(frame.script);
    return decide(state, null);
  }

  private runInterpreter(
    name: string,
    args: readonly string[],
    state: ScriptState,
    frame: Frame,
    where: string,
  ): Outcome {
    const at = args.findIndex((word, index) => !word.startsWith("-") && !/^-\w*o$/.test(args[index - 1] ?? ""));
    const [operand = unknownText, ...rest] = at < 0 ? [] : args.slice(at);
    const isInline = args.slice(0, at).some((word) => (shellPattern.test(name) ? /^-\w*c/ : /^-[ce]$/).test(word));
    if (isInline && shellPattern.test(name))
      return this.runChild(operand, rest.slice(1), state, {
        ...frame,
        script: where,
        isFile: false,
        isOfficial: false,
        calls: [...frame.calls, name],
      });
    if (isInline || !isKnown(operand)) return this.giveUp(frame.script, state);
    return this.runProgram([resolvePath(state, operand), ...rest], state, frame, where);
  }

  private runFile(path: string, args: readonly string[], state: ScriptState, frame: Frame, where: string): Outcome {
    const call = [path, ...args].join(" ");
    // A script that runs itself again, to drop its privileges, then takes the other branch.
    if (frame.calls.includes(call)) return ended;
    // Evenkeel's own check only reads.
    if (path.startsWith(`${startCheckDirectory}/`)) return decide(state, null);
    const isMounted = this.definition.mountedPaths.some((mounted) => `${path}/`.startsWith(`${mounted}/`));
    const application = isMounted ? null : findBitnamiApplication(path);
    if (application !== null)
      return path.endsWith("/entrypoint.sh") && args.length > 0
        ? this.runProgram(
            args[0] === "/run.sh" ? [path.replace("/entrypoint.sh", "/run.sh"), ...args.slice(1)] : args,
            state,
            frame,
            where,
          )
        : decide({ ...state, ...predictBitnamiStart(application, state, args, (file) => this.readText(file)) }, true);
    const text = this.readText(path) ?? unknownText;
    if (this.files.get(path)?.kind === "binary" && /^(\/usr)?\/s?bin\//.test(path)) return decide(state, null);
    if (!isKnown(text) || /^#!(?!.*sh\b)/.test(text)) {
      const outcome = frame.isOfficial && path !== state.args[0] ? decide(state, null) : this.giveUp(path, state);
      const wrapped = findKnownProgram(this.programs, args[0] ?? "");
      return wrapped?.startsServer === true ? this.runProgram(args, state, frame, where) : outcome;
    }
    const isOfficial = isVendorScript(this.programs, path, text);
    // The script that each image or runit service has counts as checked if all its commands are understood.
    if (!isOfficial && !/^(docker-entrypoint\.sh|run)$/.test(getFileName(path))) this.unchecked.add(path);
    const named = setVariable(setVariable(state, "0", path), "BASH_SOURCE", path);
    return this.runChild(text, args, named, {
      ...frame,
      script: path,
      caller: where,
      isFile: true,
      isOfficial,
      calls: [...frame.calls, call],
    });
  }

  private runChild(text: string, args: readonly string[], state: ScriptState, frame: Frame): Outcome {
    const exits: Outcome[] = [];
    const outcome = join(this.runText(text, { ...state, args }, { ...frame, exits }), ...exits);
    return restore(outcome, { variables: state.variables, args: state.args });
  }

  private sourceFile(path: string, state: ScriptState, frame: Frame): Outcome {
    const text = this.readText(path);
    if (text === null) return decide(state, false);
    if (!isKnown(text))
      return frame.isOfficial ? decide(state, null) : this.giveUp(frame.script, { ...state, hasUnreadVariables: true });
    const inner: Frame = { ...frame, script: path, isFile: true, returns: [], calls: [...frame.calls, `. ${path}`] };
    return join(this.runText(text, state, inner), ...inner.returns);
  }

  private runText(text: string, state: ScriptState, frame: Frame): Outcome {
    try {
      return this.walk(parseShellScript(text), state, frame);
    } catch (error) {
      // A RangeError comes from nesting or text that outgrows the runtime's limits.
      if (error instanceof UnsupportedScriptError || error instanceof RangeError)
        return this.giveUp(frame.script, state);
      throw error;
    }
  }

  private giveUp(script: string, state: ScriptState): Outcome {
    this.unchecked.add(script);
    return decide(state, null);
  }

  /** Returns null if the file does not exist. */
  private readText(path: string): string | null {
    if (!path.includes("*")) this.wanted.add(path);
    const file = this.files.get(path);
    return file?.kind === "absent" ? null : file?.kind === "text" ? file.text : unknownText;
  }
}
