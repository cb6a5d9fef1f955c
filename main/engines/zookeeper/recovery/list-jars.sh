# shellcheck shell=sh disable=SC3013
# Lists the jars that a server may run from. $1 is its process ID and $2 its systemd unit; either may be empty. The other
# arguments are its saved start command.
pid=$1 unit=$2
shift 2
[ -z "$pid" ] || ls -l "/proc/$pid/fd"
{
  [ -z "$unit" ] || systemctl show -p ExecStart -p Environment "$unit"
  printf '%s\n' "$@"
} | tr ' :="' '\n' | grep '^/' | while read -r path; do
  case $path in
    *.jar | */\*)
      # Debian's jar has no version in its name, but a link to it has.
      for jar in "${path%/*}"/zookeeper-[0-9]*.jar; do
        [ "${path##*/}" = '*' ] || [ "$jar" -ef "$path" ] && echo "$jar"
      done
      ;;
    *.sh | */zookeeper-server*)
      home=$(dirname "$(readlink -f "$path")")/..
      ls "$home" "$home/lib" "$home/libs" "$home/share/java/kafka"
      ;;
  esac
done
