# shellcheck shell=bash disable=SC2154,SC2034
# What every part of a copy's program uses. The settings above it come from program.ts.
set -uo pipefail
shopt -s nullglob
umask 077
export LC_ALL=C TZ=UTC PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin
cd / || exit

# Reports one tab-separated record to Evenkeel. It must hold no row value.
put() {
  local IFS=$'\t'
  printf '%s\n' "$*" >&3
}
# $1 selects the message `restore/problem.$1`.
fail() {
  put problem "$1" "$(printf %s "${2-}" | tr '\n\t' '  ' | cut -c 1-400)"
  exit 1
}
# Waits on a pipe that stays empty. Starting `sleep` many times a second would take from the copy's share of the processors.
pause() {
  [ "${empty_pipe-}" ] || exec {empty_pipe}<> <(:)
  read -r -t "$1" -u "$empty_pipe" || :
}
# The Rust coreutils ignore the width in %3N.
read_time_ms() {
  echo $(($(date +%s%N) / 1000000))
}
begin_phase() {
  put phase "$1" "$(read_time_ms)"
}
# An error may end with a row's value, which Evenkeel's own filter would not recognise once it is cut short.
find_error() {
  { grep -aE -m 1 'ERROR|FATAL|PANIC|[Ee]rror:' "$1" || tail -n 2 "$1"; } | sed -E "s/(:| near| entry| value) [\"'].*//"
}
# Runs a command, and ends the copy with its error if it fails.
must() {
  local said=$work/said.$stage
  "$@" >"$said" 2>&1 || fail error "$(find_error "$said")"
}
need() {
  local name
  for name; do
    command -v "$name" >/dev/null || fail no-program "$name"
  done
}
# Prints the path of the first of these programs, preferably from the cluster's own installation.
pick() {
  local name
  for name; do
    PATH=$programs:$programs/bin:$programs/sbin:$PATH:/usr/libexec type -P "$name" && return
  done
  fail no-program "$1"
}
# Barman compresses without adding a suffix, so the content decides.
unpack() {
  local unpacker
  case $(od -An -tx1 -N4 "$1" | tr -d ' ') in
    1f8b*) unpacker=(gzip -dc) ;;
    425a68*) unpacker=(bzip2 -dc) ;;
    fd377a58) unpacker=(xz -dc) ;;
    28b52ffd) unpacker=(zstd -dc) ;;
    04224d18) unpacker=(lz4 -dc) ;;
    ff060000) unpacker=(python3 -m snappy -d) ;;
    *)
      cat "$1"
      return
      ;;
  esac
  need "${unpacker[0]}"
  "${unpacker[@]}" <"$1"
}
unpack_to() {
  unpack "$1" >"$2"
}
copy_tree() {
  must cp -RH --reflink=auto --no-preserve=mode "$1" "$2"
}
measure_files() {
  local said
  said=$(du -sbDc "$@" 2>&1) || fail unseen "${said%%$'\n'*}"
  put bytes "$(tail -n 1 <<<"$said" | cut -f 1)"
}
# The kernel names a process after the link that started it. Whatever looks for a server by name thus passes over a copy.
link_server() {
  server=$work/evenkeel-copy
  must ln -sf "$1" "$server"
}
wait_for_server() {
  until "$@" >/dev/null 2>&1; do
    kill -0 "$server_pid" 2>/dev/null || fail error "$(find_error "$work/server.log")"
    pause 0.1
  done
}

# A source replaces these if it has a remote repository or a log.
needs_network() {
  false
}
supply_log() {
  :
}
