/**
 * The POSIX sh functions that manage a host's lease, as part of the constant durable script. The lease lets one run at
 * a time change the host, across all login accounts and clusters.
 * Each account has its own entry, `/var/tmp/evenkeel.<uid>`, which other accounts cannot remove or replace. An entry
 * whose owner does not match its name is ignored. It holds one fixed-length line, so that it can be renewed on a full
 * disk. Times are seconds from /proc/uptime, which clock changes do not affect:
 * ```
 * <id> <boot> <since> <until> <who> <session>
 * ```
 * All reads and writes hold a lock on `/var/tmp` itself (descriptor 8), which no account can replace. While a command
 * runs, its supervisor locks the entry (descriptor 7), which keeps the lease alive even if Evenkeel disconnects. A
 * reboot ends all leases, and a lease that claims more than an hour is ignored.
 * A process blocked on a dead disk survives SIGKILL and may still make changes when the disk recovers, so it keeps the
 * lease alive. `session` identifies the session of such a process; it may also be stale or empty.
 * `ek_lease take|keep|run|end <id> <seconds> <who>` succeeds if that ID holds the lease. It sets `$said` to `held`,
 * `ended`, `other <id> <uid> <now> <since> <until> <who>` or `unable <why>`. Values written by other accounts are only
 * compared and passed on, never evaluated as arithmetic.
 */
export const leaseShellFunctions = `ek_owned() {
  set -- "$1" $(ls -ldn "$1" 2>/dev/null)
  owner=$4
  case $2 in d*) [ "$1" = "/var/tmp/evenkeel.$owner" ] ;; *) false ;; esac
}
ek_leased() {
  ek_owned "$1" && [ -f "$1/lease" ] && [ ! -h "$1/lease" ] || return 1
  set -- "$1" $(dd if="$1/lease" bs=1001 count=1 2>/dev/null)
  [ "$3" = "$boot" ] || return 1
  holder=$2 since=$4 until=$5 who=$6
  ! flock -n 6 6<"$1" || { [ "$until" -gt "$now" ] && [ "$until" -le $((now + 3600)) ]; }
} 2>/dev/null
ek_locked() {
  tries=0
  until flock -n 8 8<&8; do
    said="unable lock"
    ek_again 50 0.1 || return 1
  done
  ek_line /proc/uptime
  now=\${line%%.*}
  if ! ek_leased "$mine" || [ "$holder" != "$2" ]; then
    for one in /var/tmp/evenkeel.*; do
      if ek_leased "$one"; then
        said="other $holder $owner $now $since $until $who"
        return 1
      fi
    done
    said=ended
    [ "$1" = take ] || return 1
    said="unable place"
    (umask 022 && mkdir "$mine") 2>/dev/null
    ek_owned "$mine" || return 1
    holder=$2 since=$now who=$4
  fi
  until=$((now + $3))
  [ "$1" != end ] || until=0
  said="unable room"
  line="$holder $boot $since $until $who $leader"
  (umask 022 && printf '%-1000s\\n' "$line" 1<>"$mine/lease") 2>/dev/null
  [ "$(cat "$mine/lease")" = "$(printf %-1000s "$line")" ] || return 1
  said=held
  [ "$1" != run ] || { exec 7<"$mine" && flock -n 7 7<&7; }
}
ek_lease() {
  said="unable place"
  mine=/var/tmp/evenkeel.$(id -u)
  [ -k /var/tmp ] && ek_locked "$@" 8</var/tmp
}`;

/**
 * A shell function that checks whether another run's lease (lock on the host) is held by a process that was killed but
 * cannot exit. If so, it appends the process's PID, start time and name to the reply in the shell variable `$said`. It
 * reads only the process's `stat` and `status` files in /proc, which never block.
 */
export const findStuckProcessShellFunction = `ek_stuck() {
  case $said in other*) ;; *) return ;; esac
  set -- $(dd if="$one/lease" bs=1001 count=1)
  [ -n "$6" ] || return
  ek_members "$6"
  for pid in $members; do
    ek_line "/proc/$pid/stat" || continue
    case \${line##*") "} in D*) ;; *) continue ;; esac
    name=\${line#*"("}
    name=\${name%")"*}
    while read -r field value; do
      case $field$value in SigPnd:*[13579bdf]?? | ShdPnd:*[13579bdf]??)
        ek_born "$pid"
        said="$said $pid $((born / 100)) $name"
        return
        ;;
      esac
    done <"/proc/$pid/status"
  done
} 2>/dev/null`;
