# shellcheck shell=bash disable=SC2154,SC2016,SC2034
# Loads dumps into an empty server, and replays the binary logs after one that records its position.

# Only --source-data and its like take the position at the dump's snapshot. The comment says whose log it is in.
#   -- Position to start replication or point-in-time recovery from (the master of this slave)
#   -- CHANGE MASTER TO MASTER_LOG_FILE='binlog.000002', MASTER_LOG_POS=1021;
#   SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ '3e11fa47-71ca-11e1-9e33-c80aa9429562:1-9';
read_backup_position() {
  local text place="_LOG_FILE='([^']+)', [A-Z]+_LOG_POS=([0-9]+)" gtids="(GTID_PURGED=(/[^/]*/ )?|gtid_slave_pos=)'([^']*)'"
  [ -f "$1" ] || return 0
  text=$(read_notes < <(unpack "$1" 2>/dev/null | head -c 65536))
  [[ $text =~ $place ]] || return 0
  start_file=${BASH_REMATCH[1]} start_offset=${BASH_REMATCH[2]}
  [[ ! $text =~ Host:\ (localhost|127\.0\.0\.1) ]] || position_host=own
  [[ ! $text =~ \(the\ (master|source)\  ]] || position_host=source
  [[ $text =~ $gtids ]] || text=$(unpack "$1" | tail -c 65536 | read_notes)
  [[ ! $text =~ $gtids ]] || position=${BASH_REMATCH[3]}
}
read_notes() {
  grep -aE '^(-- |/\*|SET |CHANGE |[0-9a-f]{8}-)' | cut -c 1-20000 | tr -d '\0\n'
}
fetch_backup() {
  copy_files
  fetch_logs backup.0
}
create_data_directory() {
  local installer
  if [ "$is_mariadb" ]; then
    installer=$(pick mariadb-install-db mysql_install_db) || exit
    MYSQLD_BOOTSTRAP=$server "$installer" --no-defaults "${storage_options[@]}" --force --skip-test-db --skip-name-resolve
  else
    "$server" --no-defaults "${storage_options[@]}" --initialize-insecure
  fi
}
# Leaves out the statements that would make the copy a replica. A set of GTIDs can take several lines.
load_dump() {
  unpack "$1" | sed -E -e '/^-- Dumping data for table `.*`$/w sections' -e '
    /^(CHANGE (MASTER|REPLICATION SOURCE)|(START|STOP) (SLAVE|REPLICA)|SET (@@GLOBAL.GTID_PURGED|GLOBAL gtid_slave_pos))/ {
      :more
      /;$/ d
      N
      b more
    }' | apply_sql --database="$2"
}
quote_name() {
  printf '`%s`' "${1//\`/\`\`}"
}
# A replayed statement may fire a trigger, which runs as its definer.
create_definers() {
  unpack "$1" | { grep -aoE '^(/\*.*|CREATE )DEFINER=`[^`]*`@`[^`]*`' || :; } | sed 's/.*DEFINER=//' | sort -u |
    sed 's/.*/CREATE USER IF NOT EXISTS &; GRANT ALL ON *.* TO &;/' | apply_sql
}
load_zones() {
  local zone converter
  while read -r zone; do
    [ "$(run_sql -e "SELECT CONVERT_TZ(NOW(), '+00:00', '$zone')")" = NULL ] || continue
    converter=$(pick mariadb-tzinfo-to-sql mysql_tzinfo_to_sql) || exit
    "$converter" "/usr/share/zoneinfo/$zone" "$zone" | apply_sql mysql || return
  done < <(read_found zone)
}
# A failed `use` would leave the next statements in the wrong database, so the others exist, without their tables.
apply_logs() {
  local name error
  run_sql -e 'SHOW DATABASES' | grep -vxE 'mysql|sys|(information|performance)_schema' >held
  [[ $table != *.* ]] || echo "${table%%.*}" >>held
  read_found uses | while IFS= read -r name; do echo "CREATE DATABASE IF NOT EXISTS $(quote_name "$name");"; done | apply_sql || return
  load_zones || return
  print_replay | apply_sql --local-infile --force >errors
  [ "${PIPESTATUS[0]}" = 0 ] || { cat errors && return 1; }
  [ -s errors ] || return 0
  error=$(print_replay | find_relevant_error)
  echo "$error"
  [ -z "$error" ]
}
has_accounts() {
  local file
  for file in backup.*; do
    grep -aqE '^-- (Current Database: `mysql`|Host: .* Database: mysql)$' < <(unpack "$file" 2>/dev/null) && return
  done
  false
}
restore() {
  local index collation
  [ "$is_for_rebuild" = 0 ] || has_accounts || fail no-accounts
  choose_options
  must create_data_directory
  start_server
  for index in "${!backups[@]}"; do
    [ -f "backup.$index" ] || fail format "${backups[index]}"
    collation=${collations[index]}
    must run_sql -e "CREATE DATABASE IF NOT EXISTS $(quote_name "${databases[index]}") ${collation:+COLLATE $collation}"
    must load_dump "backup.$index" "${databases[index]}"
    [ "$reads_all" = 0 ] || sed -E 's/^[^`]*`(.*)`$/dumped\t\t\1/; s/``/`/g' sections >&3
    regain_access
    [[ ! -d logs || $is_for_rebuild = 1 ]] || must create_definers "backup.$index"
    rm "backup.$index"
  done
  replay_logs
}
