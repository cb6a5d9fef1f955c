# shellcheck shell=sh
# Sums the TCP sockets of the local port $1 by remote address. Prints `ADDRESS OPEN CLOSED BYTES PACKETS WAIT`: the open and the recently
# closed connections, what the open ones delivered per second over $2 seconds, and the age in milliseconds of the oldest request
# that has no reply. That leaves out what SSH forwards, which is Evenkeel's own.
# Only root sees the name of sshd, so to another account those sockets are its own and have no visible process.
PATH=$PATH:/usr/sbin:/sbin
command -v ss >/dev/null || {
  echo absent
  exit 0
}
sample() {
  read -r uptime _ </proc/uptime
  echo "sample $uptime"
  ss -tin state established state time-wait "( sport = :$1 )"
}
{
  sample "$1"
  sleep "$2"
  [ "$2" = 0 ] || ss -tnpe state established "( dport = :$1 )" | sed 's/^/outgoing /'
  sample "$1"
} | awk -v owner=" uid:$(id -u) " '
  function normalize(address) { gsub(/\[|\]|::ffff:/, "", address); return address }
  $1 == "outgoing" { if (/users:\(\("sshd/ || (!/users:/ && index($0, owner))) forwarded[normalize($4)]; next }
  $1 == "sample" { seconds = $2 - at; at = $2; pass++; next }
  $1 == "ESTAB" || $1 == "TIME-WAIT" {
    peer = $5
    host = peer
    sub(/:[0-9]+$/, "", host)
    if (pass == 2) { seen[host]; if ($1 == "ESTAB") open[host]++; else closed[host]++ }
    next
  }
  function get(name) { return match($0, "[ \t]" name ":[0-9]+") ? substr($0, RSTART + length(name) + 2) + 0 : 0 }
  # The times are in ticks, so a request can have the time of the reply before it. Then it is the one segment without an answer.
  function waits() { return get("lastrcv") < get("lastsnd") || (get("lastrcv") == get("lastsnd") && get("data_segs_in") == get("data_segs_out") + 1) }
  !(normalize(peer) in forwarded) {
    if (pass == 2 && get("bytes_received") > 0 && waits() && get("lastrcv") > waited[host]) waited[host] = get("lastrcv")
    for (field = 1; field <= NF; field++) if (split($field, pair, ":") == 2 && pair[1] ~ /^(bytes_received|data_segs_in)$/) {
      if (pass == 1) before[peer, pair[1]] = pair[2]
      else if (pair[2] > before[peer, pair[1]] + 0) grown[host, pair[1]] += pair[2] - before[peer, pair[1]]
    }
  }
  END {
    if (seconds < 0.01) seconds = 0.01
    for (host in seen) printf "%s %d %d %.0f %.1f %.0f\n", host, open[host], closed[host], grown[host, "bytes_received"] / seconds, grown[host, "data_segs_in"] / seconds, waited[host]
  }'
