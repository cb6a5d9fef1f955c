# shellcheck shell=sh
# Prints the free and used KiB beside the binary logs $1.NNNNNN, the time, and then the size, modification time and name of each.
cd "${1%/*}" || exit 1
df -Pk . | awk 'NR == 2 { print "free", $(NF - 2), "used", $(NF - 3) }'
echo "now $(date +%s)"
for file in "${1##*/}".[0-9]*[0-9]; do
  printf '%s\0' "$file"
done | xargs -0 stat -c 'file %s %Y %n' --
