# shellcheck shell=sh
# Packs the files $3... of the directory $2 into a new archive under $1 that only this account can read, and prints its path.
# The functions of earlier-archive.sh precede this script.
place=$1
cd "$2" || exit 1
shift 2
umask 077
IFS=
# shellcheck disable=SC2048,SC2086 # The names may be patterns.
set -- $*

signature=$(sign_files "$@")
if archive=$(find_archive "$place" "$signature") && gzip -t "$archive"; then
  echo "saved $archive"
  exit
fi

# A standby that has diverged keeps replacing its history files, which GNU tar reports with exit code 1.
pack() {
  complaints=$(LC_ALL=C tar -czhf "$archive" -- "$@" 2>&1) && return
  status=$?
  printf '%s\n' "$complaints" >&2
  [ "$status" = 1 ] && ! printf '%s\n' "$complaints" | grep -qvE ': (file changed as|File removed before) we read it$'
}

directory=$(mktemp -d "$place/evenkeel-saved.XXXXXX") || exit 1
archive=$directory/lost-commits.tar.gz
if ! pack "$@" || ! gzip -t "$archive"; then
  rm -r "$directory"
  exit 1
fi
# The next step may destroy the originals. Before coreutils 8.24, `sync FILE` flushes every disk, so dd flushes each file.
for path in "$archive" "$directory" "$place"; do
  dd if=/dev/null conv=notrunc,fsync status=none 1<"$path" || exit 1
done
: >"$directory/.files-$signature"
echo "saved $archive"
