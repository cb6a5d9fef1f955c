# shellcheck shell=bash disable=SC2154,SC2034,SC2016
# Replays WAL on a physical backup. The server asks the reader for one file at a time through a pair of pipes, so it
# needs no access to the repository, and the log takes little space.

# A member on this host has the segment that is not archived yet. A test gets no `live_log`, because it tests the archive.
get_wal() {
  local partial
  get_archived_wal "$1" "$2" && return
  partial=$(find_partial_wal "$1")
  if [ "$partial" ] && [[ ! $live_log || $partial -nt $live_log/$1 ]]; then
    complete_segment "$partial" "$2" && return
  fi
  [ "$live_log" ] && cp "$live_log/$1" "$2" 2>/dev/null && put live "$1"
}
# A source replaces this if it can receive WAL by streaming.
find_partial_wal() {
  :
}
# A compressed stream breaks off in its last block. The header of a segment gives its size.
complete_segment() {
  local size_bytes
  unpack "$1" >"$2" 2>/dev/null
  size_bytes=$(od -An -tu4 -j 32 -N 4 "$2" 2>/dev/null | tr -d ' ')
  [ "${size_bytes:-0}" -gt 0 ] && truncate -s "$size_bytes" "$2"
}
fetch_backup() {
  fetch_files
  must mkfifo wal.request wal.reply
}
supply_log() {
  local name
  exec 4<>wal.request 5<>wal.reply
  while read -r name <&4 && [[ $name =~ ^[0-9A-F]+(\.history)?$ ]]; do
    rm -f wal.next
    get_wal "$name" "$work/wal.next" </dev/null
    echo "$?" >&5
    echo "$name" >>wal.asked
  done
}

# Files that someone has added to the backup, or edited in it, do not count.
verify_manifest() {
  local damage
  [ -e data/backup_manifest ] && [ -x "$bin/pg_verifybackup" ] || return 0
  begin_phase checks
  damage=$("$bin/pg_verifybackup" -n data 2>&1 | grep -E '"(base|global|pg_tblspc|pg_xact|pg_multixact)/' | grep -v -m 1 'not in the manifest')
  [ -z "$damage" ] || fail error "$damage"
}
# A timeline is named, because the archive may hold a later one that is not production's.
write_recovery_settings() {
  cat >>postgresql.conf <<END
restore_command = 'echo %f >../wal.request && read code <../wal.reply && [ \$code = 0 ] && mv ../wal.next %p'
recovery_target_timeline = '$timeline'
recovery_target_action = promote
END
  printf '%s\n' "${recovery_target[@]}" >>postgresql.conf
  touch data/recovery.signal
}
find_superuser() {
  for superuser in "${users[@]}" postgres; do
    superuser=$(run_sql template1 -c 'SELECT rolname FROM pg_roles WHERE oid = 10') && return
  done
}
restore() {
  [ "$reads_all" = 0 ] || verify_manifest
  begin_phase replay
  [ ! -f data/postgresql.auto.conf ] || must mv data/postgresql.auto.conf auto.conf
  must rm -rf data/{standby.signal,recovery.conf,postmaster.pid,tablespace_map,postgresql.auto.conf} data/pg_replslot/*
  must write_configuration
  must write_recovery_settings
  [ "$is_for_rebuild" = 0 ] || must write_service_settings
  start_server
  echo finished >wal.request
  # PostgreSQL 12 promotes without an error if the log ends before the target.
  [ "${#recovery_target[@]}" = 0 ] || grep -q 'recovery stopping' server.log || fail not-reached
  put asked "$(grep -v history wal.asked | sort -k 1.9 | tail -n 1)"
  must find_superuser
  put point "$(run_sql template1 -c 'SELECT extract(epoch FROM pg_last_xact_replay_timestamp())')"
  put next-transaction "$(run_sql template1 -c 'SELECT txid_snapshot_xmax(txid_current_snapshot())')"
}
