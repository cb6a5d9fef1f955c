// Reads one parameter with all its sources, and checks a value for it as the server would.
import { getProblemText } from "../../../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import { createWarning } from "../../../../../../contract/model/warning";
import { parseSqlRows, type SqlRow } from "../../../../../remote/probe/parse/rows";
import { ValueUnavailableError, type PostgresCall, type PostgresLogin } from "../../../../../remote/probe/probe";
import type { PlanLookup } from "../../../../api/recovery";
import {
  rejectUnknownSetting,
  requireLookup,
  type SettingKey,
  type SettingState,
} from "../../../../shared/settings/api";
import { checkChoice, checkRange, describeRejection, isSameValue } from "../../../../shared/settings/check-value";

export interface ParameterServer {
  readonly member: string;
  readonly node: string;
  readonly login: PostgresLogin;
}

export interface Parameter {
  readonly name: string;
  readonly source: string;
  /** The last file that names the parameter. */
  readonly file: string | null;
  /** Its entry in postgresql.auto.conf. */
  readonly altered: string | null;
  readonly allowsAlterSystem: boolean;
  readonly show: PostgresCall;
  /** What does not depend on who writes the configuration. */
  readonly state: Pick<
    SettingState,
    "running" | "next" | "needsRestart" | "refusal" | "warnings" | "followsFiles" | "check" | "isSame"
  >;
}

/** Without `hot_standby`, a standby cannot be read. A `default_transaction_read_only` is how a primary is fenced. */
export const proceduralPattern = /^(hot_standby|default_transaction_read_only|allow_alter_system|recovery_target\w*)$/;

/** `ALTER SYSTEM` takes one string for one element of these lists, and would quote a whole list as a single name. */
export const quotedListPattern = /^(search_path|temp_tablespaces|\w+_(preload|validator)_libraries)$/;

export function quoteLiteral(text: string): string {
  const quoted = `'${text.replaceAll("'", "''")}'`;
  // The escape syntax means the same with any `standard_conforming_strings`.
  return text.includes("\\") ? `E${quoted.replaceAll("\\", "\\\\")}` : quoted;
}

/** Splits `"$user", public`. */
export function splitList(value: string): readonly string[] {
  return [...value.matchAll(/"((?:[^"]|"")*)"|[^\s,]+/g)].map(([word, inner]) => inner?.replaceAll('""', '"') ?? word);
}

/** A file with a syntax error is not applied at all. */
const buildParameterStatement = (name: string): string => `WITH f AS (SELECT * FROM pg_file_settings)
SELECT s.name, current_setting(s.name) AS value, context, vartype, unit, min_val, max_val, array_to_string(enumvals, '|') AS choices,
 source, boot_val, last.setting AS in_file, last.sourcefile AS file, current_setting('allow_alter_system', true) AS allows_alter_system,
 (SELECT setting FROM f WHERE lower(f.name) = lower(s.name) AND f.sourcefile LIKE '%/postgresql.auto.conf' ORDER BY seqno DESC LIMIT 1) AS altered,
 (SELECT concat_ws(':', f.sourcefile, f.sourceline) FROM f WHERE f.name IS NULL AND error IS NOT NULL LIMIT 1) AS broken_place,
 (SELECT string_agg(coalesce(nullif(concat_ws(' IN ', 'ROLE ' || r.rolname, 'DATABASE ' || d.datname), ''), 'ROLE ALL'), ', ' ORDER BY r.rolname, d.datname)
  FROM pg_db_role_setting o CROSS JOIN unnest(o.setconfig) entry LEFT JOIN pg_roles r ON r.oid = o.setrole LEFT JOIN pg_database d ON d.oid = o.setdatabase
  WHERE lower(split_part(entry, '=', 1)) = lower(s.name)) AS exceptions
FROM pg_settings s LEFT JOIN LATERAL (SELECT setting, sourcefile FROM f WHERE lower(f.name) = lower(s.name) ORDER BY seqno DESC LIMIT 1) last ON true
WHERE lower(s.name) = lower(${quoteLiteral(name)})`;

/** With these sources, the value is that of Evenkeel's own session, and other sessions have the files'. */
const sessionSources = ["client", "session", "user", "database", "database user", "global"];

