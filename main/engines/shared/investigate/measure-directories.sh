# shellcheck shell=sh
# Lists the largest entries of each directory that lies on the file system mounted on $1. Sizes are in KiB.
export LC_ALL=C
mount=$1
shift
df -Pk -- "$mount" | sed -n '2s/^/space /p'
for directory; do
  real=$(cd -P -- "$directory" && pwd) || real=
  case $(df -Pk -- "$real" | sed -n 2p) in *"% $mount") ;; *) real= ;; esac
  echo "directory $real"
  [ -z "$real" ] || nice du -xak -d 1 -- "$real" | sort -rn | head -n 3000
done 2>/dev/null
