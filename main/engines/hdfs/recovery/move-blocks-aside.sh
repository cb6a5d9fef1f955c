# shellcheck shell=sh
# Moves the storage of the cluster $1 into the subdirectory $2 of each directory before `--`, then runs the rest as a command.
cluster=$1
kept=$2
shift 2
for directory; do
  [ "$directory" != -- ] || break
  if [ -e "$directory/current" ] && ! sed 's/\\//g' "$directory/current/VERSION" | grep -qxF "clusterID=$cluster"; then
    echo "$directory does not belong to the cluster $cluster. Nothing was moved." >&2
    exit 1
  fi
done
while [ "$1" != -- ]; do
  # `current` goes last, so that a run that is interrupted can be repeated.
  for part in previous previous.tmp removed.tmp finalized.tmp current; do
    [ -e "$1/$part" ] || continue
    mkdir -p "$1/$kept" || exit 1
    if [ -e "$1/$kept/$part" ]; then
      echo "$1/$kept/$part exists already." >&2
      exit 1
    fi
    mv -T "$1/$part" "$1/$kept/$part" || exit 1
  done
  shift
done
shift
exec "$@"
