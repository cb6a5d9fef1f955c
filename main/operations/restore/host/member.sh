# shellcheck shell=bash disable=SC2154
# Inspects, empties or fills the data directory of a stopped member. It runs as root, and deletes none of the member's files.
set -uo pipefail
shopt -s nullglob dotglob
export LC_ALL=C
cd / || exit
data=$(readlink -m "$data_directory")
staging=$data/.evenkeel-rebuild
work=$copy/work

die() {
  echo "$1" >&2
  exit 1
}
# A package's own new cluster has no object of a user's, whose numbers begin at 16384.
is_startable_postgres() {
  [[ -s $data/PG_VERSION && $(od -An -N8 -tx8 "$data/global/pg_control" 2>/dev/null) == *[1-9a-f]* ]] &&
    [ "$(find -H "$data/pg_wal" -maxdepth 1 -name '0*' -size +0 2>/dev/null)" ] &&
    find -H "$data/base" -name '[0-9]*' 2>/dev/null | awk -F/ '$NF + 0 >= 16384 { found = 1 } END { exit !found }'
}
is_startable_mysql() {
  [[ -s $data/ibdata1 && -d $data/mysql ]] &&
    [ "$(cd "$data" && find -L . -mindepth 2 -maxdepth 2 -regex '.*\.\(ibd\|frm\|MYD\)' | grep -vE '^\./(mysql|sys|performance_schema|\.[^/]*)/')" ]
}
# The files by which a server finds data come last, so that it never sees half of it.
list_entries() {
  local path
  for path in "$1"/*; do
    [[ " ${markers[*]} " == *" ${path##*/} "* ]] || printf '%s\0' "$path"
  done
  for path in "${markers[@]/#/$1/}"; do
    [ ! -e "$path" ] || printf '%s\0' "$path"
  done
}
# MySQL's options and certificates are in no backup.
stays() {
  case $dialect:${1##*/} in
    mysql:auto.cnf) false ;;
    *:lost+found | mysql:*.cnf | mysql:*.pem | mysql:*.flag) true ;;
    *) false ;;
  esac
}
# A log directory on another disk is emptied, and its link stays.
list_old_files() {
  local path stem
  [ ! -L "$data/pg_wal" ] || find -H "$data/pg_wal" -mindepth 1 -maxdepth 1 ! -name lost+found -print0
  for stem in "${log_stems[@]}"; do
    [[ $stem && $(readlink -m "$stem") != "$data"/* ]] || continue
    for path in "$stem".[0-9]* "$stem".inde[x] "$stem".stat[e]; do printf '%s\0' "$path"; done
  done
  list_entries "$data" | while IFS= read -rd '' path; do
    stays "$path" || [[ $keeps_wal_link && $path == "$data/pg_wal" && -L $path && -d $path ]] || printf '%s\0' "$path"
  done
}
# Prints the device and the free bytes of the file system on which a path is, or would be created.
describe_disk() {
  local path=$1
  until [ -e "$path" ]; do path=$(dirname "$path"); done
  printf '%s\t%s' "$(stat -c %d "$path")" $(($(stat -f -c '%a * %S' "$path")))
}
inspect() {
  ! "is_startable_$dialect" || echo startable
  printf 'old-bytes\t%s\n' "$(list_old_files | du -scB1 --files0-from=- 2>/dev/null | tail -n 1 | cut -f 1)"
  printf '%s\t%s\n' data-disk "$(describe_disk "$data")" parent-disk "$(describe_disk "${data%/*}/")" copy-disk "$(describe_disk "$copy")"
  [[ ! $archived_log || ! $(find -H "$archived_log" -type f -cnewer "$state/program" -size +0 2>/dev/null) ]] || echo newer-logs
}

create_directory() {
  [ -d "$1" ] || install -d -m "$mode" -o "$account" -g "$(id -g "$account")" "$1" || exit
}
set_aside() {
  local kept path stem number=1
  ! "is_startable_$dialect" || die "$data has data that could be started."
  create_directory "$data"
  for stem in "${log_stems[@]}"; do create_directory "$(dirname "${stem:-/}")"; done
  [ "$(list_old_files | tr -d '\0')" ] || return 0
  while [ -e "$data.before-rebuild-$number" ]; do number=$((number + 1)); done
  kept=$data.before-rebuild-$number
  mkdir -m 700 "$kept" "$kept/.logs" || exit
  list_old_files | while IFS= read -rd '' path; do
    if [ "${path%/*}" = "$data" ]; then mv -- "$path" "$kept/"; else mv -- "$path" "$kept/.logs/"; fi || exit
  done || exit
  if [ "$(ls -A "$kept/.logs")" ]; then mv "$kept/.logs" "$kept/logs-from-other-directories"; else rmdir "$kept/.logs"; fi
  echo "The old files are in $kept."
}

# Links take no time and no space, and leave the copy whole in case this fails.
stage_copy() {
  cp -al "$work/data" "$staging" 2>/dev/null || { rm -rf "$staging" && cp -a --reflink=auto "$work/data" "$staging"; } || return
  chown -R "$account:" "$staging" || return
  ! selinuxenabled 2>/dev/null || chcon -R --reference="$data" "$staging"
}
# The server numbers its next binary log after the highest that it finds, and MariaDB reads its GTIDs from the state file.
continue_binary_logs() {
  local file stem=${log_stems[0]-}
  for file in "$work"/last-logs/*; do
    [ "$stem" ] || stem=$data/$(basename "${file%.*}")
    install -m 660 -o "$account" -g "$(id -g "$account")" "$file" "$stem.${file##*.}" || return
  done
  [[ ! $stem || ! -s $work/binlog.state ]] || install -m 660 -o "$account" -g "$(id -g "$account")" "$work/binlog.state" "$stem.state"
}
move_into_place() {
  local path
  if [ -L "$data/pg_wal" ]; then
    mv -- "$staging"/pg_wal/* "$data/pg_wal/" && rmdir "$staging/pg_wal" || return
  fi
  sync -f "$staging" || return
  list_entries "$staging" | while IFS= read -rd '' path; do
    [ -e "$data/${path##*/}" ] || mv -- "$path" "$data/" || exit
  done
}
install_copy() {
  [ -e "$work/ready" ] || die "The copy in $copy has been removed."
  [[ -d $data && ! $(list_old_files | tr -d '\0') ]] || die "$data is not empty."
  printf 'expires\t%s\n' $(($(date +%s) + 86400)) >>"$state/records"
  stage_copy || { rm -rf "$staging" && exit 1; }
  continue_binary_logs && move_into_place && rm -r "$staging" && sync -f "$data" || exit
  echo installed >>"$state/records"
  systemctl stop "${copy##*/}"
}
