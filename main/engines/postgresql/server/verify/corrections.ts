import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { SettingChange, SettingFix } from "../../../shared/verify/api";
import { runInClient, setInFile } from "../../../shared/verify/instructions";
import type { ComparedServer } from "./session";

/** A row of `pg_settings`. */
export interface Parameter {
  readonly value: string;
  readonly context: string;
  readonly source: string;
  /** Whether the running value comes from `ALTER SYSTEM`. */
  readonly isAltered: boolean;
}
export type Parameters = ReadonlyMap<string, Parameter>;

/** `ALTER SYSTEM` takes one string for one element of these lists, and would quote a whole list as a single name. */
const quotedListPattern = /^(search_path|temp_tablespaces|\w+_(preload|validator)_libraries)$/;

function quoteLiteral(text: string): string {
  const quoted = `'${text.replaceAll("'", "''")}'`;
  // The escape syntax means the same with any `standard_conforming_strings`.
  return text.includes("\\") ? `E${quoted.replaceAll("\\", "\\\\")}` : quoted;
}

/** Splits `"$user", public`. */
function splitList(value: string): readonly string[] {
  return [...value.matchAll(/"((?:[^"]|"")*)"|[^\s,]+/g)].map(([word, inner]) => inner?.replaceAll('""', '"') ?? word);
}

export function correctParameter(
  { member, node, port, dataDirectory, isManaged }: ComparedServer,
  { setting, value, isFileOnly }: SettingChange,
  parametersByMember: ReadonlyMap<string, Parameters>,
): SettingFix | Message {
  const parameters = parametersByMember.get(member);
  const own = parameters?.get(setting);
  if (own === undefined || value === null || own.context === "internal")
    return createMessage("verify/correction.uncopied");
  if (own.source === "command line")
    return createMessage(isManaged ? "verify/correction.patroni" : "verify/correction.command-line", { member });
  const needsRestart = own.context === "postmaster";
  const reload = "SELECT pg_reload_conf();";
  const run = (...lines: readonly string[]) => runInClient(node, "psql", port, lines);
  const elements = quotedListPattern.test(setting) ? splitList(value) : [value];
  // `ALTER SYSTEM` writes an empty list as one empty name, with which the server does not start.
  if (elements.length === 0 || parameters?.get("allow_alter_system")?.value === "off") {
    const line = `${setting} = '${value.replace(/['\\]/g, "$&$&")}'`;
    return { steps: [setInFile(node, `${dataDirectory}/postgresql.auto.conf`, line), run(reload)], needsRestart };
  }
  // Another override would keep the member from following later changes of the common configuration.
  const isCommon = [...parametersByMember.values()].some(
    (other) => other.get(setting)?.value === value && other.get(setting)?.isAltered === false,
  );
  const statement =
    isManaged && own.isAltered && isCommon && !isFileOnly
      ? `ALTER SYSTEM RESET ${setting};`
      : `ALTER SYSTEM SET ${setting} = ${elements.map(quoteLiteral).join(", ")};`;
  return { steps: [run(statement, reload)], needsRestart };
}
