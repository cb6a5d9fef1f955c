import { IntlMessageFormat } from "intl-messageformat";
import { metricUnitSchema } from "../model/metric";
import { formatValueWithUnit, isSmallCount, placeholderFormatters } from "./format";
import type { Catalogue, MessageParam, Language, Message } from "./message";

/**
 * A message parameter can be the code of another message, which is then expanded in place. Two levels are expanded, because
 * a finding that is built from parts can itself be quoted.
 */
const maxNestingDepth = 2;

/**
 * Optional message parameters that choose between variants of a text, such as the advice for one replication topology.
 * Messages stored by older releases lack these parameters and get the general text.
 */
const optionalSelectors = ["topology", "cause"];

/**
 * Matches a placeholder: the parameter name, optionally followed by an ICU plural or select clause or by a format name.
 */
export const placeholderPattern =
  /\{\{\s*([A-Za-z0-9]+)\s*(?:,\s*(?:((?:plural|select)\s*,(?:[^{}]|\{[^{}]*\})+)|([A-Za-z]+)\s*))?\}\}/g;

/**
 * Formats a message. Templates refer to parameters as `{{name}}` or `{{name, format}}` and support ICU `plural` and
 * `select`, as in `{{count, plural, one {# server} other {# servers}}}`. A parameter that is itself a message code,
 * such as a role, is replaced by that message, filled with the same parameters. An empty parameter is shown as "none"
 * and a missing one as "(not reported)". A code without a template, as in an old journal, is printed with its parameters.
 */
export function formatMessage(catalogue: Catalogue, language: Language, message: Message, timeZone?: string): string {
  const text = renderTemplate(
    catalogue,
    language,
    replaceClosedPortError(catalogue, message),
    () => getMessageTemplate(catalogue, "assess/not-told") ?? "…",
    timeZone,
  );
  // A shortened list that ends a sentence needs no full stop after its ellipsis.
  return text.endsWith(", ….") ? text.slice(0, -1) : text;
}

/**
 * Replaces the SSH client's obscure errors for a closed port or socket with plain words. This is done at display time so
 * that stored messages are also improved.
 */
function replaceClosedPortError(catalogue: Catalogue, message: Message): Message {
  const { code, facts } = message;
  if (code !== "ssh/dial-refused") return message;
  const plain = plainDialErrors.find(({ pattern }) => pattern.test(String(facts["problem"])));
  return plain !== undefined && Object.hasOwn(catalogue, plain.code) ? { code: plain.code, facts } : message;
}

const plainDialErrors = [
  { pattern: /Connection refused$/i, code: "report/port-closed" },
  // OpenSSH says only "open failed" both for a Unix socket that is gone and for a forbidden forwarding.
  { pattern: /(?:^|: )open failed$/i, code: "report/open-failed" },
];

/** Lists the placeholders for which a message has no parameter. Used by tests. */
export function listUnfilledPlaceholders(catalogue: Catalogue, message: Message): readonly string[] {
  const names: string[] = [];
  renderTemplate(catalogue, "en", message, (name) => (names.push(name), ""));
  return names;
}

function renderTemplate(
  catalogue: Catalogue,
  language: Language,
  { code, facts }: Message,
  missing: (name: string) => string,
  timeZone?: string,
): string {
  const fill = (template: string, depth: number): string =>
    template.replace(
      placeholderPattern,
      (_slot, name: string, choice: string | undefined, format: string | undefined) => {
        const param = Object.hasOwn(facts, name) ? facts[name] : undefined;
        if (param === undefined && choice !== undefined && optionalSelectors.includes(name))
          return formatIcuChoice(language, choice, "other");
        if (param === undefined || depth > maxNestingDepth) return missing(name);
        if (choice !== undefined) return formatIcuChoice(language, choice, param);
        if (language === "zh-CN" && isNameList(name, param)) return String(param).replaceAll(", ", "、");
        const nestedTemplate =
          typeof param === "string" ? getMessageTemplate(catalogue, param === "" ? "assess/none" : param) : undefined;
        return nestedTemplate === undefined
          ? formatMessageParam(language, param, format, facts, timeZone)
          : fill(nestedTemplate, depth + 1);
      },
    );
  const template = getMessageTemplate(catalogue, code);
  return template === undefined ? `${code} ${JSON.stringify(facts)}` : fill(template, 0);
}

/** The parameters that list servers or hosts. Others may hold a command or a setting, whose commas must stay. */
const nameListParams = [
  "members",
  "nodes",
  "hosts",
  "names",
  "replicas",
  "peers",
  "witnesses",
  "targets",
  "gone",
  "lostHosts",
];

function isNameList(name: string, param: MessageParam): boolean {
  return nameListParams.includes(name) && /^[^\s,]+(, [^\s,]+)+$/.test(String(param));
}

/**
 * Returns the template for a code. Only own properties count, because a parameter value such as `constructor` would
 * match an inherited one.
 */
export function getMessageTemplate(catalogue: Catalogue, code: string): string | undefined {
  return Object.hasOwn(catalogue, code) ? catalogue[code] : undefined;
}

/**
 * Formats one message parameter. The special format `unit`, as in `{{value, unit}}`, takes the actual unit from the
 * message's `unit` parameter, so that one template works for any metric.
 */
function formatMessageParam(
  language: Language,
  param: MessageParam,
  format: string | undefined,
  params: Message["facts"],
  timeZone: string | undefined,
): string {
  const unit = format === "unit" ? metricUnitSchema.safeParse(params["unit"]).data : undefined;
  if (unit !== undefined) return formatValueWithUnit(param, unit, language, timeZone);
  const formatted = format === undefined ? undefined : placeholderFormatters[format];
  return typeof param === "number" && formatted !== undefined ? formatted(param, language, timeZone) : String(param);
}

const icuFormatCache = new Map<string, IntlMessageFormat>();

function formatIcuChoice(language: Language, choice: string, param: MessageParam): string {
  const [, one, other] = /^plural, one \{([^{}']*)\} other \{([^{}']*)\}$/.exec(choice) ?? [];
  const plain = language === "en" && param === 1 ? one : other;
  if (plain !== undefined && isSmallCount(param)) return plain.replaceAll("#", String(param));
  const key = `${language} ${choice}`;
  const icuFormat =
    icuFormatCache.get(key) ?? new IntlMessageFormat(`{fact, ${choice}}`, language, undefined, { ignoreTag: true });
  icuFormatCache.set(key, icuFormat);
  return String(icuFormat.format({ fact: param }));
}
