# shellcheck shell=sh disable=SC3013
# Reads the logs in the data directory $1 without mysqlbinlog, which may not be installed and would take minutes for a
# large file. $2 and $3 are the values of log_bin and relay_log. An encrypted log has no recognisable events.
cd "$1" || exit 1
program=$4
last=

# Prints the events of two types among 32 KiB from an offset on.
scan() {
  od -An -v -tu1 -j "$1" -N 32768 "$last" | awk -v from="$1" -v one="$2" -v other="$3" "$program"
}

for index in *.index "${2%.log}.index" "${3%.log}.index"; do
  [ -f "$index" ] || continue
  case $index in
    */*) directory=${index%/*} ;;
    *) directory=. ;;
  esac
  file=$directory/$(sed -n '$s|.*/||p' "$index")
  [ -f "$file" ] || continue
  # Flag 64 in the first event marks a relay log, which has fewer than 300 bytes until a source has sent something.
  if [ $(($(od -An -tu1 -j21 -N1 "$file") + 0 & 64)) = 0 ]; then
    [ "$last" -nt "$file" ] || last=$file list=$index
  elif [ -n "$(find "$directory/" -maxdepth 1 -name "$(basename "$index" .index).[0-9]*" -size +300c)" ]; then
    echo relayed
  fi
done

if [ "$last" ] && size=$(wc -c <"$last"); then
  # The GTIDs that precede the file (MySQL's event 35, MariaDB's 163), and its last ones (33 and 162).
  scan 0 35 163 && scan $((size > 32768 ? size - 32768 : 0)) 33 162 | tail -n 8
  read -r uptime _ </proc/uptime
  echo "age $(($(date +%s) - $(stat -Lc %Y "$last"))) uptime $uptime"
fi
if [ "$last" ]; then
  tail -n 16 "$list" | while read -r file; do
    file=${file##*/}
    echo "size $(wc -c <"${last%/*}/$file") $file"
  done
fi
echo end
