# shellcheck shell=sh
# Prints the state of the process $1 and of its threads that wait for a disk, with shell builtins only.
for thread in /proc/"$1"/task/*; do
  while read -r key value _; do
    case $key in
      State:) state=$value ;;
      voluntary_ctxt_switches:) case $state in D | T | t) echo "thread ${thread##*/} $state $value" ;; esac ;;
    esac
  done <"$thread/status"
done 2>/dev/null
[ ! -r /proc/"$1"/status ] || echo present
