# shellcheck shell=sh
# Stores the facts on standard input, one `NAME REVISION JSON` a line. Succeeds if either copy was written.
shared=$1
lasting=$2
home=$3
temporary=$4
max_age_days=$5
may_use_sudo=$6
facts=$(cat)
umask 022

store() (
  mkdir "$1" 2>/dev/null
  # shellcheck disable=SC3067
  [ -O "$1" ] && [ ! -h "$1" ] && mkdir -p "$1/facts" && cd "$1/facts" || exit 1
  printf '%s\n' "$facts" | while read -r name revision line; do
    printf '%s\n' "$line" | dd of=".$$" conv=fsync 2>/dev/null && mv ".$$" "$name.$revision" || exit 1
    for f in "$name".*; do
      [ "${f##*.}" -ge "$revision" ] || rm -f "$f"
    done
  done || exit 1
  find . -type f -mtime "+$max_age_days" -exec rm -f {} +
  exit 0
)

store_at_home() {
  (umask 077 && mkdir -p "$HOME/$home") && store "$HOME/$home"
}

if [ ! -d "$shared" ] && ! mkdir -m 1777 "$shared" 2>/dev/null && [ -n "$may_use_sudo" ]; then
  sudo -n mkdir -p -m 1777 "$shared" 2>/dev/null
fi
uid=$(id -u)
status=1
if store "$lasting$uid" || store_at_home; then
  status=0
fi
store "$temporary$uid" || exit $status
