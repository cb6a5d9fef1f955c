# shellcheck shell=bash disable=SC2154,SC2034
# Follows the binary logs from a backup, whose `read_backup_position` sets `position` or `start_file` and `start_offset`.
# Files and offsets differ between servers, so GTIDs decide where there are any.

# A replica's own logs may be behind, or lack what it applied. Its replication account can read its source's.
needs_network() {
  [ -s "$replica_file" ]
}
# The lines of master.info are: a count, the source's log, an offset, host, user, password, port, retry, TLS, CA, CA path,
# certificate, cipher and key. `confine` has opened it as root.
log_in_to_source() {
  local line
  mapfile -t line <&6
  [ "${line[1]-}" ] && [ "${line[3]-}" ] || return
  source_log=${line[1]}
  source_login=(--read-from-remote-server "--host=${line[3]}" "--user=${line[4]}" "--port=${line[6]}")
  export MYSQL_PWD=${line[5]}
  [ "${line[8]-}" != 1 ] || source_login+=(--loose-ssl ${line[9]:+"--ssl-ca=${line[9]}"} ${line[11]:+"--ssl-cert=${line[11]}" "--ssl-key=${line[13]}"})
}
decode_log() {
  local options=(--verify-binlog-checksum --base64-output=decode-rows --verbose)
  [ -z "$is_mariadb" ] || options[2]=--skip-annotate-row-events
  if [[ $1 == /* ]]; then
    unpack "$1" | "$log_reader" --no-defaults "${options[@]}" -
  else
    "$log_reader" --no-defaults "${source_login[@]}" "${options[@]}" "$1"
  fi
}
get_log_number() {
  [[ ${1##*/} =~ \.([0-9]{6,})(\.[a-z][a-z0-9]*)?$ ]] && echo $((10#${BASH_REMATCH[1]}))
}
# Lists the files that are named like the newest one, in order.
list_logs() {
  local newest
  newest=$(find -H "$1" -maxdepth 1 -name '*.[0-9][0-9][0-9][0-9][0-9][0-9]*' ! -name '*relay*' ! -name 'aria_log*' -exec stat -c '%Y %n' {} + |
    sort -n | sed -nE '$s/^[^ ]+ (.*)\.[0-9]{6}.*/\1/p')
  [ -z "$newest" ] || printf '%s\n' "$newest".[0-9]* | grep -E '\.[0-9]+(\.(gz|bz2|xz|zst|lz4))?$' | sort -V
}
name_source_log() {
  printf '%s.%06d\n' "${source_log%.*}" "$1"
}
has_source_log() {
  [[ $(timeout 20 "$log_reader" --no-defaults "${source_login[@]}" "$(name_source_log "$1")" 2>/dev/null | head -n 30 | tr -d '\0') == *Start:* ]]
}
# The account may not list the logs, so this tries the numbers around the one that the replica was reading.
list_source_logs() {
  local first last
  first=$(get_log_number "$source_log") && has_source_log "$first" || return
  last=$first
  while has_source_log $((last + 1)); do last=$((last + 1)); done
  until is_first_log "$(name_source_log "$first")" || ! has_source_log $((first - 1)); do first=$((first - 1)); done
  for (( ; first <= last; first++)); do name_source_log "$first"; done
}
# With $2 set, a log must list some GTIDs. One that lists none may be a rebuilt server's, and follow the logs before it.
is_first_log() {
  local summary
  if [ "$position" ]; then
    summary=$(decode_log "$1" 2>/dev/null | head -n 200 | summarize_events)
    [[ $summary == begins* && ! (${2-} && $summary == begins$'\t'0*) ]]
  else
    [[ ${1##*/} == "$start_file" || ${1##*/} == "$start_file".* ]]
  fi
}
# Keeps the files of `logs` from the last one that begins at or before the backup.
trim_logs() {
  local index
  for ((index = ${#logs[@]} - 1; index >= 0; index--)); do
    is_first_log "${logs[index]}" "${index#0}" || continue
    logs=("${logs[@]:index}")
    return 0
  done
  false
}
# An offset holds only on the server that it is of, which `position_host` names as `own` or `source`.
choose_logs() {
  local directory own_log=$live_log
  log_reader=$(pick mariadb-binlog mysqlbinlog) || exit
  if [[ $position || $position_host == source ]] && log_in_to_source; then
    mapfile -t logs < <(list_source_logs)
    if trim_logs; then
      put live source
      return
    fi
  fi
  [[ -e $own_log && ($position || ($position_host == own && $is_source_host)) ]] || own_log=
  for directory in "$own_log" "$archived_log"; do
    [ "$directory" ] || continue
    [[ -d $directory && -r $directory ]] || fail unseen "$directory"
    mapfile -t logs < <(list_logs "$directory")
    trim_logs || continue
    [ "$directory" != "$own_log" ] || put live "$directory"
    return
  done
  if [ "$own_log$archived_log" ]; then put gap "${position:+GTID }${position:-$start_file}"; else put no-logs; fi
  false
}
decode_logs() {
  local file number next=
  for file in "${logs[@]}"; do
    [ "$SECONDS" -lt "$max_search_seconds" ] || fail long-search
    number=$(get_log_number "$file")
    [[ $position || ${next:-$number} == "$number" ]] || echo "evenkeel-damage $(printf '%s.%06d' "${start_file%.*}" "$next")"
    next=$((number + 1))
    echo "evenkeel-file $file" || return
    decode_log "$file" 2>/dev/null || echo "evenkeel-damage $file"
  done
}
# Writes the summary of the logs after the backup $1 to `found`. Fails if there are none to read.
follow_logs() {
  position='' start_file='' start_offset='' position_host=''
  [ "$follows_logs" ] || return
  find_programs
  read_backup_position "$1"
  if [ -z "$position$start_file" ]; then
    put no-position
    return 1
  fi
  choose_logs || return
  : >largest
  : >latest
  decode_logs | summarize_events "${2-}" >found
  [ "${PIPESTATUS[1]}" = 0 ] || fail error awk
}
search_log() {
  if follow_logs "${backups[-1]}"; then cat found largest latest >&3; fi
}
read_found() {
  sed -n "s/^$1\t//p" found
}
# A replica's own logs can end before the archive does.
is_archive_ahead() {
  local position logs
  position=$(read_found reached)
  [[ $position && $archived_log && $(read_found file) != "$archived_log"/* ]] || return
  mapfile -t logs < <(list_logs "$archived_log" | tail -n 1)
  decode_logs | summarize_events | grep -E '^(last|gap)' >/dev/null
}
# The rebuilt server numbers its logs on from these, so that none replaces a file of the archive.
keep_last_logs() {
  local directory file
  must mkdir last-logs
  for directory in "$live_log" "$archived_log"; do
    file=$([ ! -d "$directory" ] || list_logs "$directory" | tail -n 1)
    [[ $file =~ [^/]+\.[0-9]{6,} ]] || continue
    [ -e "last-logs/${BASH_REMATCH[0]}" ] || must unpack_to "$file" "last-logs/${BASH_REMATCH[0]}"
  done
  read_backup_position "$1"
  read_found reached | grep . >gtids || echo "$position" >gtids
}
fetch_logs() {
  local file files count=1000000
  touch found
  follow_logs "$1" reads-on
  if [ "$follows_logs" ] && is_archive_ahead; then live_log='' replica_file='' follow_logs "$1" reads-on; fi
  [ "$is_for_rebuild" = 0 ] || keep_last_logs "$1"
  grep -E '^(gap|problem|later-writes|reached|system-zone)' found >&3
  if grep -q ^problem found; then exit 1; fi
  if [ "$stop_gtid" ] && ! grep -q ^later$ found; then fail not-reached; fi
  [ "$(read_found last)" ] || return 0
  put point "$(date -d "$(read_found last | cut -f 2)" +%s)"
  must mkdir logs
  mapfile -t files < <(read_found file)
  if [[ ${files[0]} != /* ]]; then
    must print_range "${source_login[@]}" --result-file=source.sql "${files[@]}"
    return
  fi
  for file in "${files[@]}"; do must unpack_to "$file" "logs/$((count++))"; done
}
print_range() {
  local options=("--start-position=$(read_found start)" "--stop-position=$(read_found stop)")
  [ "$is_mariadb" ] || options+=(--skip-gtids)
  "$log_reader" --no-defaults "${options[@]}" "$@"
}
print_replay() {
  log_reader=$(pick mariadb-binlog mysqlbinlog) || exit
  if [ -e source.sql ]; then cat source.sql; else print_range logs/*; fi
}
apply_logs() {
  print_replay | apply_sql --local-infile
}
replay_logs() {
  [ -d logs ] || return 0
  begin_phase replay
  must apply_logs
  rm -rf logs source.sql
  regain_access
}
