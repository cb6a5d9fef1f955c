# shellcheck shell=sh
# Prints the last $3 lines of the newest file in the directory $1 that matches the pattern $2.
newest=
for file in "$1"/$2; do
  [ -f "$file" ] || continue
  # shellcheck disable=SC3013
  [ -n "$newest" ] && [ "$newest" -nt "$file" ] || newest=$file
done
if [ ! -r "$newest" ]; then
  echo "$1/$2: no such file, or it cannot be read" >&2
  exit 1
fi
tail -c 262144 -- "$newest" | tail -n "$3"
