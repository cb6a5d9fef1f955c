// Expands shell words and evaluates tests without running anything.
import { skipWordPart, splitTokens } from "./shell-syntax";

/** Stands for text that only running the script would show. No shell word can contain this character. */
export const unknownText = "\0";
const fieldBreak = "\uE000";
const quoteMark = "\uE001";

/** Null means that it cannot be decided. */
export type Truth = boolean | null;

export interface WordScope {
  readonly args: readonly string[];
  get(name: string): string;
  set(name: string, value: string): void;
  testFile(path: string): Truth;
}

export function isKnown(text: string): boolean {
  return !text.includes(unknownText);
}

export function negate(truth: Truth): Truth {
  return truth === null ? null : !truth;
}

export function isAnyTrue(truths: readonly Truth[]): Truth {
  return truths.includes(true) || (truths.includes(null) ? null : false);
}

/** Expands a word to its fields. File name patterns stay as they are. */
export function expandWord(word: string, scope: WordScope): readonly string[] {
  if (/^"\$(@|\{@\})"$/.test(word)) return scope.args;
  const fields = expandParts(word, scope, false).split(fieldBreak);
  return fields.filter((field) => field !== "").map((field) => field.replaceAll(quoteMark, ""));
}

/** Expands the value of an assignment. An array becomes its elements, separated by spaces. */
export function expandValue(word: string, scope: WordScope): string {
  return (/^\(.*\)$/s.test(word) ? expandLine(word.slice(1, -1), scope) : expandWord(word, scope)).join(" ");
}

export function expandDocument(text: string, scope: WordScope): string {
  return text.replace(/\$\w+|\$\{[^{}'"`]*\}/g, (word) => expandValue(word, scope));
}

function expandLine(line: string, scope: WordScope): readonly string[] {
  return splitTokens(line).flatMap(({ text }) => (text === "\n" ? [] : expandWord(text, scope)));
}

function expandParts(text: string, scope: WordScope, isQuoted: boolean): string {
  let result = "";
  for (let at = 0; at < text.length;) {
    const part =
      /^\$(?:[A-Za-z_]\w*|[\d@*#?$!])/.exec(text.slice(at))?.[0] ?? text.slice(at, skipWordPart(text, at, isQuoted));
    at += part.length;
    if (part.length === 1) result += part;
    else if (part.startsWith("\\")) result += isQuoted && /\w/.test(part) ? part : part.slice(1).replace("\n", "");
    else if (part.startsWith("'")) result += quoteMark + part.slice(1, -1);
    else if (part.startsWith('"')) result += quoteMark + expandParts(part.slice(1, -1), scope, true);
    else {
      const value = /^(`|\$\()/.test(part)
        ? predictOutput(expandLine(part.replace(/^(`|\$\()/, "").slice(0, -1), scope), scope)
        : expandParameter(part.startsWith("${") ? part.slice(2, -1) : part.slice(1), scope);
      result += isQuoted && !part.endsWith("[@]}") ? value : value.replace(/\s+/g, fieldBreak);
    }
  }
  return result;
}

function predictOutput([program, ...args]: readonly string[], scope: WordScope): string {
  const path = args.find((word) => !word.startsWith("-")) ?? unknownText;
  if (args.includes("|")) return unknownText;
  if (program === "hostname" && args.length === 0) return scope.get("HOSTNAME");
  if (program === "dirname" && isKnown(path))
    return path.includes("/") ? path.slice(0, path.lastIndexOf("/")) || "/" : ".";
  if (program === "which" || (program === "command" && args[0] === "-v")) return path;
  // The listing of a directory that holds data is unknown, but not empty.
  return program === "ls" && scope.testFile(`${path}/*`) === true ? `-${unknownText}` : unknownText;
}

function expandParameter(expression: string, scope: WordScope): string {
  const [, name, operator = "", operand = ""] =
    /^(\w+|[@*]|#$)(?:\[[@*]\])?(:?[-=+?]|[#%])?(.*)$/s.exec(expression) ?? [];
  if (name === undefined) return unknownText;
  const value = getParameter(name, scope);
  if (operator.endsWith("?") || operator + operand === "") return value;
  if (!isKnown(value)) return unknownText;
  if (operator + operand === "[0]") return value.replace(/ .*/s, "");
  if (operator === "") return operand === ":0:1" ? value.slice(0, 1) : unknownText;
  const other = expandValue(operand, scope);
  if (operator.endsWith("+")) return value === "" ? "" : other;
  if (operator.endsWith("=") && value === "") scope.set(name, other);
  if (/[-=]/.test(operator)) return value || other;
  if (/[*?[#%]/.test(other) || !isKnown(other)) return unknownText;
  if (operator === "#") return value.startsWith(other) ? value.slice(other.length) : value;
  return value.endsWith(other) ? value.slice(0, value.length - other.length) : value;
}

function getParameter(name: string, scope: WordScope): string {
  const { args } = scope;
  if (name === "@" || name === "*") return args.join(" ");
  if (name === "#") return args.every(isKnown) ? String(args.length) : unknownText;
  return /^[1-9]/.test(name) ? (args[Number(name) - 1] ?? (args.every(isKnown) ? "" : unknownText)) : scope.get(name);
}

export function matchPattern(text: string, pattern: string): Truth {
  if (pattern === "*") return true;
  // Many stars would make the regular expression slow.
  if (!isKnown(text + pattern) || pattern.includes("[") || pattern.split("*").length > 4) return null;
  const source = pattern
    .replace(/[^\w*?]/g, "\\$&")
    .replaceAll("?", ".")
    .replaceAll("*", ".*");
  return new RegExp(`^${source}$`, "s").test(text);
}

/** Evaluates the expanded arguments of `test`, `[` or `[[`. */
export function evaluateTest(words: readonly string[], scope: WordScope): Truth {
  if (words.includes("(")) return null;
  const evaluateSides = (at: number): readonly Truth[] =>
    [words.slice(0, at), words.slice(at + 1)].map((side) => evaluateTest(side, scope));
  const orAt = words.findIndex((word) => word === "-o" || word === "||");
  if (orAt > 0) return isAnyTrue(evaluateSides(orAt));
  const andAt = words.findIndex((word) => word === "-a" || word === "&&");
  if (andAt > 0) return negate(isAnyTrue(evaluateSides(andAt).map(negate)));
  const [first = "", second = "", third = ""] = words;
  if (first === "!") return negate(evaluateTest(words.slice(1), scope));
  if (words.length <= 1) return isFilled(first);
  if (words.length === 3 && ["=", "==", "-eq"].includes(second)) return matchPattern(first, third);
  if (words.length === 3 && ["!=", "-ne"].includes(second)) return negate(matchPattern(first, third));
  if (words.length > 2) return null;
  if (first === "-n") return isFilled(second);
  if (first === "-z") return negate(isFilled(second));
  return /^-[defrsx]$/.test(first) ? scope.testFile(second) : null;
}

function isFilled(text: string): Truth {
  return text.replaceAll(unknownText, "") !== "" || (text === "" ? false : null);
}
