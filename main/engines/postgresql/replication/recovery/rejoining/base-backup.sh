# shellcheck shell=sh disable=SC2034,SC2154,SC2015
# Replaces a server's data with pg_basebackup. The old data directory is renamed first, and is restored if the copy
# fails. If it cannot be renamed, as with a mount point, the old data moves to a `pgsql_tmp.*` subdirectory, which base
# backups skip. A pg_wal directory on another disk stays in use, and its old files are saved with the old data.
suffix=$1 source=$2 slot=$3 mark=$4 holds_wal=$5
data=$(cd "$data" && pwd -P) && cd / || exit 1
use_secret

unused() {
  name=$1 number=1
  while [ -e "$name" ] || [ -L "$name" ]; do
    number=$((number + 1))
    name=$1-$number
  done
  echo "$name"
}
# A base backup begins with a WAL switch and a checkpoint, which can remove a segment that a standby without a slot is
# still receiving. A temporary slot keeps that WAL for a minute at most. Prints the PID of its session once it exists.
hold_wal() {
  create="CREATE_REPLICATION_SLOT evenkeel_rebuild TEMPORARY PHYSICAL RESERVE_WAL"
  {
    "$bin/psql" -XAtw -d "$source replication=true" -c "$create" -c '\! exec sleep 60 >&- 2>&-' </dev/null &
    echo "$!"
  } | head -n 2 | grep -x '[0-9]*'
}
# A new directory takes its parent's SELinux label, which a confined server may not be allowed to use. The label of the
# old directory $2 is copied, because `restorecon` knows only the labels that were also added to the policy.
copy() {
  mkdir -m 700 "$1" || return
  ! selinuxenabled 2>/dev/null || chcon --reference="$2" "$1"
  holder=${holds_wal:+$(hold_wal)}
  "$bin/pg_basebackup" -D "$1" -d "$source" -X stream -c fast ${slot:+-S "$slot"} </dev/null
  status=$?
  [ -z "$holder" ] || ! grep -qs evenkeel_rebuild "/proc/$holder/cmdline" || kill "$holder"
  return "$status"
}
move() {
  for file in "$1"/*; do
    case ${file##*/} in
      pgsql_tmp.* | lost+found) ;;
      *) [ ! -e "$file" ] || mv "$file" "$2" || return ;;
    esac
  done
}

wal=
[ ! -L "$data/pg_wal" ] || wal=$(readlink -f "$data/pg_wal")
case $wal in "$data"/*) wal= ;; esac
kept=$(unused "$data.$suffix")
if mv -T "$data" "$kept" 2>/dev/null; then
  echo "The old data are in $kept."
  if ! copy "$data" "$kept"; then
    rm -rf "$data"
    mv -T "$kept" "$data"
    exit 1
  fi
else
  kept=$(unused "$data/pgsql_tmp.$suffix") new=$(unused "$data/pgsql_tmp.new")
  if ! copy "$new" "$data"; then
    rm -rf "$new"
    exit 1
  fi
  echo "The old data are in $kept."
  mkdir -m 700 "$kept" && move "$data" "$kept" || exit 1
  : >"$data/standby.signal" && move "$new" "$data" && rm -r "$new" || exit 1
fi
if [ -n "$wal" ]; then
  : >"$data/standby.signal" && rm "$kept/pg_wal" && mkdir -m 700 "$kept/pg_wal" && move "$wal" "$kept/pg_wal" || exit 1
  move "$data/pg_wal" "$wal" && rmdir "$data/pg_wal" && ln -s "$wal" "$data/pg_wal" || exit 1
fi
