import { copyUser } from "../conditions";
import { fileNames } from "../host-files";

export type CopyMethod = "clone" | "mysql-dump" | "positioned-dump" | "mariadb-dump";

/**
 * Starts a private server on a new data directory, `$home`. It reads no option file, because the real one names the real
 * server's logs and the variables of plugins that a new directory does not have. `$2` has the options that must match
 * the primary's, and `$3` the client's options, one per line. Only its owner can open its socket.
 */
const buildHelperScript = (home: string, initialize: string, serverOptions: string): string => `set -f; IFS='
'; read -r MYSQL_PWD; cd "$1" || exit 1; options=$2 source=$3 new=$PWD/${fileNames.copy} pid=
server=$(pick mariadbd mysqld) && client=$(pick mariadb mysql) && run=$(mktemp -d) || exit 1; home=${home}
finish() { [ -z "$pid" ] || { kill "$pid"; wait "$pid"; }; [ -e "$new/complete" ] || { grep -s ERROR "$run/log" >&2; rm -rf "$new"; }; rm -rf "$run"; }; trap finish EXIT
rm -rf "$new" && mkdir -m 700 "$new" || exit 1; [ "$(id -u)" != 0 ] || options=$options$IFS--user=root
${initialize} >"$run/log" 2>&1 </dev/null || exit 1
"$server" --no-defaults --basedir="$base" --datadir="$home" $options --skip-networking --socket="$run/socket" --pid-file="$run/pid" --max-allowed-packet=1G --innodb-flush-log-at-trx-commit=0 ${serverOptions} >>"$run/log" 2>&1 </dev/null & pid=$!
load() { MYSQL_PWD= "$client" --no-defaults --user=root --socket="$run/socket" --max-allowed-packet=1G --binary-mode; }
until echo 'DO 0' | load 2>/dev/null; do [ -e "/proc/$pid/cwd" ] || exit 1; sleep 1; done`;

const mysqlOptions = "--skip-log-bin --server-id=1 --gtid-mode=ON --enforce-gtid-consistency=ON --loose-mysqlx=OFF";
/** The server that only sends the CLONE statement writes almost nothing. */
const smallRedoOption = "--loose-innodb-redo-log-capacity=8M";
const initializeMysql = '"$server" --no-defaults --initialize-insecure --basedir="$base" --datadir="$home" $options';
const initializeMariadb =
  '"$(pick mariadb-install-db mysql_install_db)" --no-defaults --basedir="$base" --datadir="$home" --auth-root-authentication-method=normal --skip-test-db $options';

/** The data is complete only after a clean shutdown. */
const completeScript = `kill "$pid"; wait "$pid" && pid= && sync && : >"$new/complete"`;

/** MariaDB lists every directory as a database, such as the one that an earlier rebuild kept. */
const buildDumpScript = (options: string, filter: string): string => `export MYSQL_PWD
databases=$("$client" --no-defaults $source --user=${copyUser} --batch --raw --skip-column-names --execute='SHOW DATABASES' </dev/null | grep -Ev '^(information_schema|performance_schema|sys|#mysql50#.*)$') || exit 1
{ "$(pick mariadb-dump mysqldump)" --no-defaults $source --user=${copyUser} --single-transaction --routines --events --triggers --hex-blob --max-allowed-packet=1G ${options} --databases $databases </dev/null && : >"$run/dumped"; } |
 ${filter} | load && [ -e "$run/dumped" ] || exit 1`;

/** The dump has the replica's position as a comment. Its events would otherwise run on the replica too. */
const mariadbFilter = `{ LC_ALL=C sed 's/^-- \\(SET GLOBAL gtid_slave_pos=\\)/\\1/'; echo "UPDATE mysql.event SET status = 'SLAVESIDE_DISABLED' WHERE status = 'ENABLED';"; }`;

/** `$3` is the donor's address, and `$4` its host and port as CLONE wants them. */
const cloneScript = `quote() { printf "'%s'" "$(printf '%s\\n' "$1" | sed "s/[\\\\']/&&/g")"; }
printf 'SET GLOBAL clone_valid_donor_list = %s; CLONE INSTANCE FROM ${copyUser}@%s IDENTIFIED BY %s DATA DIRECTORY = %s;\\n' "$(quote "$3")" "$4" "$(quote "$MYSQL_PWD")" "$(quote "$new/data")" | load 2>"$run/said" ||
 { grep '^ERROR' "$run/said" | sed 's/ near .*//' >&2; exit 1; }`;

