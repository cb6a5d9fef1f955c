# shellcheck shell=sh disable=SC2154
# Newer versions of MariaDB name the files `mariadb_backup_*`. The info file is written last, and also holds the command
# line, which stays on the host. Compression and encryption add a suffix to its name. A tablespace consists of whole
# pages, of at least 1 KiB.
describe_files() {
  list_files "$1" | awk '
    { bytes += $1; if ($2 > time) time = $2 }
    $3 ~ /^ibdata/ { found["system"] }
    $3 ~ /^(ib_logfile0|xtrabackup_logfile)/ && $1 > 0 { found["redo"] }
    $3 ~ /backup_info$/ { found["info"] }
    $3 ~ /backup_info\./ { found["packed"] }
    $3 ~ /^(mysql|backup-my)/ { found["copy"] }
    $3 ~ /(\.ibd|^ibdata[0-9]+)$/ && ($1 == 0 || $1 % 1024) { cut = $3 }
    END { printf "bytes=%.0f\ttouched=%s\tcut=%s", bytes, time, cut; for (name in found) printf "\t%s=yes", name }'
}

enter_pattern "$location"
# 200 are enough for a week of hourly increments with their full backup.
newest "$location" 200 | while read -r time size path; do
  if [ ! -d "$path" ]; then
    put stream "$path" "$time" "$size"
    continue
  fi
  for file in "$path" "$path"/*backup_checkpoints "$path"/*backup_info; do
    [ ! -e "$file" ] || [ -r "$file" ] || fail "$file: Permission denied"
  done
  ended=$(sed -n 's/^end_time = //p' "$path"/*backup_info | head -n 1)
  [ -z "$ended" ] || ended=$(parse_local_time "$ended")
  gtids=$(cat "$path"/*backup_binlog_info | tr -d '\n' | cut -s -f 3)
  facts=$(grep -hE '^(backup_type|from_lsn|to_lsn|partial) ' "$path"/*backup_checkpoints "$path"/*backup_info | tr '\n' '\t')
  databases=$(cd "$path" && printf %s -- */)
  put backup "$path" "databases=${databases#--}" "ended=$ended" "gtids=$gtids" "$facts" "$(describe_files "$path")"
done 2>/dev/null
