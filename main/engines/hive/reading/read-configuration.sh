# shellcheck shell=sh
# Prints a Hive daemon's host names, its open log files, and the wanted properties of the first file of each name among the candidates.
#   ROOT PID "NAME..." LAUNCHER DIRECTORY...
root=$1 pid=$2 names=$3
[ ! -x "$4" ] || echo "launcher $4"
shift 4
echo "name $(hostname)"
echo "name $(hostname -f 2>/dev/null)"
[ -r "/proc/$pid/fd" ] || echo "hidden"
for descriptor in "/proc/$pid/fd/"*; do readlink "$descriptor"; done 2>/dev/null | sed -n 's/^\/.*\.log$/log &/p'
for name in $names; do
  for directory; do
    [ -e "$root$directory/$name" ] || continue
    echo "file $directory/$name"
    hx_read "$root" "$root$directory/$name"
    break
  done
done
exit 0
