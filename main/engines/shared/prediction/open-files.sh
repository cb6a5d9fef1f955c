# shellcheck shell=sh
# Lists the open files of a process that this account could not open for writing, with the mode in which each is open.
# The first three descriptors are left out, because the service manager opens them.
cd "/proc/$1/fd" 2>/dev/null || echo closed
set --
for descriptor in [3-9] [1-9][0-9]*; do
  [ ! -f "$descriptor" ] || [ -w "$descriptor" ] || set -- "$@" "$descriptor"
done
[ $# = 0 ] || ls -l "$@" 2>/dev/null
