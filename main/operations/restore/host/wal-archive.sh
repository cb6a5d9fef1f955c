# shellcheck shell=bash disable=SC2154,SC2034
locate_backup() {
  base=${backups[0]}
  tablespaces=("$base"/pg_tblspc/*)
  [ -d "$location" ] || fail unseen "$location"
}
list_wal_paths() {
  printf '%s\n' "$location/$1"{,.gz,.zst,.lz4,.xz,.bz2}
}
