# shellcheck shell=sh
# Ends a command at its timeout, whether or not Evenkeel is still connected. Arguments: the text of process-tree.sh,
# and the account if the command runs through sudo. The shell must `wait` for the command, or the trap is deferred.
ek_functions=$1
ek_account=$2
ek_expire() {
  trap '' ALRM PIPE
  exec >/dev/null 2>&1
  # /proc may show another PID namespace.
  read -r ek_self _ </proc/self/stat
  [ "$ek_self" = $$ ] || exit
  # The login cannot signal another account's processes. This shell holds sudo's ticket, if a password was needed.
  if [ -n "$ek_account" ]; then
    printf '%s\nek_end_tree %s\n' "$ek_functions" $$ | sudo -n -u "$ek_account" /bin/sh -s
  fi
  eval "$ek_functions"
  ek_end_tree $$
  exit
}
ek_start_timer() {
  # PIPE means that Evenkeel gave up just before the command ended, which may have left children behind.
  trap ek_expire ALRM PIPE
  {
    trap 'kill -s KILL $!; wait; exit' TERM
    sleep "$1" &
    wait $! && kill -s ALRM $$
    # mksh runs a trap only if another command follows.
    exit
  } </dev/null >/dev/null 2>&1 &
  ek_timer=$!
}
ek_stop_timer() {
  trap '' ALRM PIPE
  [ -n "$ek_timer" ] || return 0
  kill "$ek_timer"
  wait "$ek_timer" || :
} 2>/dev/null
ek_timer=
