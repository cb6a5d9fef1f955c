#!/bin/bash
# Saves the journal, the log files and the open sockets of one host. It reads the host's disks from outside, so the host may be off or frozen.
# Runs in a private copy of the lab's mount namespace.
#   save-logs.sh DIRECTORY NAME TARGET
directory=$1 name=$2 target=$3
base=$(readlink "$directory/base")
max_bytes=2M

mkdir -p "$target" && cd "$directory/room/hosts/$name" || exit
cp "$directory/hosts/$name/console.log" "$target"
nsenter --net="$directory/room/net/$name" ss --tcp --all --numeric --processes > "$target/sockets.txt"
# The machine may have no journalctl, or one too old for the host's journal.
mount --bind upper/var/log/journal "$base/mnt" && mount -t proc proc "$base/proc" &&
  chroot "$base" journalctl --directory /mnt --output short-iso-precise --lines 10000 > "$target/journal.log"

# grep -I leaves out binary files, such as Kafka's segments and Cassandra's commit log.
find upper disks -type f \( -name '*.log' -o -name '*.out' -o -name '*.err' -o -name logfile -o -path '*/log/*' -o -path '*/logs/*' \) \
  ! -name '*.journal*' -exec grep -IlZ . {} + | while IFS= read -r -d '' file; do
  path=${file#upper/}
  tail -c $max_bytes "$file" > "$target/${path//\//_}"
done
