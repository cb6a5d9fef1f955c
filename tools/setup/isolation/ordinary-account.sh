# shellcheck shell=sh
# Runs a command in this checkout as a temporary account. Root starts it in new mount and network namespaces, so the
# machine gets no account and no mount.
#   ordinary-account.sh UID allowed|denied NODE [NAME=VALUE...] COMMAND...
set -eu
uid=$1
user_namespaces=$2
node=$3
shift 3
home=/home/newcomer

ip link set lo up

# The checkout and Node may lie where only root can go, such as under /root or in the /home that is replaced here.
exec 3<"$node"
mount -t tmpfs -o mode=755 home /home
mkdir -p "$home/evenkeel" "$home/bin" /home/etc
touch "$home/bin/node"
chown -R "$uid:$uid" "$home"
mount --no-canonicalize --rbind . "$home/evenkeel"
mount --no-canonicalize --bind /proc/self/fd/3 "$home/bin/node"
exec 3<&-

# A mount over /etc/passwd alone would be gone as soon as the machine replaces that file.
cp -a /etc/. /home/etc
echo "newcomer:x:$uid:$uid::$home:/bin/bash" >>/home/etc/passwd
echo "newcomer:x:$uid:" >>/home/etc/group
mount --bind /home/etc /etc

# The checkout stays root's, apart from where tests write.
for results in artifacts/screens artifacts/demo test-results; do
  mkdir -p "$results"
  chown -R "$uid:$uid" "$results"
done

set -- setpriv --reuid "$uid" --regid "$uid" --clear-groups \
  env --chdir "$home/evenkeel" --unset DISPLAY --unset WAYLAND_DISPLAY --unset XDG_RUNTIME_DIR --unset TMPDIR \
  --unset PWD --unset XDG_CONFIG_HOME --unset XDG_CACHE_HOME \
  HOME="$home" USER=newcomer LOGNAME=newcomer PATH="$home/bin:/usr/local/bin:/usr/bin:/bin" "$@"
if [ "$user_namespaces" = allowed ]; then
  exec "$@"
fi
# The kernel gives no user namespace to a process in a chroot.
mount --rbind / /mnt
exec chroot /mnt "$@"
