# shellcheck shell=sh
# Prints the memory of each process in KiB, with shell builtins only. Shared memory is left out, since many would count it.
for process in /proc/[0-9]*; do
  while read -r key value _; do
    case $key in
      Name:) name=$value ;;
      RssAnon:)
        echo "$value $name"
        break
        ;;
    esac
  done <"$process/status"
done 2>/dev/null
