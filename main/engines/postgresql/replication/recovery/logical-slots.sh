# shellcheck shell=sh
# Prints the names of the logical slots in the data directory $1, and then "end".
# A slot's state file has the OID of its database at offset 80, which is zero for a physical slot.
cd "$1/pg_replslot" || exit
for slot in *; do
  [ -r "$slot/state" ] || continue
  database=$(od -An -tu4 -j80 -N4 "$slot/state" | tr -d ' ')
  [ "${database:-0}" = 0 ] || echo "logical $slot"
done
echo end
