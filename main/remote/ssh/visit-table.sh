# shellcheck shell=sh disable=SC2034,SC2086,SC3028,SC3044
# Defines `ek_table TABLE FUNCTION [MAX_ROWS]`, which calls the function with the fields of each row until it fails:
#   1: 0100007F:1538 0100007F:D4A2 01 00000000:00000000 …
# bash reads the table at once. Its `read` seeks back after each row, and the kernel then builds the table again from its start.
# That is slow, and it tears a row if those before it have changed in length.
# The kernel can still skip a socket if one before it is closed, so a caller that relies on its absence reads twice.
ek_table() {
  [ -r "$1" ] || return 0
  # Any account can name a socket `*`.
  set -f
  if [ "$BASH_VERSION" ]; then
    mapfile -t -n "${3:-0}" ek_rows <"$1"
    eval 'for ek_row in "${ek_rows[@]}"; do "$2" $ek_row || break; done'
    unset ek_rows
  else
    while read -r ek_row; do "$2" $ek_row || break; done <"$1"
  fi
  set +f
}
