# shellcheck shell=sh
# The functions of the script that durable-script.ts describes. Any change here changes the published hash.
# shellcheck disable=SC2086 # Lists of numbers and lines of state files are meant to be split.
# shellcheck disable=SC2154 # The caller sets the ek_ variables.
# shellcheck disable=SC2015,SC2094,SC2145,SC2320
ek_line() {
  line=
  IFS= read -r line 2>/dev/null <"$1"
}
ek_born() {
  born=
  ek_line "/proc/$1/stat" || return 1
  set -- ${line##*") "}
  [ "$1" != Z ] || return 1
  shift 19
  born=$1
}
ek_members() {
  members=
  all=
  for stat in /proc/[0-9]*/stat; do
    ek_line "$stat" || continue
    pid=${line%% *}
    case " $spared " in *" $pid "*) continue ;; esac
    set -- "$1" ${line##*") "}
    [ "$2" = Z ] || all="$all $pid:$3:$5"
  done
  found=yes
  while [ -n "$found" ]; do
    found=
    for one in $all; do
      pid=${one%%:*}
      one=${one#*:}
      case " $members " in *" $pid "*) continue ;; esac
      case " $members $1:" in *" ${one%%:*} "* | *" ${one#*:}:") members="$members $pid" found=yes ;; esac
    done
  done
}
ek_lives() {
  members=
  ek_line "$1/session" || return 1
  set -- $line
  [ "$3" = "$boot" ] || return 1
  leader=$1
  if ek_born "$1"; then
    [ "$born" = "$2" ] || return 1
  fi
  ek_members "$leader"
  [ -n "$members" ]
}
ek_again() {
  [ $((tries += 1)) -le "$1" ] || return 1
  sleep "$2" 2>/dev/null || sleep 1
}
ek_any() {
  for one; do
    ! ek_born "$one" || return 0
  done
  return 1
}
ek_end() {
  for signal in TERM KILL; do
    ek_members "$1"
    [ -n "$members" ] || return 0
    kill -s "$signal" $members 2>/dev/null
    tries=0
    while ek_again 25 0.2; do
      ek_any $members || ek_members "$1"
      [ -n "$members" ] || return 0
    done
  done
  return 1
}
ek_refuse() {
  printf '%-200s\n' "$*" 2>/dev/null 1<>refused.tmp && mv refused.tmp refused
  exit 99
}
ek_sign() {
  ek_born "$$"
  printf '%-80s\n' "$$ $born $boot" 2>/dev/null 1<>"$1" || ek_refuse no-room
}
# Before coreutils 8.24, `sync FILE` flushes every disk, and so waits for ever on a dead one. dd cannot open a
# directory, but it flushes its standard output.
ek_sync() {
  for file; do
    if [ -d "$file" ]; then
      dd if=/dev/null conv=fsync 1<"$file"
    else
      dd if=/dev/null of="$file" conv=notrunc,fsync || sync
    fi
  done 2>/dev/null
}
# The login cannot signal what sudo started, so the account $1 ends it, if sudoers allows it a shell. Standard input is
# the script for that shell. sudo's ticket is valid only for children of the shell that gave the password.
ek_enforce() {
  trap : TERM
  until [ -e late ] || [ -e cancelled ]; do
    ek_born "$$" || exit
    sleep 1
  done
  cd /
  # The login's own TERM may arrive while sudo starts.
  trap '' TERM
  exec sudo -n -u "$1" /bin/sh -s
}
ek_effect() {
  dir=$PWD
  ek_sign session.tmp
  mv session.tmp session || ek_refuse no-room
  if [ -s listing ]; then
    eval "ek_ticket $1 $(cat listing)" || ek_refuse "sudo $(printf %s "$said" | tr '\n' ' ')"
  fi
  exec 3<&- 4>&-
  enforcer=
  if [ -s listing ]; then
    eval "set -- $(cat listing)"
    trap : TERM
    printf '%s\n' "$(cat runner)" "trap '' TERM; spared=\"\$\$ \$PPID $$\"; ek_end $$" 2>/dev/null | ek_enforce "$2" >/dev/null 2>&1 &
    enforcer=$!
  fi
  cd /
  # shellcheck disable=SC1091 # The command is written when it is claimed.
  . "$dir/effect"
  code=$?
  [ -n "$enforcer" ] || exit "$code"
  [ -e "$dir/late" ] || [ -e "$dir/cancelled" ] || kill -s KILL "$enforcer"
  wait 2>/dev/null
  exit "$code"
}
ek_keep() {
  mkdir go 2>/dev/null || exit 99
  (: >>../lock) 2>/dev/null || ek_refuse no-room
  exec 9>>../lock
  flock -n 9 9>&9 || ek_refuse "busy $(cat ../holder 2>/dev/null)"
  if ek_line ../holder; then
    holder=$line
    if [ ! -e "../$holder/rc" ] && ek_lives "../$holder"; then
      ek_refuse "busy $holder"
    fi
  fi
  [ -z "$4" ] || ek_lease run "$4" "$5" || { said=${said#unable }; ek_refuse "lease ${said%% *}"; }
  printf '%s\n' "${PWD##*/}" 2>/dev/null >holder || ek_refuse no-room
  mv holder ../holder || ek_refuse no-room
  ek_sign started.tmp
  mkfifo pipe 2>/dev/null || ek_refuse no-room
  ek_sync started.tmp
  mv started.tmp started || ek_refuse no-room
  ek_sync started . ..
  {
    dd bs=1 count="$2" of=out 2>/dev/null
    wc -c >dropped.tmp
    mv dropped.tmp dropped
  } 3<&- 4>&- 7<&- 9>&- <pipe &
  {
    left=$1
    while [ "$left" -gt 0 ]; do
      sleep 1
      left=$((left - 1))
    done
    : >late
    ek_lives . && ek_born "$leader" && ek_end "$leader"
  } </dev/null 3<&- 4>&- 7<&- 9>&- &
  watch=$!
  setsid /bin/sh "$PWD/runner" effect "$3" >pipe 2>&1 3<&3 4>&4 7<&- 9>&-
  code=$?
  kill "$watch" 2>/dev/null
  [ ! -e refused ] || exit 99
  [ -e session ] || ek_refuse "base its shell ended too soon"
  if [ -e late ] || [ -e cancelled ]; then
    ek_line session
    leader=${line%% *}
    until ek_end "$leader"; do ek_lease keep "$4" "$5"; done
  fi
  tries=0
  while [ ! -e dropped ] && ek_again 20 0.05; do :; done
  how=-
  [ ! -e late ] || how=late
  [ ! -e cancelled ] || how=cancelled
  printf '%-20s\n' "$code $how" 1<>rc.tmp
  [ -z "$4" ] || ek_lease keep "$4" "$5"
  ek_sync rc.tmp
  mv rc.tmp rc
  ek_sync . ..
}
ek_claim() {
  umask 077
  for tool in setsid flock mkfifo dd wc; do
    command -v "$tool" >/dev/null || { echo "refused missing $tool"; return; }
  done
  said=$(mkdir -p "$1" 2>&1) || { printf "refused base %s\n" "$said"; return; }
  if ! said=$(mkdir "$1/$2" 2>&1); then
    [ -d "$1/$2" ] || { printf "refused base %s\n" "$said"; return; }
    ek_report "$1" "$2"
    return
  fi
  cd "$1/$2" || return
  {
    printf '%s\n' "$ek_script" >runner
    printf '%s\n' "$ek_effect" >effect && printf %s "$ek_listing" >listing
    printf '%-20s\n' pending >rc.tmp && printf '%-80s\n' pending >session.tmp
    printf '%-200s\n' pending >refused.tmp && printf '%s\n' "$ek_spec" >spec
  } 2>/dev/null
  if [ "$(cat runner)" != "$ek_script" ] || [ "$(cat effect)" != "$ek_effect" ] || [ ! -s rc.tmp ] || [ ! -s session.tmp ] || [ ! -s spec ]; then
    echo "refused no-room"
    (ek_refuse no-room)
    return
  fi
  ek_sync runner effect listing spec rc.tmp session.tmp refused.tmp . ..
  exec 3<&0 4>&2
  printf %s "$ek_stdin" 3<&- 4>&- | setsid /bin/sh "$PWD/runner" keep "$3" "$4" "$5" "$6" "$7" 3<&3 4>&4 >/dev/null 2>&1
  if [ "$?" = 99 ] && [ ! -e refused ]; then
    echo "refused no-room"
    return
  fi
  ek_report "$1" "$2"
}
ek_report() {
  cd "$1/$2" 2>/dev/null || { echo none; return; }
  if [ ! -e rc ] && [ ! -e refused ] && [ -e started ]; then
    ek_line started
    set -- $line
    if [ "$3" = "$boot" ] && ek_born "$1" && [ "$born" = "$2" ]; then
      echo alive kept
      return
    fi
    if [ ! -e rc ] && ek_lives .; then
      echo alive alone
      return
    fi
    if [ ! -e rc ] && [ ! -e refused ]; then
      [ "$3" = "$boot" ] && echo dead || echo dead rebooted
      cat out 2>/dev/null
      return
    fi
  fi
  if [ -e refused ]; then
    ek_line refused
    echo "refused $line"
  elif [ -e rc ]; then
    ek_line rc
    set -- $line
    ek_line started
    case $line in "" | *" $boot"*) since= ;; *) since=rebooted ;; esac
    ek_line dropped || line=held
    echo "done $1 $2" $line $since
    cat out 2>/dev/null
  else
    echo claimed
  fi
}
ek_withdraw() {
  umask 077
  mkdir -p "$1" 2>/dev/null
  mkdir "$1/$2" 2>/dev/null
  if mkdir "$1/$2/go" 2>/dev/null; then
    cd "$1/$2" && (ek_refuse withdrawn)
  fi
  ek_report "$1" "$2"
}
ek_cancel() {
  if cd "$1/$2" 2>/dev/null && [ ! -e rc ] && ek_lives . && ek_born "$leader"; then
    : >cancelled
    ek_end "$leader"
    tries=0
    while [ ! -e rc ] && ek_again 30 0.1; do :; done
  fi
  ek_report "$1" "$2"
}
spared=
ek_line /proc/sys/kernel/random/boot_id
boot=$line
case $0 in */runner) cd "${0%/*}" && "ek_$@" ;; esac
