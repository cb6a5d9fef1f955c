// Reads and writes the YAML of a configuration file, and finds the line of a value.
import {
  Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  parseDocument,
  visit,
  type YAMLError,
} from "yaml";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { customCommandFields } from "../../../contract/logic/custom-commands";
import { isRecord } from "../../base/files/format-version";
import { yamlErrorMessageCodes } from "../../fleet/import/yaml-reader";
import type { ConfigPath } from "./mistakes";

export interface ConfigFile {
  readonly document: Record<string, unknown>;
  /** The `file:PATH` of each custom command. */
  readonly references: readonly { readonly text: string; readonly line: number }[];
  /** Returns the line of the deepest part of the path that the file has. */
  readonly findLine: (path: ConfigPath) => number;
}

export interface LineProblem {
  readonly line: number;
  readonly message: Message;
}

/** Enough for one alias at each host of a large fleet. */
const maxAliasCount = 20_000;

export function parseConfigFile(text: string): ConfigFile | LineProblem {
  const lineCounter = new LineCounter();
  const yaml = parseDocument(normalizeSpaces(text), { lineCounter, merge: true, logLevel: "error" });
  const getLine = (node: unknown): number => lineCounter.linePos((isNode(node) && node.range?.[0]) || 0).line;
  // An unknown tag, such as Ansible's `!vault`, is only a warning to the parser.
  const [error] = [...yaml.errors, ...yaml.warnings.filter(({ code }) => code === "TAG_RESOLVE_FAILED")];
  if (error !== undefined) return { line: error.linePos?.[0].line ?? 1, message: describeSyntaxError(error) };

  keepWrittenNumbers(yaml);
  let content: unknown;
  try {
    content = JSON.parse(JSON.stringify(yaml.toJS({ maxAliasCount })));
  } catch {
    // An alias that is undefined, circular, merged although it is no mapping, or expanded too often.
    return { line: getLine(findBadAlias(yaml)), message: describeSyntaxError({ code: "BAD_ALIAS" }) };
  }
  if (!isRecord(content)) return { line: getLine(yaml.contents), message: createMessage("config/not-a-configuration") };
  return {
    document: content,
    references: listReferences(yaml, getLine),
    findLine: (path) => getLine(findNode(yaml, yaml.contents, path) ?? yaml.contents),
  };
}

/** Text that was copied from a web page has no-break spaces, which YAML takes for letters. */
function normalizeSpaces(text: string): string {
  return text
    .replace(/\r\n?/g, "\n")
    .replace(/^[ \u00a0-]*(?:[^\s:]+\u00a0?:\u00a0*)?/gm, (head) => head.replaceAll("\u00a0", " "));
}

function describeSyntaxError({ code }: Pick<YAMLError, "code">): Message {
  if (code === "DUPLICATE_KEY") return createMessage("config/repeated");
  return createMessage("import/yaml-broken", { problem: yamlErrorMessageCodes[code] });
}

/** Rack `01` and version `1.10` are names, which would lose a digit as numbers. */
function keepWrittenNumbers(yaml: Document): void {
  visit(yaml, {
    Scalar: (_key, node) => {
      if (typeof node.value === "number" && node.source !== String(node.value)) node.value = node.source;
    },
  });
}

function findBadAlias(yaml: Document): unknown {
  const aliases: unknown[] = [];
  visit(yaml, { Alias: (_key, node) => void aliases.push(node) });
  return aliases.find((one) => isAlias(one) && one.resolve(yaml) === undefined) ?? aliases[0];
}

function listReferences(yaml: Document, getLine: (node: unknown) => number): ConfigFile["references"] {
  const references: { text: string; line: number }[] = [];
  visit(yaml, {
    Pair: (_key, { key, value }) => {
      if (!isScalar(key) || !customCommandFields.has(String(key.value)) || !isScalar(value)) return;
      if (String(value.value).startsWith("file:")) references.push({ text: String(value.value), line: getLine(key) });
    },
  });
  return references;
}

function findNode(yaml: Document, parent: unknown, [step, ...rest]: ConfigPath): unknown {
  if (step === undefined) return undefined;
  const node = isAlias(parent) ? parent.resolve(yaml) : parent;
  if (isSeq(node)) return findNode(yaml, node.items[Number(step)], rest) ?? node.items[Number(step)];
  const pair = isMap(node) ? node.items.find(({ key }) => isScalar(key) && String(key.value) === step) : undefined;
  return pair && (findNode(yaml, pair.value, rest) ?? pair.key);
}

/** Quotes what a YAML 1.1 reader such as Ansible would take for another type, as it does `on` and `22:30`. */
export function formatConfigFile(document: Readonly<Record<string, unknown>>): string {
  const yaml = new Document(document, { compat: "yaml-1.1", aliasDuplicateObjects: false });
  visit(yaml, {
    Seq: (_key, node) => {
      node.flow = node.items.every(isScalar);
    },
  });
  return yaml.toString({ flowCollectionPadding: false, lineWidth: 120 });
}
