# shellcheck shell=sh disable=SC2154,SC2317
# Decides whether a server that would lead may start. The text before it defines the variables, `would_lead`, and
# `poll_peers`, which prints one line for each peer:
#   replaced db-2           it shows that another server has taken over
#   fine db-2               it still follows this server
#   unsure db-2             it does not lead, but may follow a peer that does
#   silent db-2 (REASON)    it did not answer
poll() {
  output=$(ask "$@" 2>&1) && verdict=$(echo "$output" | tail -n 1) || verdict=
  case $verdict in
    replaced | fine | unsure) echo "$verdict $1" ;;
    *) echo "silent $1 ($(echo "$output" | head -n 1))" ;;
  esac
}

has_said() {
  echo "$said" | grep -q "^$1 "
}

# Evenkeel writes the ID of the boot and the uptime into this file just before it starts the server itself.
has_pass() {
  boot=$(cat /proc/sys/kernel/random/boot_id)
  { IFS=' .' read -r pass_boot pass_time _ <"${0%.sh}.pass"; } 2>/dev/null || return 1
  [ "$pass_boot" = "$boot" ] && [ $((now - pass_time)) -le "$pass_seconds" ]
}

would_lead || exit 0
start_at=
log_at=0
while [ ! -e "$override_file" ]; do
  said=$(poll_peers)
  IFS=. read -r now _ </proc/uptime
  if has_said replaced; then
    by=$(echo "$said" | sed -n 's/^replaced //p' | tr '\n' ' ')
    echo "Evenkeel: not starting, because another server has taken over, according to $by" >&2
    exit "$replaced_code"
  fi
  has_said silent || exit 0
  answers=$(echo "$said" | tr '\n' ';')
  # A silent peer may be the new primary. Only a peer that still follows this server speaks against that.
  if has_said fine; then start_at=${start_at:-$((now + grace_seconds))}; else start_at=; fi
  if has_pass || { [ -n "$start_at" ] && [ "$now" -ge "$start_at" ]; }; then
    echo "Evenkeel: starting, although not every peer answers: $answers" >&2
    exit 0
  fi
  if [ "$now" -ge "$log_at" ]; then
    echo "Evenkeel: waiting for a peer to confirm that this server still leads: $answers To start it anyway: touch $override_file" >&2
    log_at=$((now + 60))
  fi
  sleep 1
done
exit 0
