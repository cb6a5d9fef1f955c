import { quoteShellArgs } from "../../../../remote/ssh/quote";
import { defineStartCheckActions } from "../../../shared/start/peer-check/actions";
import { programPreamble } from "../host-files";
import { findLoginFor, listClientArguments } from "../logins";
import { willStartReadOnly } from "../saved-role";
import { type MysqlServer, type MysqlSnapshot, findSolePrimary, isRunning } from "../../snapshot";

/**
 * A server that would start writable has been replaced if a peer accepts writes. Any account may read `read_only`.
 * A read-only peer still follows it only if what that peer last received came from no other server. MariaDB shows that in
 * `gtid_slave_pos`, such as `0-1-812`, and MySQL in the fourth column of its relay log, which the replication login may read.
 * The first of those files may hold only the replica's own events, and the name of the next. Artificial events have the ID 0.
 * SET PERSIST overrides the command line, which overrides the option files.
 */
const functions = String.raw`setting() {
  { "$(pick my_print_defaults my_print_defaults)" $defaults mysqld server mariadb mariadbd; printf '%s\n' $launch
    [ ! -e "$data/mysqld-auto.cnf" ] || sed -n 's/.*"'$1'" *: *{ *"Value" *: *"\([^"]*\)".*/--'$1'=\1/p' "$data/mysqld-auto.cnf"
  } | tr A-Z- a-z_ | grep -E "^__(loose_)?$1(=|$)" | tail -n 1
}
would_lead() { ! { setting read_only; setting super_read_only; } | grep -qE 'only$|=(1|on|true|no_lock)'; }
query() { statement=$1; shift; timeout 6 "$(pick mariadb mysql)" --no-defaults "$@" -NB --execute="$statement"; }
list_sources() {
  if position=$(query 'SELECT @@gtid_slave_pos' "$@" 2>/dev/null); then echo "$position" | tr , '\n' | cut -d- -f2; return; fi
  own=$(query 'SELECT @@server_id' "$@") && events=$(query 'SHOW RELAYLOG EVENTS LIMIT 20' "$@") || return
  next=$(echo "$events" | awk -F '\t' -v own="$own" '$3 == "Rotate" && $4 == own { sub(/;.*/, "", $6); print $6 }')
  { echo "$events"; [ -z "$next" ] || query "SHOW RELAYLOG EVENTS IN '$next' LIMIT 20" "$@"; } | cut -f4 | grep -vx -e "$own" -e 0
}
ask() {
  shift; IFS= read -r MYSQL_PWD <<LOGIN
$hidden
LOGIN
  export MYSQL_PWD
  row=$(query 'SELECT @@read_only' "$@") || return 1
  case $row in 0|OFF) echo replaced; return ;; esac
  if [ "$(list_sources "$@" 2>/dev/null | sort -u)" = "$server_id" ]; then echo fine; else echo unsure; fi
}`;

export const startCheckActions = defineStartCheckActions<MysqlSnapshot, MysqlServer>({
  engine: "mysql",
  listMembers: ({ servers }) => servers,
  describe: (snapshot, server) => {
    const primary = findSolePrimary(snapshot);
    const login = primary && findLoginFor(snapshot, server, primary);
    if (login === null || !isRunning(server)) return null;
    const { baseDirectory, dataDirectory, optionFiles, launchOptions } = server.memberConfig.settings;
    const suffix = /--defaults[-_]group[-_]suffix=\S+/.exec(launchOptions)?.[0] ?? "";
    const defaults = `${/^[^:]+$/.test(optionFiles) ? `--defaults-file=${optionFiles}` : ""} ${suffix}`;
    const values = quoteShellArgs([baseDirectory.replace(/\/$/, "") || "/usr", dataDirectory, defaults, launchOptions]);
    return {
      isLeader: server === primary && willStartReadOnly(server) !== true,
      secret: login.secret,
      functions: `set -- ${values}\n${programPreamble}\ndata=$1 defaults=$2 launch=$3 server_id=${server.memberState.state.serverId}\n${functions}`,
      peers: snapshot.servers
        .filter((peer) => peer !== server)
        .map((peer) => [
          peer.member,
          ...listClientArguments(server.memberState.state, peer, login.options),
          `--user=${login.user}`,
        ]),
    };
  },
});
