# shellcheck shell=sh
# Prints the owner of a TCP socket that listens on the port $1, which is in the kernel's hexadecimal form. It also prints the
# socket's process, if this account may see it.
[ -r /proc/net/tcp ] || exit 1
cat /proc/net/tcp /proc/net/tcp6 2>/dev/null |
  awk -v port=":$1" '$4 == "0A" && substr($2, length($2) - 4) == port { print $8, $10; exit }' |
  while read -r uid inode; do
    echo "account $(id -nu "$uid" 2>/dev/null || echo "$uid")"
    link=$(find /proc/[0-9]*/fd -lname "socket:\[$inode]" 2>/dev/null | head -n 1)
    process=${link%/fd/*}
    [ -z "$link" ] || echo "process ${process#/proc/} $(cat "$process/comm")"
  done
echo read
