# shellcheck shell=bash disable=SC2154
# Leaves a MySQL or MariaDB copy's files as a member needs them.

# A backup has only the hash of the replicas' password, so they get an account of their own, for the same hosts.
create_replica_account() {
  local new literal host hosts uses_tls options
  new=Ek_$(od -An -N14 -tx1 /dev/urandom | tr -d ' \n')
  literal="'$new'"
  hosts=$(run_sql -e "SELECT DISTINCT QUOTE(host) FROM mysql.user WHERE repl_slave_priv = 'Y' AND host NOT IN ('localhost', '127.0.0.1', '::1', '')") || return
  uses_tls=$(run_sql -e "SELECT COUNT(*) > 0 FROM mysql.user WHERE repl_slave_priv = 'Y' AND ssl_type <> ''") || return
  while IFS= read -r host; do
    echo "DROP USER IF EXISTS $replica_user@$host; CREATE USER $replica_user@$host IDENTIFIED BY $literal;"
    echo "GRANT REPLICATION SLAVE ON *.* TO $replica_user@$host;"
  done <<<"${hosts:-"'%'"}" | apply_sql || return
  options="\"SSL\":$uses_tls"
  [[ $is_mariadb || $server_version == 5.* ]] || options+=',"GET_PUBLIC_KEY":1'
  printf '{"channel":"","user":"%s","options":{%s}}\n%s\n' "$replica_user" "$options" "$new" >"data/$login_file"
}
# The replay leaves no GTIDs behind. With them, the rebuilt server's history continues that of the backups.
restore_history() {
  local gtids
  gtids=$(sed -E 's/:([0-9]+)(,|$)/:1-\1\2/g' gtids)
  [ "$gtids" ] || return 0
  if [ "$is_mariadb" ]; then
    apply_sql -e "SET GLOBAL gtid_slave_pos = '$gtids'"
  elif [[ $server_version == 5.* ]]; then
    [ "$(run_sql -e 'SELECT @@global.gtid_executed')" ] || apply_sql -e "SET GLOBAL gtid_purged = '$gtids'"
  else
    apply_sql -e "SET @lacking = CONCAT('+', GTID_SUBTRACT('$gtids', @@global.gtid_executed)); SET GLOBAL gtid_purged = @lacking"
  fi
}
# A replica's backup names its source.
forget_source() {
  [ "$is_mariadb" ] || apply_sql -e 'DELETE FROM mysql.slave_master_info; DELETE FROM mysql.slave_relay_log_info; DELETE FROM mysql.slave_worker_info'
}
# On a replica, every replicated event is disabled, and nothing shows which of them ran on its source.
report_disabled_events() {
  run_sql -e "SELECT 'disabled-event', CONCAT(event_schema, '.', event_name) FROM information_schema.events WHERE status LIKE '%SIDE_DISABLED'" >&3
}
prepare_for_service() {
  # Only a start loads the accounts of a dump.
  restart_server
  server_version=$(run_sql -e 'SELECT @@version') || fail error "$(find_error server.log)"
  must report_disabled_events
  must create_replica_account
  must restore_history
  must forget_source
  must apply_sql -e "DROP USER $copy_user@localhost"
  stop_server || fail error "$(find_error server.log)"
  put server "$server_version"
  [ -z "$is_mariadb" ] || tr , '\n' <gtids >binlog.state
  must rm -f data/backup-my.cnf
}
