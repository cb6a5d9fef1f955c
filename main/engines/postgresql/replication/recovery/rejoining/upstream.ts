import type { RecoveryStepCommand } from "../../../../api/recovery";
import {
  formatConninfo,
  isConnectionUri,
  parseConninfo,
  secretConninfoKeywords,
  conninfoSecretsSql,
} from "../../reading/conninfo";
import { buildPostgresLogin } from "../../settings";
import type { PostgresServerSnapshot } from "../../snapshot";
import { buildCommandAsPostgresUser } from "../../reading/tools";

/** How a server connects to its primary. */
export interface UpstreamConnection {
  /** `primary_conninfo` without its secrets. */
  readonly connection: string;
  /**
   * The server from whose `primary_conninfo` the password and other secrets are copied. Null if the connection needs no
   * secrets.
   */
  readonly secretsFrom: PostgresServerSnapshot | null;
}

export function getPrimaryConninfo({ state }: PostgresServerSnapshot): string | null {
  return state.kind === "value" ? state.value.primaryConnection : null;
}

/** Returns the server's current connection to its upstream. */
export function getUpstreamConnection(server: PostgresServerSnapshot): UpstreamConnection {
  const hasSecrets = server.state.kind === "value" && server.state.value.primaryConnectionHasPassword;
  return {
    connection: formatConninfo(parseConninfo(getPrimaryConninfo(server))),
    secretsFrom: hasSecrets ? server : null,
  };
}

/**
 * Builds a standby's connection string by copying that of `conninfoSource` and replacing the host and port with the
 * primary's. If `name` is given, it replaces `application_name`.
 */
export function buildUpstreamConnection(
  primary: PostgresServerSnapshot,
  conninfoSource: PostgresServerSnapshot,
  name?: string,
): UpstreamConnection {
  const options = new Map(parseConninfo(getPrimaryConninfo(conninfoSource)));
  const applicationName = name ?? options.get("application_name");
  for (const keyword of ["host", "hostaddr", "port", "application_name"]) options.delete(keyword);
  const { host, port } = primary.memberConfig.settings;
  const connection = formatConninfo([
    ["host", host],
    ["port", String(port)],
    ...(applicationName === undefined ? [] : [["application_name", applicationName] as const]),
    ...options,
  ]);
  return { ...getUpstreamConnection(conninfoSource), connection };
}

/**
 * Returns true if the password in the server's `primary_conninfo` can be read from its own files while it is stopped.
 * That requires a `keyword=value` connection string; a `postgresql://` URI is not supported.
 */
export function canReadConninfoPasswordFromDisk(server: PostgresServerSnapshot): boolean {
  return !isConnectionUri(getPrimaryConninfo(server) ?? "");
}

/**
 * A shell snippet that sets `$hidden` to the secret options of the connection string in `$given`, one per line.
 * `printf` is a builtin, so the secrets do not appear in `ps`.
 */
export const extractSecretsScript = String.raw`hidden=$(printf '%s\n' "$given" | grep -oE "[a-z_]+ *= *('([^'\\\\]|\\\\.)*'|([^ \\\\]|\\\\.)*)" | grep -E '^(${secretConninfoKeywords}) *=') ||
 { echo "The secret of primary_conninfo was not found." >&2; exit 1; }
use_secret() { IFS= read -r PGPASSWORD <<END
$(printf '%s\n' "$hidden" | sed -n "s/^password *= *//p" | sed "s/^'\(.*\)'$/\1/; s/\\\\\(.\)/\1/g")
END
 export PGPASSWORD; }
settings() { IFS= read -r line; printf "%s %s'\n" "${"${line%?}"}" "$(printf '%s' "$hidden" | tr '\n' ' ' | sed "s/['\\\\]/&&/g")"; cat; }`;

const noSecretsScript = "use_secret() { :; }; settings() { cat; }";

/**
 * Builds the command that runs a shell script to write a standby's settings. The script can use `$bin`, `$data`,
 * `settings` (prints the lines for postgresql.auto.conf) and `use_secret` (exports PGPASSWORD). The replication
 * password comes from the server's own configuration if possible; otherwise it is fetched from the `secretsFrom` server
 * and passed on standard input.
 */
export function buildWriteStandbySettingsCommand(
  server: PostgresServerSnapshot,
  { connection, secretsFrom }: UpstreamConnection,
  run: {
    readonly script: string;
    readonly args?: readonly string[];
    readonly otherSettings?: Readonly<Record<string, string>>;
    readonly state: "running" | "stopped";
  },
): RecoveryStepCommand & { readonly kind: "run" } {
  const { binDirectory, dataDirectory, configFile } = server.memberConfig.settings;
  const isOwn = secretsFrom?.member === server.member && canReadConninfoPasswordFromDisk(server);
  const readOwn = `given=$("$bin/postgres" -D "$data" \${config:+-c "config_file=$config"} -C primary_conninfo </dev/null) || exit 1`;
  const functions =
    secretsFrom === null ? noSecretsScript : `${isOwn ? readOwn : "IFS= read -r given"}\n${extractSecretsScript}`;
  const script = `bin=$1 data=$2 config=$3; shift 3\n${functions}\n${run.script}`;
  const argv = ["/bin/sh", "-c", script, "sh", binDirectory, dataDirectory, configFile, ...(run.args ?? [])] as const;
  const stdin = Object.entries({ primary_conninfo: connection, ...run.otherSettings })
    .map(([name, value]) => `${name} = '${value.replace(/['\\]/g, "$&$&")}'\n`)
    .join("");
  const command = { ...buildCommandAsPostgresUser(server.memberConfig, argv, run.state), stdin };
  if (secretsFrom === null || isOwn) return { kind: "run", command };
  const call = {
    kind: "postgres",
    login: buildPostgresLogin(secretsFrom.memberConfig),
    statement: conninfoSecretsSql,
  } as const;
  return { kind: "run", command, secretInput: { node: secretsFrom.node, call } };
}
