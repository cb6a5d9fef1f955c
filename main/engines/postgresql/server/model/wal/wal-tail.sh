# shellcheck shell=sh disable=SC2010,SC2154
# Counts the commits in the WAL from a position on. The functions of wal-files.ts precede this script.
# The position comes on standard input, so that one sudoers rule covers every call.
dump=$1
data=$2
max_bytes=$3
page_bytes=$4
walker=$5
wal=$data/pg_wal
read -r timeline from
cd / || exit
export LC_ALL=C

list() {
  ls "$wal/$1" | grep -E "^$(printf %08X "$timeline")[0-9A-F]{16}$2$"
}
lsn() {
  printf %X/%X $(($1 >> 32)) $(($1 & 4294967295))
}
segment() {
  printf %08X%08X%08X "$timeline" $(($1 >> 32)) $((($1 & 4294967295) / size))
}
records() {
  if [ -x "$dump" ]; then
    # Without a named segment, pg_waldump takes the segment size from any file, and fails if that one is still unused.
    "$dump" -p "$wal" -t "$timeline" -r Transaction -s "$(lsn "$from")" -e "$(lsn "$to")" "$first" "$(segment $((to - 1)))"
  else
    page=$((from - from % page_bytes))
    { each_piece "$page" print_piece | od -An -v -tu4 -w8; } 2>/dev/null |
      awk -v at="$page" -v from="$from" -v to="$to" -v size="$size" "$walker"
  fi
}

last=$(list | tail -n 1)
[ -n "$last" ] || exit
size=$(stat -Lc %s "$wal/$last") || exit
end=$(((0x$(echo "$last" | cut -c9-16) << 32) + (0x$(echo "$last" | cut -c17-24) + 1) * size))
echo "files $end $size $(list | sed -n 1p) $(list archive_status .done | tail -n 1)"
if [ -e "$data/backup_label" ] || [ -e "$data/recovery.signal" ]; then
  echo restoring
fi
for process in /proc/[0-9]*; do
  # shellcheck disable=SC3013
  [ "$process/cwd" -ef "$data" ] && echo processes && break
done

# The range stays within the existing segments, because pg_waldump waits five seconds for a missing one.
to=$((from + max_bytes))
[ "$to" -lt "$end" ] || to=$end
if [ "$from" -ge "$to" ]; then
  echo "reached $to"
  exit
fi
first=$(segment "$from")
[ -e "$wal/$first" ] || exit 0
# A segment that was never written has no header, and no record.
if [ "$(od -An -tu2 -N2 "$wal/$first" | tr -d ' ')" = 0 ]; then
  echo "could not find a valid record after $(lsn $((from - from % size)))"
  exit
fi
{
  { records 2>&3 && echo "reached $to" >&3; } | grep -E 'desc: (COMMIT|PREPARE)' | cut -c1-120 | sed -n '$=;$p'
} 3>&1