/** The scripts that fill `.evenkeel-new/data`. They read the copy account's password from their standard input. */
export const copyScripts: Readonly<Record<CopyMethod, string>> = {
  clone: [
    buildHelperScript('"$new/helper"', `${initializeMysql} ${smallRedoOption}`, `${mysqlOptions} ${smallRedoOption}`),
    cloneScript,
    completeScript,
  ].join("\n"),
  "mysql-dump": [
    buildHelperScript('"$new/data"', initializeMysql, mysqlOptions),
    buildDumpScript('"$4" --set-gtid-purged=ON --ignore-table=mysql.gtid_executed', "cat"),
    completeScript,
  ].join("\n"),
  "positioned-dump": [
    buildHelperScript('"$new/data"', initializeMysql, mysqlOptions),
    buildDumpScript(
      '"$4" --set-gtid-purged=OFF --ignore-table=mysql.gtid_executed',
      'LC_ALL=C sed "1,60{/^-- CHANGE /w $run/position\n}"',
    ),
    `grep _LOG_POS "$run/position" || exit 1`,
    completeScript,
  ].join("\n"),
  "mariadb-dump": [
    buildHelperScript('"$new/data"', initializeMariadb, ""),
    buildDumpScript("--gtid --master-data=2 --ignore-table=mysql.gtid_slave_pos", mariadbFilter),
    completeScript,
  ].join("\n"),
};

/** Exits with 0 if one of the programs is missing. Each argument has a program's MariaDB and MySQL name. */
export const missingProgramScript = "for names; do pick $names >/dev/null || exit 0; done; exit 1";

/** Exits with 0 if the file system has less free space than the data that the copy will replace. */
export const lacksSpaceScript = `cd "$1" && used=$(du -sk -- * 2>/dev/null | awk '{ sum += $1 } END { printf "%.0f", sum }') &&
[ "$(df -Pk . | awk 'NR == 2 { print $4 }')" -lt "$used" ]`;

/** Exits with 0 if a user's table is MyISAM or Aria, which a dump does not read at the same instant as the rest. */
export const hasUnsafeTablesScript = `cd "$1" && find . -mindepth 2 -maxdepth 2 \\( -name '*.MYD' -o -name '*.MAD' \\) | grep -qEv '^\\./(mysql|sys|\\.[^/]*)/'`;

/**
 * Moves the old data aside and the copy into its place. The old data goes beside the data directory if that is a rename,
 * and otherwise into it. `$2` and `$3` are the base names of the binary and relay logs, which belong to the old data
 * wherever they are. The fence, the certificates and the options stay.
 */
export const installCopyScript = `cd "$1" && cd "$(pwd -P)" && [ -e ${fileNames.copy}/complete ] || exit 1; shift; stem=$PWD/.evenkeel-old number=1
[ ! -w .. ] || [ "$(stat -c %d .)" != "$(stat -c %d ..)" ] || stem=$PWD.evenkeel-old
while [ -e "$stem-$number" ]; do number=$((number + 1)); done; kept=$stem-$number; mkdir -m 700 "$kept" || exit 1
for logs; do for file in "\${logs%.log}".[0-9]* "\${logs%.log}".index "\${logs%.log}".state; do [ ! -f "$file" ] || mv -- "$file" "$kept/" || exit 1; done; done
for file in * .rocksdb; do case $file in
 auto.cnf) mv "$file" "$kept/" ;;
 lost+found|*.cnf|*.pem|*.flag|${fileNames.login}) ;;
 *) [ ! -e "$file" ] || { [ "$file" = ${fileNames.fence} ] && [ -d "$file" ]; } || mv -- "$file" "$kept/" ;;
esac || exit 1; done
for file in ${fileNames.copy}/data/*; do [ -e "\${file##*/}" ] || mv -- "$file" . || exit 1; done
for logs; do case $logs in */*) mkdir -p "\${logs%/*}" ;; esac; done
rm -rf ${fileNames.copy} && sync && echo "The old data is in $kept"`;
