import { ParseError } from "../../../../remote/probe/probe";
import type { PlanLookup } from "../../../api/recovery";
import { showSettingScript } from "../../server/reading/configuration";
import { parseHbaFields } from "../../server/reading/hba-rules";
import { comparedSettings, idleArchiveCommandPattern } from "../../server/reading/parameters";
import type { ServerSetup } from "../../server/model/successor";
import type { PostgresServerSnapshot } from "../snapshot";
import { buildCommandAsPostgresUser } from "./tools";

/** A rule is cut off before its first option, which may be a password. */
const script = String.raw`${showSettingScript}
hba=$(show hba_file) || exit
for name in ${comparedSettings.join(" ")}; do { value=$(show $name) && printf 'set %s %s\n' $name "$value"; } & done 2>/dev/null; wait
show archive_command | grep -Eq '${idleArchiveCommandPattern}' || echo "set has_archive_command true"
sed -nE 's/#.*//; s/[^[:space:]]*=.*//; s/^[[:space:]]*((local|host[a-z]*|include[a-z_]*)[[:space:]])/rule \1/p' "$hba" && echo && echo end`;

/** Parses lines such as `set ssl on` and `rule host all all samenet md5`, followed by `end`. */
function parseStoredSetup(text: string): Pick<ServerSetup, "parameters" | "hbaRules"> {
  if (!/^end$/m.test(text)) throw new ParseError("the configuration files", text);
  const rules = [...text.matchAll(/^rule (.*)/gm)].map(([, line = ""]) =>
    line
      .replace(/"([\w-]+)"/g, "$1")
      .replace(/,\s+/g, ",")
      .trim(),
  );
  // Only the server resolves included files, continued lines and names with special characters.
  const isPlain = !rules.some((line) => /^include|["@\\]/.test(line));
  return {
    parameters: Object.fromEntries(
      [...text.matchAll(/^set (\S+) (.*)/gm)].map(([, name = "", value]) => [name, value]),
    ),
    hbaRules: isPlain ? rules.flatMap((line) => parseHbaFields(line.split(/\s+/))) : null,
  };
}

/** Returns a failed primary's last known set-up. A process that never saw the server run reads it from the files. */
export function lookUpSetup(server: PostgresServerSnapshot, lookUp?: PlanLookup): ServerSetup {
  const { setup, node, memberConfig, memberState } = server;
  if (setup.parameters !== null || memberState.kind === "unseen") return setup;
  const { binDirectory, dataDirectory, configFile } = memberConfig.settings;
  const argv = ["/bin/sh", "-c", script, "sh", `${binDirectory}/postgres`, dataDirectory, configFile] as const;
  const command = buildCommandAsPostgresUser(
    memberConfig,
    argv,
    memberState.kind === "stopped" ? "stopped" : "running",
  );
  const reading = lookUp?.(node, { ask: { kind: "run", command }, parse: parseStoredSetup, deadlineMs: 5_000 });
  return reading?.kind === "value" ? { ...setup, ...reading.value } : setup;
}
