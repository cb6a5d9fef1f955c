# shellcheck shell=sh
# Prints the /proc directories of one node's processes. Those of a PostgreSQL server all work in its data directory.
for process in /proc/[0-9]*; do
  # shellcheck disable=SC3013 # dash and BusyBox have -ef
  if [ "$process/cwd" -ef "${0%/*}/../data" ]; then
    echo "$process"
  fi
done
