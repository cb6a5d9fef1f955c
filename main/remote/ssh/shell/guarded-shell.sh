# shellcheck shell=sh
# Starts a persistent shell behind `cat`. A shell that hangs in a script never sees its input end, but `cat` does, and
# the shell is then ended with its children. Arguments: the text of process-tree.sh, and the shell's first input.
read -r ek_self _ 2>/dev/null </proc/self/stat
{
  printf %s "$2"
  cat
  {
    # An idle shell exits meanwhile, but stays a zombie until init reaps it. The PIDs differ if /proc shows another PID
    # namespace.
    sleep 1
    # shellcheck disable=SC2154 # ek_stat sets ek_state.
    [ "$ek_self" = $$ ] && eval "$1" && ek_stat /proc/$$/stat && [ "$ek_state" != Z ] && ek_end_tree $$
  } >/dev/null &
} 2>/dev/null | {
  /bin/sh -s
  # Otherwise the session would stay open for as long as `cat` waits. No shell reports this signal.
  kill -s PIPE $$
}
exit
