import type { HealthLevel } from "../../../contract/model/health";
import { formatMessage } from "../../../contract/i18n/format-message";
import type { Catalogue, Language, Message } from "../../../contract/i18n/message";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import { commonMessages } from "../../common-messages";
import type { CommandDeps, CommandOutput } from "./context";

const knownMessages: Record<Language, Catalogue> = { ...commonMessages };

/** Adds the messages of the core that answers a command. Until then, those of the engines are unknown. */
export function addMessages(language: Language, messages: Catalogue): void {
  knownMessages[language] = { ...messages, ...knownMessages[language] };
}

export function getKnownMessages(language: Language): Catalogue {
  return knownMessages[language];
}

/**
 * Creates the output functions for a CLI command. The caller must call `finish` at the end. With `--json`, `finish`
 * prints the buffered text lines as JSON if the command produced no JSON result.
 */
export function createOutput(
  deps: CommandDeps,
  language: Language,
  { isJson, isPlain }: { readonly isJson: boolean; readonly isPlain: boolean },
): CommandOutput & { readonly finish: (exitCode: number) => void } {
  /** Text lines buffered in `--json` mode. Null once JSON data has been printed. */
  let bufferedLines: string[] | null = [];
  let lastError = "";
  const data = (value: unknown): void => {
    if (!isJson) return;
    bufferedLines = null;
    deps.out(encodeJson(value));
  };
  const styled = (line: string): void => void (isJson ? bufferedLines?.push(line) : deps.out(line));
  const { write = (bytes: Buffer) => deps.out(bytes.toString()) } = deps;
  return {
    deps: {
      ...deps,
      hasColour: deps.hasColour === true && !isPlain && !isJson,
      showProgress: isPlain || isJson ? undefined : deps.showProgress,
      // Join lines and escape control characters, because the output contains untrusted host and cluster names.
      out: (line) => styled(toOneLine(line)),
      err: (line) => deps.err((lastError = toOneLine(line))),
      write: (bytes) => {
        bufferedLines = null;
        write(bytes);
      },
    },
    translate: (one) => formatMessage(knownMessages[language], language, one),
    language,
    isJson,
    data,
    styled,
    finish: (exitCode) => {
      if (bufferedLines === null) return;
      const message = bufferedLines.join("\n").replace(/^EVENKEEL UNKNOWN - /, "") || lastError;
      data(exitCode === 3 ? { error: { code: null, message } } : { messages: bufferedLines });
    },
  };
}

export function toOneLine(text: string): string {
  return escapeInvisibleChars(text.replace(/\r?\n[ \t]*/g, " "));
}

/**
 * Encodes JSON and also escapes C1 control characters and direction marks, which JSON.stringify keeps and a terminal
 * would interpret.
 */
function encodeJson(value: unknown): string {
  return JSON.stringify(value).replace(/[\u007f-\u009f\u200e\u200f\u2028-\u202e\u2066-\u2069]/g, (character) => {
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  });
}

export interface MessageWithTranslatedText extends Message {
  readonly text: string;
}

/** Converts a message for `--json` output: `code` and `facts` are for scripts, and `text` is for display. */
export function addTranslatedText({ translate }: CommandOutput, one: Message): MessageWithTranslatedText {
  return { code: one.code, facts: one.facts, text: translate(one) };
}

export function isKnownMessageCode(code: string): boolean {
  return Object.values(knownMessages).some((messages) => Object.hasOwn(messages, code));
}

export type TableCell = string | { readonly text: string; readonly level: HealthLevel };

const ansiColours: Readonly<Record<HealthLevel, number>> = {
  ok: 32,
  watch: 36,
  degraded: 33,
  critical: 31,
  unknown: 35,
};

/** Returns a level as the terminal shows it. Stored data and JSON call a warning `watch`. */
export function nameLevel(level: HealthLevel): string {
  return level === "watch" ? "warning" : level;
}

/** Prints aligned columns under a heading. The last column is not padded, so it may hold long text. */
export function printTable({ deps, styled }: CommandOutput, rows: readonly (readonly TableCell[])[]): void {
  const texts = rows.map((row) =>
    row.map((cell) => toOneLine(typeof cell === "string" ? cell : cell.text).replaceAll("\t", " ")),
  );
  const widths = (texts[0] ?? []).map((_heading, column) =>
    texts.reduce((widest, row) => Math.max(widest, measureTerminalWidth(row[column] ?? "")), 0),
  );
  for (const [index, row] of rows.entries()) {
    const cells = row.map((cell, column) => {
      const text = texts[index]?.[column] ?? "";
      const shown =
        typeof cell === "string" || !deps.hasColour ? text : `\u001b[${ansiColours[cell.level]}m${text}\u001b[0m`;
      return shown + " ".repeat((widths[column] ?? 0) - measureTerminalWidth(text));
    });
    styled(cells.join("  ").trimEnd());
  }
}

/** Returns the width of a text in terminal columns. East Asian wide and full-width characters take two columns. */
export function measureTerminalWidth(text: string): number {
  const wide = text.match(/[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60]/g);
  return text.length + (wide?.length ?? 0);
}
