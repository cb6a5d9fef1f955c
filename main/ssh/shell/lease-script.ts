/**
 * A host's lease: which run may change it now, whatever account its desktop logs in with and whatever cluster it is about. Part of the
 * constant script, and so POSIX sh.
 *
 * Every account has an entry of its own, `/var/tmp/evenkeel.<uid>`: nobody else can remove or replace it there, and one that belongs to
 * another account than its name says counts for nothing. What it holds, in one line of constant length, so that a full disk cannot keep it
 * from being renewed:
 * ```
 * <id> <boot> <since> <until> <who> <session>      seconds of /proc/uptime, which no clock that is set moves
 * ```
 * All of it is read and written under a lock on `/var/tmp` itself (8), which no account can replace. While a command runs its keeper holds a
 * lock on the entry (7): the lease then lives however long its desktop is away. A restart of the host ends every lease of it, and one that claims
 * to live for more than an hour is none.
 *
 * A process that waits for a dead disk outlives SIGKILL, and what it began there may still take effect when the disk is back: so it keeps the
 * host. `session` is the one that did not end so, or one that is gone, or nothing.
 *
 * `ek_lease take|keep|run|end <id> <seconds> <who>` is true where the lease is that id's, and tells in `said`: `held`, `ended`,
 * `other <id> <uid> <now> <since> <until> <who>` or `unable <why>`. What others wrote is compared and passed on, never computed with.
 */
export const leaseFunctions = `ek_owned() {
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
 * After a refusal: adds to `said` which process was killed and does not end, ` <pid> <born> <name>`. Only `stat` and `status` of a process are
 * read, which never wait for it.
 */
export const stuckFunction = `ek_stuck() {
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
