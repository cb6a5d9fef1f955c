# shellcheck shell=sh
# Prints the size of the files $4... of the directory $3, and the free space where this account could keep them.
# The functions of earlier-archive.sh precede this script.
shared=$1
data=$2
cd "$3" || exit 1
shift 3
IFS=
# shellcheck disable=SC2048,SC2086 # The names may be patterns.
set -- $*

describe() {
  printf '%s %s %s\n' "$1" "$(df -Pk "$2" | awk 'NR == 2 { print $4 }')" "$2"
  [ -z "$signature" ] || ! find_archive "$2" "$signature" >/dev/null || echo "kept $2"
}

sizes=$(du -kL -- /dev/null "$@") || exit 1
echo "$sizes" | awk '{ sum += $1 } END { printf "size %.0f\n", sum }'
signature=
[ $# = 0 ] || signature=$(sign_files "$@")
home=$(getent passwd "$(id -u)" | cut -d: -f6)
[ -z "$data" ] || data=$(cd "$data" && pwd -P)
if [ "$(id -u)" != 0 ] && [ -n "$home" ] && [ -d "$home" ] && [ -w "$home" ]; then
  case $(cd "$home" && pwd -P)/ in
    "${data:-none}"/* | /tmp/* | /var/tmp/* | /run/*) ;;
    *) describe place "$home" ;;
  esac
fi
if [ -d "$shared" ] && [ -w "$shared" ]; then
  describe place "$shared"
elif [ ! -e "$shared" ]; then
  describe parent "${shared%/*}"
fi
