# shellcheck shell=sh
# Functions that end a script with everything that it started. A line of /proc/PID/stat begins with the PID, the name,
# the state, the parent, the process group and the session:
#   4711 (sh) S 4710 4711 4711 0 -1 4194560 118 ...
# shellcheck disable=SC2086 # The lists hold numbers, which are meant to be split.
ek_stat() {
  read -r ek_line 2>/dev/null <"$1" || return 1
  set -- ${ek_line%% *} ${ek_line##*") "}
  ek_pid=$1 ek_state=$2 ek_parent=$3 ek_session=$5
}
# Sets $ek_found to the live processes that are in $ek_tree, descend from one of those, or are in its session. The
# caller and its ancestors are left out. $ek_tree grows, so that a process stays known after its parent has died.
ek_find_tree() {
  ek_spared=
  ek_parent=self
  while ek_stat "/proc/$ek_parent/stat"; do
    ek_spared="$ek_spared $ek_pid"
  done
  ek_all=
  for ek_file in /proc/[0-9]*/stat; do
    ek_stat "$ek_file" || continue
    [ "$ek_state" = Z ] || ek_all="$ek_all $ek_pid:$ek_parent:$ek_session"
  done
  ek_before=
  while [ "$ek_before" != "$ek_tree" ]; do
    ek_before=$ek_tree
    ek_found=
    for ek_entry in $ek_all; do
      ek_pid=${ek_entry%%:*}
      ek_entry=${ek_entry#*:}
      case " $ek_tree " in
        *" $ek_pid "*) ;;
        *" ${ek_entry%:*} "* | *" ${ek_entry#*:} "*) ek_tree="$ek_tree $ek_pid" ;;
        *) continue ;;
      esac
      case "$ek_spared " in
        *" $ek_pid "*) ;;
        *) ek_found="$ek_found $ek_pid" ;;
      esac
    done
  done
}
# The second KILL is for a process that was forked during the first.
ek_end_tree() {
  ek_tree=$1
  for ek_signal in TERM KILL KILL; do
    ek_find_tree
    [ -n "$ek_found" ] || return 0
    kill -s "$ek_signal" $ek_found 2>/dev/null
    [ "$ek_signal" = KILL ] || sleep 1
  done
}
