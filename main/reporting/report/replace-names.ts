// Replaces names and addresses in every text of a report, and leaves the words that Evenkeel itself defines.
import { isIP } from "node:net";
import type { Catalogue } from "../../../contract/i18n/message";
import { removedMarker } from "../../../contract/logic/custom-commands";
import { breakdownSchema } from "../../../contract/model/parts";

export interface Aliases {
  /** By name. These are replaced wherever they stand as a word or as a part of a compound, in any case. */
  readonly names: ReadonlyMap<string, string>;
  /** A name such as `kafka` is also a word of paths and units, so it is replaced only in the fields that hold names. */
  readonly commonNames: ReadonlyMap<string, string>;
}

/** Evenkeel defines the values of these fields, so they stay even if a name equals one. */
const identifierFields = new Set([
  "code",
  "kind",
  "engine",
  "tool",
  "tools",
  "schema",
  "state",
  "level",
  "health",
  "balance",
  "consistency",
  "states",
  "action",
  "unit",
  "outcome",
  "language",
  "question",
  "answer",
  "environment",
]);
const nameFieldPattern = /name|cluster|node|member|host|operator|place|target|notObserved|joined|left/i;
/** What an operator has typed in these can name anything. */
const freeTextFields = new Set(["reason", "note", "statement"]);
/** A server's own lines name accounts and programs that no inventory lists. */
const quotingFields = new Set(["quotes", "lastErrors", "logLines"]);
const addressPattern = String.raw`\b\d{1,3}(?:\.\d{1,3}){3}\b|(?<![\w:])(?:[\da-f]{0,4}:){2,7}[\da-f]{0,4}(?![\w:]|\.\d)`;

/** A name may look like a code, as `prod/orders` does, so only the catalogue tells them apart. */
export function replaceNames<T>(data: T, aliases: Aliases, catalogue: Catalogue): T {
  const isMessageCode = (text: string): boolean => Object.hasOwn(catalogue, text);
  const replaceText = createTextReplacer(aliases.names);
  const freeTexts = new Set(listFreeTexts(data).filter((text) => !isMessageCode(text)));
  const namespaces = new Set(Object.keys(catalogue).map((code) => code.split("/")[0]));
  const codeLikeNames = [...aliases.names.keys()].filter((name) => name.includes("/"));
  // Metrics and actions have codes without a message.
  const hasCodeForm = (text: string): boolean => /^[a-z-]+\/[\w.-]+$/.test(text) && namespaces.has(text.split("/")[0]);
  const isCode = (text: string): boolean =>
    isMessageCode(text) || (hasCodeForm(text) && !codeLikeNames.some((name) => text.startsWith(name)));
  const replaceValue = (text: string, field: string, isFact: boolean): string => {
    if (freeTextFields.has(field) && freeTexts.has(text)) return removedMarker;
    if (isCode(text) || isIdentifier(text, field, isFact)) return text;
    return (nameFieldPattern.test(field) ? aliases.commonNames.get(text) : undefined) ?? replaceText(text);
  };
  const walk = (value: unknown, field: string, isFact: boolean): unknown => {
    if (typeof value === "string") return replaceValue(value, field, isFact);
    if (isLargestParts(value, field) || (Array.isArray(value) && quotingFields.has(field))) return [];
    if (Array.isArray(value)) return value.map((one) => walk(one, field, isFact));
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, walk(one, name, field === "facts")]));
  };
  return walk(data, "", false) as T;
}

/** They name the accounts, hosts and programs of clients, which no inventory lists. */
function isLargestParts(value: unknown, field: string): boolean {
  return field === "parts" && Array.isArray(value) && value.some((one) => breakdownSchema.safeParse(one).success);
}

/** A message's parameter of the same name can be any text, such as the `unit` of systemd. */
function isIdentifier(text: string, field: string, isFact: boolean): boolean {
  return identifierFields.has(field) && (!isFact || (field !== "unit" && /^[a-z]+$/.test(text)));
}

/** A message's parameter may repeat such a text, but may also be one of Evenkeel's words. */
function listFreeTexts(data: unknown, field = ""): readonly string[] {
  if (typeof data === "string") return freeTextFields.has(field) && data !== "" ? [data] : [];
  if (typeof data !== "object" || data === null || field === "facts") return [];
  return Object.entries(data).flatMap(([name, one]) => listFreeTexts(one, Array.isArray(data) ? field : name));
}

function createTextReplacer(names: ReadonlyMap<string, string>): (text: string) => string {
  const written = [...names].flatMap(([name, alias]) => listSpellings(name).map((one) => [one, alias] as const));
  const aliases = new Map([...written.map(([one, alias]) => [one.toLowerCase(), alias] as const), ...written]);
  // One name may begin with another. An address comes before a name such as `10`, and after one such as `10.0.0.1:6379`.
  const sorted = written.map(([one]) => one).toSorted((one, other) => other.length - one.length);
  const hasAddress = (name: string): boolean => /\d\.\d+\.\d+\.\d|:.*:/.test(name);
  const others = sorted.filter((one) => !hasAddress(one)).map(matchName);
  const pattern = new RegExp([...sorted.filter(hasAddress).map(matchName), addressPattern, ...others].join("|"), "gi");
  const otherPattern = new RegExp(others.join("|") || "(?!)", "gi");
  const addresses = new Map<string, string>();
  const findAlias = (text: string): string | undefined => aliases.get(text) ?? aliases.get(text.toLowerCase());
  const replaceAddress = (text: string): string => {
    if (isIP(text) === 0) return text.replace(otherPattern, (name) => findAlias(name) ?? removedMarker);
    if (/^(?:127\.|0\.0\.0\.0$|::1?$)/.test(text)) return text;
    const alias = addresses.get(text) ?? `address-${addresses.size + 1}`;
    addresses.set(text, alias);
    return alias;
  };
  return (text) => text.replace(pattern, (found) => findAlias(found) ?? replaceAddress(found));
}

/** As it is written in a JSON response, a URL and a quoted word of a shell. */
function listSpellings(name: string): readonly string[] {
  // Half a surrogate pair cannot be encoded, and the buffer replaces it.
  const inUrl = encodeURIComponent(Buffer.from(name).toString());
  return [...new Set([name, JSON.stringify(name).slice(1, -1), inUrl, name.replaceAll("'", String.raw`'\''`)])];
}

/** `db1` is found in `db1_slot` and after the `\n` of a JSON text, but not in `db10`. */
function matchName(name: string): string {
  const before = /^[a-z\d]/i.test(name) ? String.raw`(?:(?<![a-z\d])|(?<=\\[nrt]))` : "";
  const after = /[a-z\d]$/i.test(name) ? String.raw`(?![a-z\d])` : "";
  return before + name.replace(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`) + after;
}
