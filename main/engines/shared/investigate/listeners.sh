# shellcheck shell=sh
# Prints the local address of each TCP socket that listens on the port $1, both in the kernel's hexadecimal form.
for table in /proc/net/tcp /proc/net/tcp6; do
  [ -r "$table" ] || continue
  while read -r _ address _ state _; do
    case "$address $state" in *":$1 0A") echo "listens ${address%:*}" ;; esac
    # The kernel lists the listening sockets first, and a busy host has very many others.
    case $state in 0A | st) ;; *) break ;; esac
  done <"$table"
done
[ ! -r /proc/net/tcp ] || echo read
