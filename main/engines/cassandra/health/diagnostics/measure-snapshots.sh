# shellcheck shell=sh
# Measures the files of the keyspace directory $1 that only snapshots and incremental backups hold. They are hard links,
# so a file that is still live takes no extra space. Sizes are in blocks of 512 bytes.
export LC_ALL=C
cd -- "$1" || exit 1
nice find . -type f -exec stat -c '%i %b %n' {} + 2>/dev/null | awk '
  {
    blocks[$1] = $2
    split(substr($0, index($0, "./")), part, "/")
    if (part[3] == "snapshots") holders[$1, "snapshot " part[4]] = 1
    else if (part[3] == "backups") holders[$1, "backups"] = 1
    else live[$1] = 1
  }
  END {
    for (pair in holders) {
      split(pair, key, SUBSEP)
      if (!(key[1] in live)) sums[key[2]] += blocks[key[1]]
    }
    for (inode in blocks) if (!(inode in live)) total += blocks[inode]
    printf "%.0f total\n", total
    for (holder in sums) printf "%.0f %s\n", sums[holder], holder
  }' | sort -rn | head -n 50
