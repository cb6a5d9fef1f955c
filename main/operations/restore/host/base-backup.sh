# shellcheck shell=bash disable=SC2154
# A backup in one of pg_basebackup's layouts. The source's `locate_backup` sets `base`, and `list_wal_paths` says where a
# segment may be.
find_backup() {
  locate_backup
  measure_files "$base"
}
extract() {
  mkdir -p "$2" && unpack "$1" | tar -x -i --no-same-owner -C "$2"
}
extract_archives() {
  local file name
  for file in "$base"/base.tar*; do must extract "$file" data; done
  must find data -type l -delete
  for file in "$base"/pg_wal.tar*; do must extract "$file" data/pg_wal; done
  for file in "$base"/[0-9]*.tar*; do
    name=${file##*/}
    must extract "$file" "tablespaces/${name%%.*}"
  done
  [ ! -e "$base/backup_manifest" ] || copy_tree "$base/backup_manifest" data/
}
is_live() {
  local directory path
  for directory in "${data_directories[@]}"; do
    for path in "$directory/pg_wal" "$directory"/pg_tblspc/*; do
      [ ! "$1" -ef "$path" ] || return 0
    done
  done
  false
}
# A plain backup keeps its links, which may lead to a running server's files. No link is carried into the copy.
copy_directories() {
  local path
  copy_tree "$base" data
  must find data -type l -delete
  if [ -L "$base/pg_wal" ] && [ -d "$base/pg_wal" ] && ! is_live "$base/pg_wal"; then copy_tree "$base/pg_wal" data/pg_wal; fi
  for path in "${tablespaces[@]}"; do
    ! is_live "$path" || fail live-link "$path"
    copy_tree "$path" "tablespaces/${path##*/}"
  done
}
fetch_files() {
  local path
  locate_backup
  must mkdir tablespaces
  if [ -f "$base" ]; then
    must extract "$base" data
    must find data -type l -delete
  elif [ -d "$base/global" ]; then
    copy_directories
  else
    extract_archives
  fi
  if [ ! -e data/backup_label ] || grep -q '^INCREMENTAL' data/backup_label; then fail format "$base"; fi
  must mkdir -p data/pg_wal data/pg_tblspc
  must chmod 700 data
  for path in tablespaces/*; do must ln -s "$work/$path" data/pg_tblspc/; done
}
get_archived_wal() {
  local path
  while IFS= read -r path; do
    [ -s "$path" ] || continue
    must unpack_to "$path" "$2"
    return
  done < <(list_wal_paths "$1")
  false
}
# pg_receivewal, which Barman runs too, keeps the newest commits in an unfinished segment.
find_partial_wal() {
  local path
  while IFS= read -r path; do
    [ -s "$path.partial" ] || continue
    echo "$path.partial"
    return
  done < <(list_wal_paths "$1")
}
