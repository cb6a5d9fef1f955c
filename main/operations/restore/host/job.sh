# shellcheck shell=bash disable=SC2154,SC2034
# The life of a copy. It is one systemd unit, which removes the copy however it ends, and needs nothing from Evenkeel.
copy_id=${unique_id:0:copy_id_length}
unit=evenkeel-copy-$copy_id
copy=${parent%/}/$unit
state=$state_directory/$copy_id
reads_all=$((keep_seconds == 0 || is_for_rebuild))
boot_rule=/etc/tmpfiles.d/$unit.conf

require_space() {
  read_free_bytes
  [ $((free_bytes - reserve_bytes)) -ge "$1" ] || fail reserve
}
start() {
  local said
  check_host
  require_space "$needed_bytes"
  install -d -m 711 "$state_directory"
  find "$state_directory" -mindepth 1 -maxdepth 1 -mtime +30 -exec rm -r {} +
  # This fails if the directory exists, so whatever is removed later was created here.
  said=$(mkdir -m 711 "$copy" 2>&1) || fail not-started "$said"
  if ! said=$(create_files 2>&1 && start_unit 2>&1); then
    remove_files
    rm -rf "$state"
    fail not-started "$said"
  fi
}
# A transient unit does not survive a power failure, so the next boot removes the files.
create_files() {
  mkdir -m 711 "$state" &&
    install -D -m 644 /dev/null "$boot_rule" &&
    printf 'R! %s\nr! %s\n' "$copy" "$boot_rule" | dd of="$boot_rule" conv=fsync status=none &&
    install -d -m 700 -o "$account" "$copy/work" &&
    install -m 600 -o "${SUDO_UID:-0}" /dev/null "$state/records" &&
    install -m 644 /dev/null "$state/size" &&
    printf '%s\n' "$program" >"$state/program"
}
list_processors() {
  awk '$1 == "Cpus_allowed_list:" { print $2 }' /proc/self/status | tr , '\n' |
    awk -F - '{ for (cpu = $1; cpu <= $NF; cpu++) print cpu }'
}
start_unit() {
  local cpu_limit=CPUQuota=${cpu_count}00%
  has_controller cpu || cpu_limit=CPUAffinity=$(list_processors | tail -n "$cpu_count" | paste -s -d ' ')
  systemd-run --quiet --collect --unit "$unit" --description "Isolated copy of a backup (Evenkeel)" -p IgnoreSIGPIPE=no \
    -p "MemoryMax=$memory_bytes" -p OOMScoreAdjust=1000 -p "$cpu_limit" -p Nice=10 -p LimitCORE=0 -p LimitNOFILE=16384 \
    -p "RuntimeMaxSec=$((max_restore_seconds + max_keep_seconds))" -p KillSignal=SIGKILL -p TimeoutStopSec=1h \
    -p "ExecStopPost=/bin/bash $state/program clean_up" /bin/bash "$state/program" supervise "$memory_bytes" "$reserve_bytes"
}

# The unit ends with the first of its parts.
supervise() {
  exec 3>>"$state/records"
  program=$(<"$0") work=$copy/work memory_bytes=$1 reserve_bytes=$2
  begin_phase files
  { confine reader run_reader && sleep infinity; } &
  confine server run_server &
  enforce_limits &
  report_size &
  wait -n
  exit 0
}
run_reader() {
  fetch_backup
  must touch fetched
  supply_log
}
run_server() {
  until [ -e fetched ]; do pause 0.02; done
  find_programs
  restore
  begin_phase checks
  check
  [ "$is_for_rebuild" = 0 ] || finish_files
  [ "$keep_seconds" = 0 ] || put expires $(($(date +%s) + keep_seconds))
  begin_phase ready
  [ "$keep_seconds" != 0 ] || return 0
  must touch ready
  [ "$is_for_rebuild" = 0 ] || sleep infinity
  wait "$server_pid"
  fail error "$(tail -n 1 server.log)"
}
# A copy for a rebuild is stopped, so that what was checked is what gets installed.
finish_files() {
  prepare_for_service
  put data-bytes "$(du -sB1 data | cut -f 1)"
}
report_size() {
  until [ -e "$work/ready" ]; do
    sleep 3
    put size "$(du -sB1 "$copy" 2>/dev/null | cut -f 1)" 3>"$state/size"
  done
  sleep infinity
}
read_used_memory_bytes() {
  cat /sys/fs/cgroup{,/systemd}"/system.slice/$unit.service/cgroup.procs" | sed 's,.*,/proc/&/status,' | xargs -r cat |
    awk '$1 == "RssAnon:" { sum += $2 } END { printf "%.0f", sum * 1024 }'
} 2>/dev/null
has_expired() {
  awk -v now="$(date +%s)" '$1 == "expires" { at = $2 } END { exit now < at }' "$state/records"
}
enforce_limits() {
  while :; do
    for _ in {1..10}; do
      require_space 1
      pause 0.2
    done
    [ "$(read_used_memory_bytes)" -lt "$memory_bytes" ] || fail memory
    if [ ! -e "$work/ready" ]; then
      [ "$SECONDS" -lt "$max_restore_seconds" ] || fail too-long
    elif has_expired; then
      fail expired
    fi
  done
}

# rm follows no link, and leaves a file system that someone has mounted in the copy.
remove_files() {
  rm -rf --one-file-system "$copy" && rm -f "$boot_rule"
}
clean_up() {
  exec 3>>"$state/records"
  remove_files || put left "$copy"
  rm -f "$state/program" "$state/size"
  put ended "$(read_time_ms)" "${SERVICE_RESULT-}"
}
