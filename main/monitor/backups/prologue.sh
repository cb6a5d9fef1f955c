# shellcheck shell=sh disable=SC2034
# The variables and functions that every reader's script has.
location=$1 config=$2 bases=$3 data=$4 segment=$5 budget=$6
known=$(cat)
export LC_ALL=C PATH="$PATH:/usr/local/bin"
cd / || exit
tab=$(printf '\t')
newline='
'
now=$(date +%s)

put() {
  (
    IFS=$tab
    printf '%s\n' "$*"
  )
}
tag() {
  awk -v kind="$1" '{ print kind "\t" $0 }'
}
fail() {
  put error "$(printf %s "$*" | tail -n 3 | tr '\n\t' '  ' | cut -c 1-400)"
  exit
}
enter() {
  said=$(ls -d -- "$1/." 2>&1) || fail "$said"
  [ -r "$1" ] || fail "$1: Permission denied"
  disk "$1"
}
disk() {
  put disk "$(stat -Lc %d -- "$1" 2>/dev/null)" "$(stat -Lc %d -- "$data" 2>/dev/null)"
}
enter_pattern() {
  enter "$(dirname -- "$(printf %s "$1" | sed 's/[*?[].*/x/')")"
}
# An empty IFS makes an unquoted variable expand as one file pattern, whatever spaces it has. A name with a line break or
# a tab is passed over, because it would be read as other records.
expand() {
  IFS=
  for match in $1; do
    case $match in
      *"$tab"* | *"$newline"*) ;;
      *) printf '%s\0' "$match" ;;
    esac
  done
}
newest() {
  expand "$1" | xargs -0 stat -Lc '%Y %s %n' -- 2>/dev/null |
    grep -Ev '\.(md5|sha[0-9]*|sha[0-9]*sum|log|err|lock|sh)$' | sort -rn | head -n "$2"
}
# Prints the size, modification time and relative path of whatever passes the given tests in the directory $1.
# BusyBox's find has no -printf.
list_files() (
  cd -- "$1" || exit
  shift
  find . "$@" -exec stat -c '%s %Y %n' {} + | sed 's, \./, ,'
)
touched() {
  list_files "$1" 2>/dev/null | cut -d ' ' -f 2 | sort -n | tail -n 1
}
# Tools write the host's local time, whereas Evenkeel's commands run in UTC.
parse_local_time() (
  unset TZ
  date -d "$1" +%s
)
has_time() {
  [ $(($(date +%s) - now)) -lt "$budget" ]
}
put now "$now"
