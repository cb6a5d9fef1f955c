# shellcheck shell=sh
# Prints the sockets on which process $1 listens, and the host's name.
exec 2>/dev/null
echo "name $(uname -n)"
# shellcheck disable=SC2012 # The names are numbers.
ls -l "/proc/$1/fd" |
  awk '/socket:/ { gsub(/[^0-9]/, "", $NF); own[$NF] = 1 } $4 == "0A" && ($10 in own) { print "listens", $2 }' \
    - "/proc/$1/net/tcp" "/proc/$1/net/tcp6"
