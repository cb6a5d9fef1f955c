# shellcheck shell=sh
# For each path, describes it or its nearest ancestor that this account can see, and the file system that holds it.
export LC_ALL=C
for path; do
  seen=$path
  while [ ! -e "$seen" ] && [ "$seen" != / ]; do
    seen=$(dirname -- "$seen")
  done
  rights=-
  [ -d "$seen" ] && rights=d
  [ -r "$seen" ] && rights=${rights}r
  [ -w "$seen" ] && rights=${rights}w
  [ -x "$seen" ] && rights=${rights}x
  echo "path $rights $(stat -L -c '%U %a' -- "$seen") $seen"
  df -Pk -- "$seen" | sed -n '2s/^/space /p'
  df -Pi -- "$seen" | sed -n '2s/^/inodes /p'
done 2>/dev/null
while read -r _ point _ options _; do
  case $point in /proc* | /sys* | /dev* | /run/* | /var/lib/kubelet/*) continue ;; esac
  echo "mount ${options%%,*} $point"
done </proc/self/mounts
