# shellcheck shell=sh
# Counts the sockets of a port that listen, and those that are connected, as the process in the directory $p sees them.
# $port has four hexadecimal digits.
listening=0 connected=0
# shellcheck disable=SC2154
for table in "$p/net/tcp" "$p/net/tcp6"; do
  [ -r "$table" ] || continue
  while read -r _ own _ state _; do
    case $own:$state in
      *:"$port":0A) listening=$((listening + 1)) ;;
      *:"$port":01) connected=$((connected + 1)) ;;
    esac
  done <"$table"
done
[ ! -r "$p/net/tcp" ] || echo "sockets $listening $connected"
