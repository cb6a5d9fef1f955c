# shellcheck shell=sh
# Lists the largest paths on the file system mounted on $1, and its deleted files that a process still holds open.
export LC_ALL=C
nice du -xak -d 4 -- "$1" 2>/dev/null | sort -rn | head -n 200
device=$(stat -c %d -- "$1")
find /proc/[0-9]*/fd -lname '* (deleted)' 2>/dev/null | head -n 2000 | while read -r link; do
  file=$(stat -L -c '%d %i %b' -- "$link" 2>/dev/null) || continue
  [ "${file%% *}" = "$device" ] || continue
  read -r program <"${link%/fd/*}/comm"
  echo "deleted ${file#* } $link $program"
  echo "target $link $(readlink -- "$link" | head -n 1)"
done
