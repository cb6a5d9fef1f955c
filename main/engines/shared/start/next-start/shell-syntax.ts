// Parses the part of sh and bash that start scripts use. Words keep their quotes, and are expanded when they are used.

export interface Redirections {
  readonly output?: { readonly path: string; readonly appends: boolean };
  readonly document?: { text: string };
}

export type ShellNode =
  | ({ readonly kind: "command"; readonly words: readonly string[]; readonly line: number } & Redirections)
  | ({ readonly kind: "redirected"; readonly body: ShellNode } & Redirections)
  | { readonly kind: "list" | "pipe"; readonly items: readonly ShellNode[] }
  | { readonly kind: "&&" | "||"; readonly left: ShellNode; readonly right: ShellNode }
  | { readonly kind: "not" | "subshell"; readonly body: ShellNode }
  | { readonly kind: "if"; readonly test: ShellNode; readonly body: ShellNode; readonly otherwise: ShellNode }
  | { readonly kind: "while" | "until"; readonly test: ShellNode; readonly body: ShellNode }
  | { readonly kind: "for"; readonly name: string; readonly words: readonly string[]; readonly body: ShellNode }
  | { readonly kind: "case"; readonly word: string; readonly arms: readonly CaseArm[] }
  | { readonly kind: "function"; readonly name: string; readonly body: ShellNode };

export interface CaseArm {
  readonly patterns: readonly string[];
  readonly body: ShellNode;
}

/** The script is malformed, or too involved to follow. */
export class UnsupportedScriptError extends Error {}

interface Token {
  readonly text: string;
  readonly isWord: boolean;
  readonly line: number;
  readonly document: { text: string };
}

const closers: Readonly<Record<string, string>> = { "(": ")", "{": "}" };

/** Returns the index after the quotation, substitution or single character that starts at `from`. */
export function skipWordPart(text: string, from: number, isQuoted = false): number {
  const first = text.charAt(from);
  if (first === "\\") return from + 2;
  if (first === "$" && text.charAt(from + 1) in closers) return skipEnclosed(text, from + 1);
  return first === "`" || (!isQuoted && (first === '"' || first === "'")) ? skipEnclosed(text, from) : from + 1;
}

