# shellcheck shell=bash disable=SC2154,SC2034
# A PostgreSQL server with a generated configuration.

# Without a known version, as for a dump, the cluster's own programs come first, and then the newest.
find_programs() {
  local found
  [ ! -e data/PG_VERSION ] || version=$(<data/PG_VERSION)
  while read -r bin; do
    found=$("$bin/postgres" --version 2>/dev/null | awk '{ print int($3) }')
    if [ "$found" ] && [ "$found" = "${version:-$found}" ]; then
      [ "$found" -ge 12 ] || fail old-postgres
      need "$bin/psql"
      return
    fi
  done < <(
    echo "$programs"
    printf '%s\n' /usr/lib/postgresql/*/bin /usr/pgsql-*/bin /usr/lib/postgresql[0-9]*/bin /usr/local/pgsql/bin /usr/bin | sort -rV
  )
  fail no-program "postgres $version"
}
read_control_value() {
  "$bin/pg_controldata" data | sed -n "s/^$1 setting: *//p"
}
# Without hot_standby, recovery does not require the primary's limits on connections and workers. No library is
# preloaded and no worker can start, so neither subscriptions nor job schedulers run.
write_configuration() {
  local setting
  echo 'local all all trust' >hba.conf
  : >ident.conf
  : >data/postgresql.auto.conf
  cat >postgresql.conf <<END
data_directory = '$work/data'
hba_file = '$work/hba.conf'
ident_file = '$work/ident.conf'
listen_addresses = ''
unix_socket_directories = '$work'
cluster_name = 'evenkeel-copy'
archive_mode = off
hot_standby = off
autovacuum = off
max_wal_senders = 0
max_worker_processes = 0
max_logical_replication_workers = 0
max_replication_slots = 100
max_prepared_transactions = $(($(read_control_value max_prepared_xacts) + 100))
max_locks_per_transaction = $(read_control_value max_locks_per_xact)
shared_buffers = $((memory_bytes > 1 << 30 ? 128 : 32))MB
huge_pages = off
max_wal_size = 256MB
restart_after_crash = off
jit = off
log_line_prefix = ''
END
  for setting in "${server_options[@]}"; do
    if "$bin/postgres" -C port -D data -c "config_file=$work/postgresql.conf" -c "$setting" >/dev/null 2>&1; then
      echo "${setting%%=*} = '${setting#*=}'" >>postgresql.conf
    else
      put unavailable "${setting#*=}"
    fi
  done
}
start_server() {
  link_server "$bin/postgres"
  "$server" -D "$work/data" -c "config_file=$work/postgresql.conf" >server.log 2>&1 3>&- &
  server_pid=$!
  wait_for_server grep -q '^ready' data/postmaster.pid
}
# The options override what the backup sets for a role or a database.
run_sql() {
  PGOPTIONS='-c statement_timeout=0 -c default_transaction_read_only=off -c search_path=pg_catalog' PGCLIENTENCODING=UTF8 \
    PGDATABASE=$1 "$bin/psql" -XAt -F $'\t' -h "$work" -U "$superuser" -v ON_ERROR_STOP=1 -v VERBOSITY=terse "${@:2}"
}

# A table is taken if the mistake removed its OID, its file or its database. After a drop, only such a table has the wanted name.
# A prepared transaction would keep its locks, but a rebuild must keep it. COPY reads the values that are stored out of line, which count(*) skips,
# and in SQL_ASCII it converts none.
read_tables() {
  run_sql "$1" -v "wanted=$table" -v "reads_all=$reads_all" -v "is_for_rebuild=$is_for_rebuild" -v "ids= ${lost_ids[*]} " -v "files= ${lost_files[*]} " \
    -v "databases= ${lost_databases[*]} " -v "is_drop=$is_drop" -v "is_loaded=${is_loaded:-0}" <<'END' |
SELECT format('ROLLBACK PREPARED %L', gid) FROM pg_prepared_xacts WHERE database = current_database() AND :is_for_rebuild = 0 \gexec
WITH relations AS (
  SELECT c.oid, relkind, nspname, relname, concat_ws('.', '', datname, nspname, relname) AS path,
    :'wanted' IN (datname, nspname, datname || '.' || nspname) AND (:is_drop = 1 OR :is_loaded = 1) AS is_in_wanted,
    strpos(:'ids', format(' %s/%s ', d.oid, c.oid)) + strpos(:'files', format(' %s/%s ', d.oid, relfilenode))
      + strpos(:'databases', format(' %s ', d.oid)) > 0 AS is_taken,
    CASE WHEN :is_loaded = 1 AND relowner = 10 THEN 'unowned' WHEN :is_loaded = 0 AND relpersistence = 'u' THEN 'unlogged' END AS flag
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace JOIN pg_database d ON datname = current_database()
  WHERE relkind IN ('r', 'p', 'm', 'v') AND relispopulated AND relpersistence <> 't' AND c.oid >= 16384
), roots AS (
  SELECT oid, relname FROM relations
  WHERE relkind <> 'v' AND right(path, length(:'wanted') + 1) = '.' || :'wanted' AND (is_taken OR :is_drop = 0)
), wanted AS (
  SELECT oid, relname FROM roots UNION SELECT relid, relname FROM roots, pg_partition_tree(oid)
  UNION SELECT oid, relname FROM relations WHERE is_in_wanted AND (is_taken OR :is_drop = 0) AND NOT EXISTS (SELECT FROM roots)
), commands AS (
  SELECT path, format('SELECT ''reading'', %L, %L, %L, %L, %L', current_database(), nspname, r.relname, coalesce(w.relname, '-'), flag) AS report,
    format('COPY (SELECT * FROM ONLY %I.%I) TO ''/dev/null'' (ENCODING ''SQL_ASCII'')', nspname, r.relname) AS reading
  FROM relations r LEFT JOIN wanted w USING (oid) WHERE relkind <> 'v' AND (:reads_all = 1 OR is_taken OR w.oid IS NOT NULL)
    AND NOT EXISTS (SELECT FROM pg_locks WHERE relation = r.oid AND pid IS NULL AND mode = 'AccessExclusiveLock')
  UNION ALL
  SELECT path, format('SELECT ''view'', %L, %L, %L', current_database(), nspname, relname), NULL FROM relations WHERE relkind = 'v' AND is_taken
  UNION ALL
  SELECT path, format('SELECT ''referrer'', %L, %L', substr(path, 2), conname), NULL
  FROM relations r JOIN pg_constraint ON conrelid = r.oid
  WHERE :is_drop = 1 AND NOT is_taken AND confrelid IN (SELECT oid FROM relations WHERE is_taken)
) SELECT report, reading FROM commands ORDER BY path \gexec
END
    awk '/^(reading|view|referrer)\t/ { print } /^COPY [0-9]+$/ { print "rows\t" $2 }' >&3
}
list_databases() {
  run_sql template1 -c "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate AND datconnlimit <> -2" >databases
}
check() {
  local database
  must list_databases
  while IFS= read -r database; do
    must read_tables "$database"
  done <databases
  put client "$superuser" "$bin/psql" "$bin/pg_dump"
}
