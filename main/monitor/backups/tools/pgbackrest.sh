# shellcheck shell=sh disable=SC2154
# `info` reads one index file, so it says "ok" after a failed backup and after files were deleted. The repository's
# listing and the log show both. `check` is not used, because it archives a segment.
stanza=$(echo "$location" | cut -d: -f1)
repo=$(echo "$location:1" | cut -d: -f2)
[ -z "$config" ] || export PGBACKREST_CONFIG="$config"
# From 2.59, root is refused because it might create files, which these commands do not. Older versions lack the option.
if [ "$(id -u)" = 0 ] && pgbackrest help info 2>&1 | grep -q -e --allow-root; then
  export PGBACKREST_ALLOW_ROOT=y
fi

ask() {
  pgbackrest --stanza="$stanza" --repo="$repo" --log-level-console=off --log-level-stderr=error "$@" 2>&1
}
setting() {
  pgbackrest --stanza="$stanza" help backup "$1" 2>/dev/null | sed -nE "s/^(current|default| +repo$repo): //p" | head -n 1
}
# Reads a backup's listing followed by its manifest, whose lines are like
# `pg_data/base/5/1259={"bni":2,"bno":507472,"repo-size":20896,"size":114688}`. `bni` and `bno` place a file in a bundle.
find_missing_file() {
  awk '
    function get(key) { return match($0, "\"" key "\":[0-9]+") ? substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 3) + 0 : 0 }
    /"type":"file"/ {
      split($0, parts, "\""); name = parts[2]; size[name] = get("size")
      sub(/\.(gz|lz4|zst|bz2|pgbi)$/, "", name); size[name] = get("size"); next
    }
    /^\[/ { section = $0 }
    section == "[target:file]" && /^[A-Za-z0-9_.\/]+=/ && !/"reference"/ && get("size") > 0 {
      name = get("bni") ? "bundle/" get("bni") : substr($0, 1, index($0, "=") - 1)
      if (!(name in size) || size[name] < get("bno") + get("repo-size")) { print name; exit }
    }'
}
# Prints the error of the last backup to this repository. Error 50 means only that another backup was running.
find_last_error() {
  awk -v repo="$repo" '
    /PROCESS START/ { other = 0 }
    /backup command begin/ { other = (match($0, /--repo=[0-9]+/) ? substr($0, RSTART + 7, RLENGTH - 7) : 1) != repo }
    !other && /P00 +ERROR/ && !/\[050\]/ { line = $0 }
    !other && /backup command end: completed/ { line = "" }
    END { print line }'
}

said=$(ask --output=json info) || fail "$said"
printf '%s\n' "$said" | tag info
[ "$(setting repo-type)$(setting repo-host)$repo" != posix1 ] || disk "$(setting repo-path)"

labels=$(ask repo-ls "backup/$stanza") || fail "$labels"
echo "$labels" | tag directory
for label in $(echo "$labels" | grep '^[0-9]' | tail -n "$max_listed"); do
  said=$(ask --output=json repo-ls "backup/$stanza/$label") || fail "$said"
  put content "$label" "$said"
done
for label in $(echo "$labels" | grep '^[0-9]' | sort -r | sed '/F$/q' | sort); do
  has_time || break
  files=$(ask --output=json --recurse repo-ls "backup/$stanza/$label") || break
  put damage "$label" "$({
    printf '%s\n' "$files" | tr '}' '\n'
    ask repo-get "backup/$stanza/$label/backup.manifest"
  } | find_missing_file)"
done

said=$(ask repo-ls "archive/$stanza") || fail "$said"
archive=$(echo "$said" | grep '^[0-9]' | sort -t- -k2n | tail -n 1)
said=$(ask --output=json --recurse repo-ls "archive/$stanza${archive:+/$archive}") || fail "$said"
printf '%s\n' "$said" | tr '}' '\n' |
  sed -nE 's,.*["/]([^"/]+)":."type":"file"."size":[1-9][0-9]*."time":([0-9]+).*,\1 \2,p' | wal_runs

# For example: `2025-03-01 02:00:07.510 P00  ERROR: [056]: unable to find primary cluster`.
said=$(tail -c 200000 "$(setting log-path)/$stanza-backup.log" 2>/dev/null | find_last_error)
if [ -n "$said" ]; then
  time=$(parse_local_time "${said%%.*}")$(echo "$said" | cut -c 20-23)
  put failure "$time" "${said##*ERROR: }"
fi