function skipEnclosed(text: string, from: number): number {
  const opener = text.charAt(from);
  for (let at = from + 1; at < text.length;) {
    if (text[at] === (closers[opener] ?? opener)) return at + 1;
    if (opener === "'") at++;
    else if (opener === "(" && text[at] === "(") at = skipEnclosed(text, at);
    else if (opener === "(" && /\s#/.test(text.slice(at - 1, at + 1))) at = findLineEnd(text, at);
    else at = skipWordPart(text, at, opener === '"');
  }
  throw new UnsupportedScriptError();
}

function findLineEnd(text: string, from: number): number {
  const end = text.indexOf("\n", from);
  return end < 0 ? text.length : end;
}

function findWordEnd(text: string, from: number): number {
  if (text.startsWith("((", from)) return skipEnclosed(text, from);
  if (/^[<>]\(/.test(text.slice(from, from + 2))) return skipEnclosed(text, from + 1);
  let at = from;
  while (at < text.length && !/[\s;&|<>()]/.test(text.charAt(at)))
    at = text.startsWith("=(", at) ? skipEnclosed(text, at + 1) : skipWordPart(text, at);
  return at;
}

export function splitTokens(text: string): readonly Token[] {
  const tokens: Token[] = [];
  const delimiters: Token[] = [];
  const blank = /(?:[^\S\n]|\\\n)+|#.*/y;
  const operator = /\n|;;&?|&&|\|[|&]?|&>>?|\d?(?:<<[<-]?|>>|[<>]&|[<>](?!\())|[;&)]|\((?!\()/y;
  for (let at = 0, line = 1, end = 0; at < text.length; line += text.slice(at, end).split("\n").length - 1, at = end) {
    blank.lastIndex = operator.lastIndex = at;
    if (blank.test(text)) {
      end = blank.lastIndex;
      continue;
    }
    const isWord = !operator.test(text);
    end = isWord ? findWordEnd(text, at) : operator.lastIndex;
    const token = { text: text.slice(at, end), isWord, line, document: { text: "" } };
    if (/^<<-?$/.test(tokens.at(-1)?.text ?? "")) delimiters.push(token);
    tokens.push(token);
    if (token.text === "\n") for (const delimiter of delimiters.splice(0)) end = readDocument(text, end, delimiter);
  }
  return tokens;
}

/** Fills in the here-document that starts at `from`, and returns the index after it. */
function readDocument(text: string, from: number, delimiter: Token): number {
  const lines = text.slice(from).split("\n");
  const count = lines.findIndex((line) => line.trim() === delimiter.text.replace(/['"\\]/g, ""));
  if (count < 0) throw new UnsupportedScriptError();
  delimiter.document.text = lines.slice(0, count).join("\n");
  return from + lines.slice(0, count + 1).join("\n").length + 1;
}

/** Throws UnsupportedScriptError. */
export function parseShellScript(text: string): ShellNode {
  return new Parser(splitTokens(text)).parseList("");
}

class Parser {
  private at = 0;
  private readonly tokens: readonly Token[];
  constructor(tokens: readonly Token[]) {
    this.tokens = tokens;
  }

  /** Parses up to one of `ends`, which is left unread. The empty string is the end of the script. */
  parseList(...ends: readonly string[]): ShellNode {
    const items: ShellNode[] = [];
    for (this.skipSeparators(); !ends.includes(this.peek()); this.skipSeparators()) {
      const body = this.parseChain();
      items.push(this.accept("&") ? { kind: "subshell", body } : body);
    }
    return { kind: "list", items };
  }

  private peek(): string {
    return this.tokens[this.at]?.text ?? "";
  }

  private take(): Token {
    const token = this.tokens[this.at++];
    if (token === undefined) throw new UnsupportedScriptError();
    return token;
  }

  private accept(...texts: readonly string[]): boolean {
    if (!texts.includes(this.peek())) return false;
    this.at++;
    return true;
  }

  private skipSeparators(): void {
    while (this.peek() === "\n" || this.peek() === ";") this.at++;
  }

  private takeThrough(end: string): readonly Token[] {
    const tokens: Token[] = [];
    while (!this.accept(end)) tokens.push(this.take());
    return tokens;
  }

  private takeWordsThrough(end: string): readonly string[] {
    return this.takeThrough(end).flatMap(({ text, isWord }) => (isWord ? [text] : []));
  }

  private parseThrough(end: string): ShellNode {
    const list = this.parseList(end);
    this.take();
    return list;
  }

  private parseChain(): ShellNode {
    let left = this.parsePipe();
    for (let kind = this.peek(); kind === "&&" || kind === "||"; kind = this.peek()) {
      this.take();
      left = { kind, left, right: this.parsePipe() };
    }
    return left;
  }

  private parsePipe(): ShellNode {
    this.skipSeparators();
    if (this.accept("!")) return { kind: "not", body: this.parsePipe() };
    const first = this.parseCommand();
    const items = [first];
    while (this.accept("|", "|&")) items.push(this.parseCommand());
    return items.length === 1 ? first : { kind: "pipe", items };
  }

  private parseCommand(): ShellNode {
    this.skipSeparators();
    const body = this.parseCompound();
    if (body !== null) return { kind: "redirected", body, ...this.parseRedirections() };
    const from = this.at;
    const line = this.tokens[from]?.line ?? 0;
    const words = this.peek() === "[[" ? this.takeThrough("]]").map(({ text }) => text) : [];
    const redirections = this.parseRedirections();
    const isTest = words.length > 0;
    while (!isTest && this.tokens[this.at]?.isWord) {
      words.push(this.take().text);
      Object.assign(redirections, this.parseRedirections());
    }
    if (this.at === from) throw new UnsupportedScriptError();
    return { kind: "command", words, line, ...redirections };
  }

  private parseRedirections(): Redirections {
    const found: Redirections = {};
    while (this.tokens[this.at]?.isWord === false && /[<>]/.test(this.peek())) {
      const operator = this.take().text;
      const { text: path, document } = this.take();
      if (/^[1&]?>>?$/.test(operator)) Object.assign(found, { output: { path, appends: operator.endsWith(">>") } });
      if (/^<<-?$/.test(operator)) Object.assign(found, { document });
    }
    return found;
  }

  private parseCompound(): ShellNode | null {
    if (this.accept("{")) return this.parseThrough("}");
    if (this.accept("(")) return { kind: "subshell", body: this.parseThrough(")") };
    if (this.accept("if")) return this.parseIf();
    if (this.accept("case")) return this.parseCase();
    for (const kind of ["while", "until"] as const)
      if (this.accept(kind)) return { kind, test: this.parseThrough("do"), body: this.parseThrough("done") };
    if (this.accept("for")) {
      const [name = "", keyword, ...listed] = this.takeWordsThrough("do");
      const implied = name.startsWith("((") ? `$${name}` : '"$@"';
      return { kind: "for", name, words: keyword === "in" ? listed : [implied], body: this.parseThrough("done") };
    }
    const isFunction = this.tokens[this.at + 1]?.text === "(" && this.tokens[this.at + 2]?.text === ")";
    if (!this.accept("function") && !isFunction) return null;
    const name = this.take().text;
    if (this.accept("(")) this.take();
    return { kind: "function", name, body: this.parseCommand() };
  }

  private parseIf(): ShellNode {
    const branch = { kind: "if", test: this.parseThrough("then"), body: this.parseList("elif", "else", "fi") } as const;
    if (this.accept("elif")) return { ...branch, otherwise: this.parseIf() };
    this.accept("else");
    return { ...branch, otherwise: this.parseThrough("fi") };
  }

  private parseCase(): ShellNode {
    const [word = ""] = this.takeWordsThrough("in");
    const arms: CaseArm[] = [];
    for (this.skipSeparators(); !this.accept("esac"); this.skipSeparators()) {
      arms.push({ patterns: this.takeWordsThrough(")"), body: this.parseList(";;", "esac") });
      this.accept(";;");
    }
    return { kind: "case", word, arms };
  }
}
