#!/bin/bash
# Runs a script as root on a host that is there for nothing else: the hosts' root file system BASE under the LAYER that is being made, in
# namespaces of its own, on loopback alone. The script is given ARGUMENTS; what it puts into /made stays, in the directory MADE.
#   on-a-host.sh LAYER BASE MADE SCRIPT ARGUMENTS...
set -eu
layer=$(readlink -f "$1") base=$(readlink -f "$2") made=$(readlink -f "$3") script=$(readlink -f "$4")
shift 4
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
unshare --mount --net --uts --pid --fork --kill-child bash -eu -s "$layer" "$base" "$made" "$script" "$work" "$@" <<'END'
layer=$1 base=$2 made=$3 script=$4 work=$5 root=$5/root
shift 5
ip link set lo up
hostname host
mount -t tmpfs -o size=1g tmpfs "$work"
mkdir "$work/upper" "$work/work" "$root"
mount -t overlay -o "lowerdir=$layer:$base,upperdir=$work/upper,workdir=$work/work" overlay "$root"
mount -t proc proc "$root/proc"
mount -t tmpfs tmpfs "$root/dev"
for device in null:3 random:8 urandom:9; do mknod -m 666 "$root/dev/${device%:*}" c 1 "${device#*:}"; done
mkdir "$root/made"
mount --bind "$made" "$root/made"
echo 127.0.0.1 localhost host > "$root/etc/hosts"
cp "$script" "$root/script"
chroot "$root" /bin/bash -eu /script "$@"
END
