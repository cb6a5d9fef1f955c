# shellcheck shell=sh
# Prints where the given directories really are, what is mounted, and what a boot would mount. The options of /etc/fstab
# can hold passwords, so they stay on the host.
resolve() { (cd -P "$1" 2>/dev/null && pwd -P); }

for directory; do
  if ! real=$(resolve "$directory"); then
    is_absent "$directory" || echo closed
    continue
  fi
  printf 'path\t%s\t%s\n' "$directory" "$real"
  [ -r "$real" ] || echo closed
  for entry in "$real"/*; do
    if [ -L "$entry" ] && target=$(resolve "$entry"); then
      printf 'path\t%s\t%s\n' "$directory" "$target"
    fi
  done
done

scripts=$(grep -Ehs '^[^#]*mount' /etc/rc.local /etc/rc.d/rc.local /etc/crontab /etc/cron.d/*)
mounted='|'
while read -r _ point type _; do
  mounted="$mounted$point|"
  printf 'mount\t%s\t%s\n' "$point" "$type"
  case $scripts in *" $point"*) printf 'scripted\t%s\n' "$point" ;; esac
done </proc/self/mounts || echo closed

[ -r /etc/fstab ] || is_absent /etc/fstab || echo closed
[ ! -r /etc/fstab ] || while read -r source point _ options _ || [ "$source" ]; do
  case $source in '#'* | '') continue ;; esac
  case $point in /?*) point=${point%/} ;; *) continue ;; esac
  case $mounted in *"|$point|"*) ;; *) real=$(resolve "$point") && point=$real ;; esac
  state=auto
  bound=
  case $source in
    *[\\\"]* | //*) ;;
    UUID=*) [ ! -d /dev/disk/by-uuid ] || [ -e "/dev/disk/by-uuid/${source#*=}" ] || state=no-device ;;
    /*) ! is_absent "$source" || state=no-device ;;
  esac
  case ,$options, in *,x-systemd.automount,*) ;; *,noauto,*) state=noauto ;; esac
  case ,$options, in *,bind,* | *,rbind,*) bound=$(resolve "$source") || bound=$source ;; esac
  printf 'fstab\t%s\t%s\t%s\n' "$point" "$state" "$bound"
done </etc/fstab

if [ -e /run/systemd/container ] || [ -e /.dockerenv ] || [ -e /run/.containerenv ]; then
  echo container
fi
echo
# systemd 219 fails on a property that a unit lacks, so each kind of unit has its own call.
if [ -d /run/systemd/system ]; then
  systemctl show -p Id,ActiveEnterTimestampMonotonic basic.target || echo closed
  echo
  systemctl show -p Where,FragmentPath,SourcePath,WantedBy,RequiredBy,ActiveEnterTimestampMonotonic '*.mount' || echo closed
fi
