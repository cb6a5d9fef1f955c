import { createMessage } from "../../../../../contract/i18n/message";
import type { HostPrerequisite } from "../../../api/recovery";
import { createValidatorCheck } from "../../../shared/start/next-start/checks";
import { type MysqlSnapshot, findServer, isRunning } from "../../snapshot";
import { buildProgramArgv } from "../host-files";

/**
 * The validator sees neither components nor the plugins of `mysql.plugin`. It would stop at the first of their options, so
 * it gets a copy without them.
 */
const pluginPrefixes =
  `rpl.semi group.repl wsrep clone validate.pass audit server.audit connection.control keyring early.plugin
simple.pass cracklib password.reuse auth pam gssapi query.resp rocksdb tokudb spider mroonga connect s3 sql.error thread.pool
mysql.firewall rewriter version.tokens file.key hashicorp aws.key provider [a-z_-]*[.]`.split(/\s/);

/**
 * Prints only the name of a rejected option, since a value may be a password. The server gets an empty data directory and no
 * logs, so it cannot disturb the running one. Without `--validate-config`, the help text is made from the parsed options.
 */
const validateScript = `server=$(pick "$1" mysqld) && work=$(mktemp -d) || exit; shift; trap 'rm -rf "$work"' EXIT
"$server" "$@" --print-defaults 2>"$work/said" | sed -n '2{s/^--//;s/ *$//;s/ --/\\n/g;p;}' >"$work/all"
{ echo '[mysqld]'; grep -Ev '^(loose.)?(skip.)?(${pluginPrefixes.join("|")}|(log.error|log.bin|log.bin.index|user|daemonize)(=|$))' "$work/all"; } >"$work/my.cnf"
case $("$server" --no-defaults --version) in *MariaDB*|*Ver\\ 5.*|*Ver\\ 8.0.1[1-5]*) mode='--help --verbose';; *) mode=--validate-config;; esac
"$server" --defaults-file="$work/my.cnf" --datadir="$work" $mode >/dev/null 2>>"$work/said"
sed -En "/loose/d; s/.*unknown (variable|option) '([^'=]*).*/rejects \\2/p; s/.*Error while setting value .* to '([^']*)'.*/rejects \\1/p
 s/.*((Found option without|Wrong group def).*)/rejects \\1/p" "$work/said"
for name in log.bin relay.log init.file; do line=$(grep "^$name=" "$work/all" | tail -n 1); path=\${line#*=}
 case $line in init*=/*) [ -r "$path" ];; *=/*) [ -w "\${path%/*}/" ];; esac || echo "rejects $line"; done`;

/** A server that is down already loses nothing by a failed start, so it only gets a warning. */
export function listStartChecks(snapshot: MysqlSnapshot, member: string): readonly HostPrerequisite[] {
  const server = findServer(snapshot, member);
  if (server === null || server.memberConfig.settings.optionFiles === "") return [];
  const { settings } = server.memberConfig;
  const args = [
    settings.processName,
    ...(settings.optionFiles.includes(":") ? [] : [`--defaults-file=${settings.optionFiles}`]),
    ...settings.launchOptions.split(" ").filter((option) => option.startsWith("--defaults")),
  ];
  return [
    createValidatorCheck(server, {
      argv: buildProgramArgv(settings, validateScript, args),
      complaint: /^rejects (.+)/m,
      message: createMessage("mysql/options-invalid", { member, problem: "" }),
      isWarning: !isRunning(server),
    }),
  ];
}
