# shellcheck shell=sh
# Prints `accepting` if this account could connect to the Unix socket $1 now. Uses only builtins. Lines of the kernel's
# table, for a listener and for a connection that it has not accepted yet:
#   0000000000000000: 00000002 00000000 00010000 0001 01 31337 /run/mysqld/mysqld.sock
#   0000000000000000: 00000002 00000000 00000000 0001 02     0 /run/mysqld/mysqld.sock
if [ ! -S "$1" ] || [ ! -w "$1" ]; then
  return 0
fi
ek_state=
while read -r _ _ _ ek_flags _ _ ek_inode ek_path; do
  # Comparing the names first keeps the test away from sockets on a dead mount.
  [ "${ek_path##*/}" = "${1##*/}" ] || continue
  # shellcheck disable=SC3013 # Every supported shell has -ef.
  [ "$ek_path" -ef "$1" ] || continue
  # A server that does not accept its connections may have a full queue.
  [ "$ek_inode" != 0 ] || return 0
  [ "$ek_flags" != 00010000 ] || ek_state=accepting
done </proc/self/net/unix
echo "$ek_state"
