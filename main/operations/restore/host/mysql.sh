# shellcheck shell=bash disable=SC2154,SC2034,SC2016
# A MySQL or MariaDB server that reads no option file.

# A rebuild keeps production's accounts, which may include one of the copy's own name.
copy_user=$account
[ "$is_for_rebuild" = 0 ] || copy_user=evenkeel_copy
find_programs() {
  daemon=$(pick mariadbd mysqld) && client=$(pick mariadb mysql) && dumper=$(pick mariadb-dump mysqldump) || exit
  daemon=$(readlink -f "$daemon")
  is_mariadb=
  [[ $("$daemon" --no-defaults --version) != *MariaDB* ]] || is_mariadb=1
}
# Only the case of table names is taken from the host, because a backup does not record it and its log depends on it.
choose_options() {
  [[ ! $zone_name || $zone_rule || -f /usr/share/zoneinfo/$zone_name ]] || fail host-lacks "/usr/share/zoneinfo/$zone_name"
  link_server "$daemon"
  mapfile -t storage_options < <(my_print_defaults mysqld mariadb mariadbd server 2>/dev/null | grep '^--lower.case.table.names=')
  storage_options+=("--basedir=${daemon%/*/*}" "--datadir=$work/data" --innodb-use-native-aio=OFF
    "--innodb-buffer-pool-size=$((memory_bytes > 1 << 30 ? 256 : 32))M" --performance-schema=OFF --skip-log-bin)
  storage_options+=("${server_options[@]}")
  if [ "$is_mariadb" ]; then
    storage_options+=(--innodb-log-file-size=48M --aria-pagecache-buffer-size=8M --key-buffer-size=8M)
  else
    storage_options+=(--loose-mysqlx=OFF --loose-persisted-globals-load=OFF)
  fi
}
run_sql() {
  "$client" --no-defaults --socket="$work/mysql.sock" --user="$copy_user" --batch --skip-column-names --raw --binary-mode \
    --default-character-set=utf8mb4 --max-allowed-packet=1G "$@"
}
# A log of statements says `time_zone=SYSTEM`, so the server must run in production's zone. This host may lack its name.
run_in_zone() {
  unset TZ
  if [ -f "/usr/share/zoneinfo/$zone_name" ]; then export TZ=$zone_name; elif [ "$zone_rule" ]; then export TZ=$zone_rule; fi
  exec "$@"
}
# --skip-grant-tables would fail each GRANT in a log, so the copy gets an account. Only its owner can reach the socket.
start_server() {
  local authentication=
  [[ ! $is_mariadb || $copy_user != "$account" ]] || authentication='IDENTIFIED VIA unix_socket'
  cat >init.sql <<END
DROP USER IF EXISTS '$copy_user'@localhost;
CREATE USER '$copy_user'@localhost $authentication;
GRANT ALL ON *.* TO '$copy_user'@localhost WITH GRANT OPTION;
END
  run_in_zone "$server" --no-defaults "${storage_options[@]}" --socket="$work/mysql.sock" --pid-file="$work/mysql.pid" --skip-networking \
    --loose-skip-slave-start --loose-skip-replica-start --event-scheduler=OFF --server-id=4294967295 --secure-file-priv="$work" \
    --max-allowed-packet=1G --innodb-flush-log-at-trx-commit=2 --init-file="$work/init.sql" >server.log 2>&1 3>&- &
  server_pid=$!
  wait_for_server is_answering
}
# A server that has not found its messages does not log that it is ready. The client's own errors are numbered from 2000.
is_answering() {
  [ -S mysql.sock ] && [[ $(run_sql -e 'DO 1' 2>&1) != 'ERROR 2'* ]]
}
# A dump or a log can replace the accounts.
regain_access() {
  run_sql -e 'SELECT 1 FROM mysql.db LIMIT 0' 2>/dev/null || restart_server
}
stop_server() {
  kill "$server_pid"
  wait "$server_pid"
}
restart_server() {
  stop_server
  rm server.log
  start_server
}
# The client prints a failed statement with its values before the error.
apply_sql() {
  run_sql "$@" 2>&1 >/dev/null | sed -n '/^ERROR/p'
}

to_hex() {
  printf "X'%s'" "$(od -An -v -tx1 | tr -d ' \n')"
}
# The log does not have the rows that a foreign key deleted.
add_cascades() {
  [ "$follows_cascades" ] || return 0
  for _ in 1 2 3 4 5; do
    printf '%s\n' "SET @tables = CONCAT(@tables, IFNULL((SELECT CAST(GROUP_CONCAT(constraint_schema, '.', table_name, '\\n' SEPARATOR '') AS BINARY)
      FROM information_schema.referential_constraints WHERE delete_rule IN ('CASCADE', 'SET NULL')
      AND LOCATE(CAST(CONCAT('\\n', unique_constraint_schema, '.', referenced_table_name, '\\n') AS BINARY), @tables)), ''));"
  done
}
# A table whose engine reads from another server is listed, and not read. One that cannot be opened has no engine.
write_checks() {
  run_sql >checks.sql <<END
SET group_concat_max_len = 1000000, @wanted = $(printf .%s "$table" | to_hex),
  @tables = $(printf '%s\n' '' "${lost_tables[@]}" | to_hex), @databases = $(printf '%s\n' '' "${lost_databases[@]}" | to_hex);
$(add_cascades)
SELECT CONCAT('SELECT ''reading'', ', QUOTE(db), ', '''', ', QUOTE(name), ', ', QUOTE(IF(is_wanted, name, '-')), IF(is_remote, ', ''remote'';', ';'),
  IF(is_remote, 'SELECT ''rows'', 0;', CONCAT('CHECK TABLE ', path, '; SELECT ''rows'', COUNT(*) FROM ', path, ';')))
FROM (SELECT table_schema AS db, table_name AS name, engine IN ('FEDERATED', 'CONNECT', 'SPIDER', 'S3', 'SPHINX') AS is_remote,
    CONCAT('\`', REPLACE(table_schema, '\`', '\`\`'), '\`.\`', REPLACE(table_name, '\`', '\`\`'), '\`') AS path,
    RIGHT(CAST(CONCAT('.', table_schema, '.', table_name) AS BINARY), LENGTH(@wanted)) = @wanted
      OR CAST(CONCAT('.', table_schema) AS BINARY) = @wanted AS is_wanted
  FROM information_schema.tables
  WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema NOT IN ('mysql', 'sys', 'performance_schema')) t
WHERE $reads_all = 1 OR is_wanted OR LOCATE(CAST(CONCAT('\n', db, '.', name, '\n') AS BINARY), @tables)
  OR LOCATE(CAST(CONCAT('\n', db, '\n') AS BINARY), @databases);
END
}
# CHECK TABLE reports damage in a row, such as `shop.orders check error Corrupt`.
read_tables() {
  run_sql <checks.sql | awk -F '\t' '
    $1 == "reading" || $1 == "rows" { print; next }
    tolower($3) == "error" { print "ERROR: " $4 | "cat >&2"; exit 1 }' >&3
}
check() {
  must write_checks
  must read_tables
  put client "$account" "$client" "$dumper"
}
