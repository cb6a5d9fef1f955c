# shellcheck shell=sh
# Counts the sockets of a port that listen, and those that are connected, as the process in the directory $p sees them.
# $port has four hexadecimal digits.
listening=0 connected=0
# shellcheck disable=SC2154
ek_count() {
  case $2:$4 in
    *:"$port":0A) listening=$((listening + 1)) ;;
    *:"$port":01) connected=$((connected + 1)) ;;
  esac
}
# shellcheck disable=SC2154
ek_table "$p/net/tcp" ek_count
ek_table "$p/net/tcp6" ek_count
[ ! -r "$p/net/tcp" ] || echo "sockets $listening $connected"
