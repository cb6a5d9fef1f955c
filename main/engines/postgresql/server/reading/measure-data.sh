# shellcheck shell=sh
# Prints, in KiB, what a copy of the data directory $1 needs at least, what the directory holds, and what is free beside it.
cd "$1" || exit 1
# Files vanish while the server runs, which du reports as an error. A base backup leaves out temporary files.
du -sk base/[0-9]* global 2>/dev/null | awk '{ sum += $1 } END { printf "tables %.0f\n", sum }'
du -skx . 2>/dev/null | awk '{ print "all", $1 }'
df -Pk . | awk 'NR == 2 { print "free", $(NF - 2) }'
