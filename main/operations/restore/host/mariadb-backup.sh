# shellcheck shell=bash disable=SC2154,SC2034
# `backups` is a full backup followed by its increments. Preparing changes the files of each, so all are copied.
backup_programs=(mariadb-backup mariabackup)
stream_program=mbstream
name_tool_series() {
  echo "$1"
}
list_prepare_options() {
  :
}
find_backup() {
  local tool series
  tool=$(pick "${backup_programs[@]}") || exit
  measure_files "${backups[@]}"
  series=$(name_tool_series "$(sed -nE 's/^server_version = ([0-9]+\.[0-9]+).*/\1/p' "${backups[0]}"/*backup_info /dev/null)")
  [[ -z $series || $("$tool" --no-defaults --version 2>&1) == *" $series."* ]] || fail no-program "${backup_programs[0]} $series"
}
# binlog_pos = filename 'binlog.000002', position '1021', GTID of the last change '0-171-9'
# A set of MySQL's GTIDs can take several lines.
read_backup_position() {
  local info pattern="binlog_pos = filename '([^']+)', position '([0-9]+)'(, GTID of the last change '([^']*)')?"
  info=$(if [ -d "$1" ]; then cat "$1"/*backup_info /dev/null; else unpack "$1"; fi | tail -c 1000000 | tr -d '\0\n')
  [[ $info =~ $pattern ]] || return 0
  start_file=${BASH_REMATCH[1]##*/} start_offset=${BASH_REMATCH[2]} position=${BASH_REMATCH[4]} position_host=own
}
extract_stream() {
  local extractor
  case $1 in *.gpg | *.age | *.enc | *.zip | *.tar* | *.tgz) fail format "$1" ;; esac
  extractor=$(pick "$stream_program") || exit
  mkdir "$2" && unpack "$1" | "$extractor" -x -C "$2"
}
fetch_backup() {
  local index
  for index in "${!backups[@]}"; do
    if [ -d "${backups[index]}" ]; then
      copy_tree "${backups[index]}" "backup.$index"
    else
      must extract_stream "${backups[index]}" "backup.$index"
    fi
  done
  [ -e backup.0/ibdata1 ] || fail format "${backups[0]}"
  # An .isl file holds the path of a tablespace in production.
  must find backup.* '(' -type l -o -name '*.isl' ')' -delete
  fetch_logs "backup.$index"
}
prepare_files() {
  local tool index options
  tool=$(pick "${backup_programs[@]}") || exit
  must mv backup.0 data
  must sed -i -E '/^innodb_(undo_directory|data_home_dir|log_group_home_dir)/d' data/backup-my.cnf
  for index in "${!backups[@]}"; do
    mapfile -t options < <(list_prepare_options "$index")
    [ "$index" = 0 ] || options+=("--incremental-dir=$work/backup.$index")
    must "$tool" "--defaults-file=$work/data/backup-my.cnf" --prepare "--target-dir=$work/data" --innodb-use-native-aio=0 "${options[@]}"
    rm -rf "backup.$index"
  done
  rm -f data/*.info
}
restore() {
  prepare_files
  choose_options
  mapfile -t -O "${#storage_options[@]}" storage_options < <(
    sed -nE 's/^innodb_(page_size|data_file_path|undo_tablespaces)=/--&/p' data/backup-my.cnf
  )
  start_server
  replay_logs
}
