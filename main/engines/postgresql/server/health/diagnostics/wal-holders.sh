# shellcheck shell=sh disable=SC2010
# Prints what keeps WAL in the data directory $1. It reads only files, because a full disk has often stopped the server.
cd "$1" || exit 1
newest=$(ls -t pg_wal | grep -E '^[0-9A-F]{24}$' | head -n 1)
echo "newest $newest $(wc -c <"pg_wal/$newest")"
echo "ready $(ls pg_wal/archive_status | grep -c '\.ready$')"
for state in pg_replslot/*/state; do
  [ -f "$state" ] || continue
  slot=${state%/state}
  # A slot's restart_lsn follows a header of 16 bytes, its name of 64, and four fields of 4.
  echo "slot ${slot##*/} $(od -An -tu8 -j96 -N8 "$state")"
done
