# shellcheck shell=sh
# Prints the name of a package manager that holds one of their locks, from lines of /proc/locks such as
#   1: POSIX  ADVISORY  WRITE 812 fe:01:262471 0 EOF
# On btrfs and overlayfs that device is not the one that stat reports, so the holder's name stands in for it.
for file in /var/lib/dpkg/lock-frontend /var/lib/dpkg/lock /var/lib/apt/lists/lock /var/lib/rpm/.rpm.lock; do
  inode=$(stat -L -c %i "$file" 2>/dev/null) || continue
  # bash's `read` would tear the lines of a table that changes meanwhile.
  grep -F ":$inode " /proc/locks | while read -r _ _ _ _ pid place _; do
    [ "${place##*:}" = "$inode" ] || continue
    read -r name 2>/dev/null <"/proc/$pid/comm" || continue
    case $name in
      apt* | dpkg | unattended-upgr | packagekitd | synaptic | dnf* | yum* | rpm | zypper) echo "$name" ;;
    esac
  done
done | head -n 1
exit 0
