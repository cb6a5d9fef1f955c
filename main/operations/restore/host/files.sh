# shellcheck shell=bash disable=SC2154
# A source whose backups are dumps or snapshots. They are copied, so that the server needs no right to the originals.
find_backup() {
  local file
  measure_files "${backups[@]}"
  for file in "${backups[@]}"; do
    case $file in *.gpg | *.age | *.enc | *.zip) fail format "$file" ;; esac
  done
}
fetch_backup() {
  copy_files
}
copy_files() {
  local index
  for index in "${!backups[@]}"; do
    copy_tree "${backups[index]}" "backup.$index"
  done
}
