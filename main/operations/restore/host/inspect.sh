# shellcheck shell=bash disable=SC2154,SC2034
# What a plan asks of a host. Its scratch files are in memory, in a mount that ends with the command.

read_free_bytes() {
  free_bytes=$(($(stat -f -c '%a * %S' "$parent")))
}
# A copy gets half of the available memory and of the processors, and leaves a tenth of its file system free.
choose_limits() {
  memory_bytes=$(($(awk '$1 == "MemAvailable:" { print $2 }' /proc/meminfo) * 512))
  cpu_count=$((($(nproc) + 1) / 2))
  reserve_bytes=$(($(stat -f -c '%b * %S' "$parent") / 10))
}
# systemd accepts a limit without a word although the kernel lacks its controller.
has_controller() {
  [ -d "/sys/fs/cgroup/$1" ] || grep -qsw "$1" /sys/fs/cgroup/cgroup.controllers
}
check_directory() {
  local path
  [ -d "$parent" ] || fail directory "$parent"
  [ "$(readlink -f "$parent")" = "$parent" ] || fail linked-directory "$(readlink -f "$parent")"
  for path in /tmp /run /dev /proc /sys "${data_directories[@]}" "$location"; do
    [[ $path != /* || $parent/ != "$(readlink -m "$path")"/* ]] || fail used-directory "$path"
  done
}
check_host() {
  local version
  version=$(systemctl --version 2>/dev/null | awk 'NR == 1 { print $2 + 0 }')
  if [ ! -d /run/systemd/system ] || [ "${version:-0}" -lt 239 ]; then fail no-systemd; fi
  need systemd-run unshare setpriv mount awk find
  id "$account" >/dev/null 2>&1 || fail no-account "$account"
  check_directory
  choose_limits
  [ "$memory_bytes" -ge $((128 << 20)) ] || fail little-memory
}
# This lets a plan be refused. Each confined part of a copy makes the same test again.
check_isolation() {
  local said
  said=$(work=/run/evenkeel-scratch confine server check_server 2>&1) || fail isolation "$said"
}
check_server() {
  [ -x "$parent" ] || fail directory "$parent"
  find_programs
}
# $1 lists the loaded profiles, as in `/usr/sbin/mysqld (enforce)`, and $2 has their sources. Those of MySQL's packages allow /var/tmp.
find_confined_server() {
  local path=${parent%/}
  [[ $path/ != /var/tmp/* ]] || return 0
  while [ "$path" ]; do
    ! grep -qsF " $path/**" "$2"/{,local/}*{mysqld,mariadbd} /dev/null || return 0
    path=${path%/*}
  done
  sed -nE 's,^((.*/)?(mysqld|mariadbd)) \(enforce\)$,\1,p' "$1" 2>/dev/null
}
read_confined() {
  local said
  said=$(work=/run/evenkeel-scratch confine reader "$1" 2>&1) || fail error "$said"
}

survey() {
  check_host
  check_isolation
  read_confined find_backup
  read_free_bytes
  put space "$free_bytes" "$reserve_bytes"
  put limits "$memory_bytes" "$cpu_count"
  has_controller memory || put no-memory-controller
  put apparmor "$(find_confined_server /sys/kernel/security/apparmor/profiles /etc/apparmor.d | head -n 1)"
  ! needs_network || put remote
  # A package's new cluster has only the first WAL segment.
  [ -z "$live_log" ] || put own-log "$(find -H "$live_log" -maxdepth 1 -type f ! -name 000000010000000000000001 -exec stat -c %Y {} + 2>/dev/null | sort -n | tail -n 1)"
}
search() {
  choose_limits
  renice -n 19 $$ >/dev/null
  read_confined search_log
}