export function readParameter(server: ParameterServer, key: SettingKey, lookUp: PlanLookup): Parameter {
  const { member, node, login } = server;
  const [row] = requireLookup(lookUp, node, {
    ask: { kind: "postgres", login, statement: buildParameterStatement(key.setting), reads: true },
    parse: (text) => parseSqlRows("the parameter", text),
  });
  if (row === undefined) rejectUnknownSetting(member, key);
  const [name, source, shown] = [row.text("name"), row.text("source"), row.text("value")];
  const isSame = createComparison(row);
  // A default that the server has computed, or taken from its environment, will be the same again.
  const byDefault = ["configuration file", "command line", ...sessionSources].includes(source)
    ? (row.textOrNull("boot_val") ?? "")
    : shown;
  const next = row.textOrNull("in_file") ?? byDefault;
  const exceptions = row.textOrNull("exceptions");
  return {
    name,
    source,
    file: row.textOrNull("file"),
    altered: row.textOrNull("altered"),
    allowsAlterSystem: row.textOrNull("allows_alter_system") !== "off",
    show: { kind: "postgres", login, statement: `SHOW ${name}` },
    state: {
      running: sessionSources.includes(source) ? next : shown,
      next: isSame(shown, next) && next !== "-1" ? shown : next,
      needsRestart: row.text("context") === "postmaster",
      refusal: findRefusal(member, row),
      warnings:
        exceptions === null ? [] : [createWarning("setting/warning.exceptions", [], { setting: name, exceptions })],
      followsFiles: true,
      check: (value) => checkValue(server, row, value, lookUp),
      isSame,
    },
  };
}

function findRefusal(member: string, row: SqlRow): Message | null {
  const place = row.textOrNull("broken_place");
  if (place !== null) return createMessage("setting/refused.broken-file", { member, place });
  const isFixed = row.text("context") === "internal";
  return isFixed ? createMessage("setting/refused.fixed", { setting: row.text("name") }) : null;
}

const unitSizes: readonly Readonly<Partial<Record<string, number>>>[] = [
  { B: 1, kB: 2 ** 10, MB: 2 ** 20, GB: 2 ** 30, TB: 2 ** 40 },
  { us: 0.001, ms: 1, s: 1_000, min: 60_000, h: 3_600_000, d: 86_400_000 },
];

/** Converts `64MB` to the parameter's unit, such as `8kB`. Returns NaN for what the server would not take. */
function toAmount(row: SqlRow, value: string): number {
  const [, count = "", base = ""] = /^(\d*)(\w*)$/.exec(row.textOrNull("unit") ?? "") ?? [];
  const [, digits = "", unit = ""] = /^\s*([+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?)\s*([A-Za-z]*)\s*$/.exec(value) ?? [];
  const isInteger = row.text("vartype") === "integer";
  const number = isInteger && /^0[0-7]+$/.test(digits) ? Number.parseInt(digits, 8) : Number.parseFloat(digits);
  const sizes = unitSizes.find((one) => one[base] !== undefined) ?? {};
  const amount =
    unit === "" ? number : (number * (sizes[unit] ?? Number.NaN)) / (Number(count || 1) * (sizes[base] ?? 1));
  return isInteger ? Math.round(amount) : Number(amount.toPrecision(6));
}

function createComparison(row: SqlRow): SettingState["isSame"] {
  const [name, type] = [row.text("name"), row.text("vartype")];
  if (type === "integer" || type === "real") {
    // The server replaces these with a size of its own choice.
    const isAutomatic = (value: string): boolean => name.endsWith("_buffers") && toAmount(row, value) <= 0;
    return (running, wanted) => toAmount(row, running) === toAmount(row, wanted) || isAutomatic(wanted);
  }
  if (quotedListPattern.test(name)) return (one, other) => splitList(one).join("\n") === splitList(other).join("\n");
  const ignoresCase = type !== "string" || /^(DateStyle|TimeZone|log_timezone)$/.test(name);
  return ignoresCase ? isSameValue : (one, other) => one === other;
}

function checkValue(server: ParameterServer, row: SqlRow, value: string, lookUp: PlanLookup): string | Message {
  const [name, type] = [row.text("name"), row.text("vartype")];
  if (type === "bool") return checkChoice(name, value, ["on", "off"]);
  if (type === "enum") return checkChoice(name, value, row.text("choices").split("|"));
  if (type === "string")
    return ["user", "superuser"].includes(row.text("context")) ? tryText(server, name, value, lookUp) : value;
  const range = { min: row.text("min_val"), max: row.text("max_val"), unit: row.textOrNull("unit") ?? "" };
  if (Number.isNaN(toAmount(row, value)) && range.unit !== "") {
    const units = Object.keys(unitSizes[range.unit.endsWith("B") ? 0 : 1] ?? {}).join(", ");
    return createMessage("setting/value.not-an-amount", { setting: name, value, units });
  }
  return checkRange(name, value, toAmount(row, value), range) ?? value.trim();
}

/** Sets the value for one statement, which also gives the server's spelling of it. */
function tryText({ node, login }: ParameterServer, name: string, value: string, lookUp: PlanLookup): string | Message {
  const statement = `SELECT set_config(${quoteLiteral(name)}, ${quoteLiteral(value)}, true) AS value`;
  try {
    return requireLookup(lookUp, node, {
      ask: { kind: "postgres", login, statement, reads: true },
      parse: (text) => parseSqlRows("the value", text)[0]?.text("value") ?? value,
    });
  } catch (error) {
    if (!(error instanceof ValueUnavailableError)) throw error;
    const { code, facts } = error.sentence;
    return code === "wire/statement-failed" ? describeRejection(name, value, getProblemText(facts)) : error.sentence;
  }
}
