# shellcheck shell=sh
# Counts the established TCP connections to the local port $1 by remote address, both in the kernel's hexadecimal form.
cat /proc/net/tcp /proc/net/tcp6 2>/dev/null |
  awk -v port=":$1" '$4 == "01" && substr($2, length($2) - 4) == port { split($3, remote, ":"); count[remote[1]]++ }
    END { for (address in count) print count[address], address }' |
  sort -rn |
  head -n 500
