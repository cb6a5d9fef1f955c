# shellcheck shell=bash disable=SC2154,SC2034
# Reads Barman's files. `barman recover` would write lock files into the repository, and copy all WAL at once.
locate_backup() {
  local directory=${directories[0]}/${backups[0]}
  base=$directory/data
  tablespaces=("$directory"/[0-9]*)
}
# A segment moves from `incoming` or `streaming` to `wals`, so that is tried again at the end.
list_wal_paths() {
  local kept=${directories[1]}/${1:0:16}/$1
  printf '%s\n' "$kept" "${directories[1]}/$1" "${directories[2]}/$1" "${directories[3]}/$1" "$kept"
}
