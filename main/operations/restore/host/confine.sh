# shellcheck shell=bash disable=SC2154,SC2016
# Runs a function in namespaces of its own, without root. A `reader` sees the host's files, and has a network only for a
# remote repository or log. A `server` runs what is in the backup, so production's directories are hidden from it too.
confine() {
  local stage=$1 network=--net login=/dev/null
  if [ "$stage" = reader ] && needs_network; then network='' login=${replica_file:-/dev/null}; fi
  env -i program="$program" stage="$stage" work="$work" network="$network" sockets="$(list_sockets)" \
    host_namespaces="$(readlink /proc/self/ns/{mnt,ipc,net})" memory_bytes="$memory_bytes" \
    "$(type -P unshare)" --mount --propagation private --ipc --pid --fork --kill-child --mount-proc $network \
    /bin/bash -c 'eval "$program"' evenkeel-copy enter "$2" </dev/null 6<"$login"
}

# A private network does not block a socket that has a path. One read can skip a line if another socket is closed meanwhile.
list_sockets() {
  sed -n 's,^[^/@]* /,/,p' /proc/net/unix /proc/net/unix | sort -u
}
has_own_namespace() {
  [[ $host_namespaces != *"$(readlink "/proc/self/ns/$1")"* ]]
}
# Of several mounts on one path, the last is the visible one.
list_writable_mounts() {
  local path
  awk '{ options[$5] = $6 } END { for (path in options) if (options[path] ~ /^rw/) print path }' /proc/self/mountinfo |
    sed 's/\\/\\0/g' | while read -r path; do
    printf -v path %b "$path"
    case $path in
      "$work" | /proc | /proc/* | /sys | /sys/* | /run | /run/* | /dev/shm | /dev/pts) ;;
      *) [ ! -e "$path" ] || echo "$path" ;;
    esac
  done
}
cover() {
  mount -n -t tmpfs -o "$2" evenkeel-copy "$1" || fail isolation "mount $1"
}
hide_directory() {
  local needed
  for needed in "$work" "$programs" /usr/bin /etc /dev /run /var/run; do
    [[ $needed/ != "${1%/}"/* ]] || return 0
  done
  [ ! -d "$1" ] || cover "$1" ro,mode=755
}
# The resolver's configuration is often a link into /run.
replace_run() {
  local path content
  path=$(readlink -m /etc/resolv.conf)
  content=$(cat "$path" 2>/dev/null)
  cover /run "mode=755,size=$memory_bytes"
  [[ $path != /run/* ]] || printf '%s\n' "$content" | install -D -m 644 /dev/stdin "$path"
}
# A restarted server makes a new socket, which only the hiding of its directory keeps out of reach.
hide_production() {
  local path
  if [ "$stage" = server ]; then
    for path in /tmp "${data_directories[@]}"; do hide_directory "$path"; done
  fi
  while read -r path; do
    if [ "$stage" = server ] && [ -S "$path" ]; then hide_directory "${path%/*}"; fi
    [ ! -S "$path" ] || mount -n --bind /dev/null "$path"
  done <<<"$sockets"
}

may_read_all() {
  [ "$stage" = reader ] && [ "$reads_as_root" ]
}
enter() {
  local path identity
  has_own_namespace mnt || fail isolation "mount namespace"
  identity=(--reuid "$(id -u "$account")" --regid "$(id -g "$account")" --groups "$(id -G "$account" | tr ' ' ,)")
  HOME=$(getent passwd "$account" | cut -d : -f 6)
  replace_run
  cover /dev/shm "mode=1777,size=$memory_bytes"
  [ -d "$work" ] || install -d -m 700 -o "${identity[1]}" "$work"
  mount -n --bind "$work" "$work" || fail isolation "mount $work"
  hide_production
  list_writable_mounts | while read -r path; do mount -n -o remount,bind,ro "$path"; done
  # Before util-linux 2.37, `-all` fails on a newer kernel. That no other capability is left is tested inside.
  if may_read_all; then identity+=(--inh-caps +dac_read_search --ambient-caps +dac_read_search); fi
  [ "$stage" = reader ] || HOME=$work
  export HOME TMPDIR=$work USER=$account
  exec setpriv "${identity[@]}" --no-new-privs /bin/bash -c 'eval "$program"' evenkeel-copy run_if_isolated "$1"
}

# Tests the result from inside, instead of trusting the commands that set it up.
run_if_isolated() {
  local path allowed=0
  ! may_read_all || allowed=4
  grep -qE "^CapPrm:[[:space:]]+0+$allowed\$" /proc/self/status || fail isolation capabilities
  [ $$ = 1 ] || fail isolation "PID namespace"
  [ "$EUID" != 0 ] || fail isolation "UID 0"
  has_own_namespace ipc || fail isolation "IPC namespace"
  [ -z "$network" ] || has_own_namespace net || fail isolation "network namespace"
  path=$(list_writable_mounts) || fail isolation /proc/self/mountinfo
  [ -z "$path" ] || fail writable "$path"
  while read -r path; do
    [ ! -S "$path" ] || fail socket "$path"
  done <<<"$sockets"
  cd "$work" || fail directory "$parent"
  unset program
  "$1"
}
