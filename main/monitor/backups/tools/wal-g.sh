# shellcheck shell=sh disable=SC2154
# `st ls` prints lines such as `obj 66018 2025-03-01 02:00:07.51 +0000 UTC 000000010000000000000003.lz4`.
ask() {
  if [ "$location" = default ]; then
    wal-g "$@"
  elif [ -d "$location" ]; then
    envdir "$location" wal-g "$@"
  else
    wal-g --config "$location" "$@"
  fi 2>&1
}

said=$(ask backup-list --json --detail) || fail "$said"
printf '%s\n' "$said" | grep '^\[' | tag list
# `backup-list` reads only metadata. The data is in NAME/tar_partitions, where pg_control has an archive of its own.
said=$(ask st ls -r basebackups_005/) || fail "$said"
printf '%s\n' "$said" | awk '
  $1 == "obj" && $2 > 0 && split($7, path, "/") == 3 && path[2] == "tar_partitions" {
    found[path[1] "\t" (path[3] ~ /^pg_control/ ? "control" : "data")]
  }
  END { for (part in found) print part }' | tag part
said=$(ask st ls wal_005/) || fail "$said"
printf '%s\n' "$said" | awk '$1 == "obj" && $2 > 0 { print $7, $3, $4, $5 }' | wal_runs
