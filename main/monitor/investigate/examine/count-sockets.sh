# shellcheck shell=sh
# Counts the TCP sockets of the port $1, given in the kernel's hexadecimal form, and prints a server's limit of open files.
# $2 is the server's PID, and $3 its systemd unit. Either may be empty.
# A socket that its server has closed stays in FIN_WAIT2 (05) for a minute. At the client it stays in CLOSE_WAIT (08).
# A client with an event loop closes its end at once, which leaves TIME_WAIT (06). That counts only after the server's exit.
states=1458
[ -n "$2" ] || states=14568
cat /proc/net/tcp /proc/net/tcp6 2>/dev/null |
  awk -v port=":$1" -v open="^0[$states]\$" '
    substr($2, length($2) - 4) == port && $4 ~ open { split($3, remote, ":"); count[remote[1]]++ }
    substr($3, length($3) - 4) == port && $4 == "08" { unclosed++ }
    END { for (address in count) print count[address], address; print "unclosed", unclosed + 0 }'
if [ -n "$2" ]; then
  awk '/^Max open files/ { print "LimitNOFILE=" $4 }' "/proc/$2/limits" 2>/dev/null
  awk '/^FDSize:/ { print "FDSize=" $2 }' "/proc/$2/status" 2>/dev/null
elif [ -n "$3" ]; then
  systemctl show --property LimitNOFILE -- "$3" 2>/dev/null
fi
exit 0
