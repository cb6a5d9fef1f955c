# shellcheck shell=sh
# Prints the end of a server's output, unless its log is newer.
# Arguments: the output file, the log file, and the number of lines. Of the files that match a `*`, the newest counts.
IFS=
newest() {
  found=
  for file in $1; do
    [ -n "$found" ] && [ -z "$(find -L "$file" -newer "$found")" ] || found=$file
  done
  printf '%s' "$found"
}
output=$(newest "$1")
log=$(newest "$2")
[ -e "$output" ] || exit 0
[ -n "$(find -L "$log" -newer "$output" 2>/dev/null)" ] || tail -c 262144 -- "$output" | tail -n "$3"
