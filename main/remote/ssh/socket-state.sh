# shellcheck shell=sh
# Prints `accepting` if this account could connect to the Unix socket $1 now. Uses only builtins, and needs `ek_table`.
# Lines of the kernel's table, for a listener and for a connection that it has not accepted yet:
#   0000000000000000: 00000002 00000000 00010000 0001 01 31337 /run/mysqld/mysqld.sock
#   0000000000000000: 00000002 00000000 00000000 0001 02     0 /run/mysqld/mysqld.sock
if [ ! -S "$1" ] || [ ! -w "$1" ]; then
  return 0
fi
ek_wanted=$1 ek_state=
ek_socket() {
  [ $# -gt 7 ] || return 0
  ek_flags=$4 ek_inode=$7
  shift 7
  ek_path=$*
  # Comparing the names first keeps the test away from sockets on a dead mount.
  [ "${ek_path##*/}" = "${ek_wanted##*/}" ] || return 0
  # shellcheck disable=SC3013 # Every supported shell has -ef.
  [ "$ek_path" -ef "$ek_wanted" ] || return 0
  [ "$ek_flags" != 00010000 ] || ek_state=accepting
  # A server that does not accept its connections may have a full queue.
  [ "$ek_inode" != 0 ] || ek_state=queueing
  [ "$ek_state" != queueing ]
}
for _ in 1 2; do
  [ "$ek_state" ] || ek_table /proc/self/net/unix ek_socket
done
echo "$ek_state"
