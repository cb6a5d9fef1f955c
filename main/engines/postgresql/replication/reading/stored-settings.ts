import { createMessage } from "../../../../../contract/i18n/message";
import { ValueUnavailableError, ParseError } from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";

/** Replication settings from the configuration files, for a server that is stopped. Included files are not followed. */
export interface ConfigFileReplicationSettings {
  /** The `application_name` in `primary_conninfo`, or null if it is not set. */
  readonly applicationName: string | null;
  /** True if the server's configuration files enable `wal_log_hints`. */
  readonly logsHints: boolean;
  readonly clusterName: string;
  readonly synchronousStandbyNames: string;
  /** `recovery_min_apply_delay` as written; null if it is absent or zero. */
  readonly applyDelay: string | null;
}

/**
 * Builds a script that prints the replication settings, using only shell builtins. From `primary_conninfo` it prints
 * only the application name, because the rest may contain a password.
 */
export function buildReadConfigSettingsScript(files: readonly string[]): string {
  return `seen=closed; for f in ${quoteShellArgs(files)}; do [ -r "$f" ] || continue; seen=end
 while read -r line || [ -n "$line" ]; do case $line in
  cluster_name*|wal_log_hints*|synchronous_standby_names*|recovery_min_apply_delay*) printf '%s\\n' "$line" ;;
  primary_conninfo*[\\ \\'?\\&]application_name=*) line=\${line##*[\\ \\'?\\&]application_name=}
   case $line in "''"*) line=\${line#"''"}; line=\${line%%"'"*} ;; *) line=\${line%%[\\ \\'\\&]*} ;; esac
   printf "application_name = '%s'\\n" "$line" ;;
  primary_conninfo*) echo "application_name = ''" ;;
 esac; done <"$f"
done; echo "$seen"`;
}

/**
 * Parses the replication settings from the output of `buildReadConfigSettingsScript`, for example:
 * ```
 * cluster_name = '15/main'  # added to process titles if nonempty
 * synchronous_standby_names = 'ANY 1 (a, b)'
 * application_name = 'a'
 * end
 * ```
 */
export function parseConfigFileSettings(text: string): ConfigFileReplicationSettings {
  const lines = text.trim().split("\n");
  if (lines.at(-1) === "closed") throw new ValueUnavailableError(createMessage("postgresql/data-directory-closed"));
  if (lines.at(-1) !== "end") throw new ParseError("the replication settings", text);
  const settings = new Map(
    lines.map((line) => {
      const [, name, quoted, bare] = /^(\w+)\s*=?\s*(?:'((?:[^']|'')*)'|([^\s#]+))/.exec(line) ?? [];
      return [name, quoted?.replaceAll("''", "'") ?? bare ?? ""];
    }),
  );
  const delay = settings.get("recovery_min_apply_delay") ?? "";
  return {
    applicationName: settings.get("application_name") || null,
    logsHints: /^(on|t|y|1)/i.test(settings.get("wal_log_hints") ?? ""),
    clusterName: settings.get("cluster_name") ?? "",
    synchronousStandbyNames: settings.get("synchronous_standby_names") ?? "",
    applyDelay: Number.parseFloat(delay) > 0 ? delay : null,
  };
}
