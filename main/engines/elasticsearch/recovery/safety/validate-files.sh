# shellcheck shell=sh
# Prints a fault with which the node would exit at its start. $1 is its configuration file.
directory=${1%/*}
for file in "$1" "$directory/jvm.options" "$directory"/*.keystore; do
  [ ! -e "$file" ] || [ -r "$file" ] || echo "invalid $file: Permission denied"
done
sed -n 's/^\([A-Za-z][A-Za-z0-9_.-]*\) *:.*/\1/p' "$1" | sort | uniq -d | sed "s|.*|invalid $1: Duplicate field '&'|"
