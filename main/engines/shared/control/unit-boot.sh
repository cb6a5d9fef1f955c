# shellcheck shell=sh
# Finds out whether a boot starts the unit $1, and whether one of its start commands is in the directory $2. For a user
# unit, $3 is its owner. The unit itself need not be enabled: Debian starts postgresql@15-main through postgresql.service.
set -f
shown=$(ctl show "$1" -p LoadState,ExecStartPre) || exit
echo "$shown" | grep '^LoadState='
case $shown in
  *"$2/"*) echo 'StartCheck=yes' ;;
esac
[ -z "$3" ] || [ -e "/var/lib/systemd/linger/$3" ] || echo 'Linger=no'

# Succeeds if a link in a directory that matches $1 points to the unit $2.
has_link() {
  find /etc/systemd/system /lib/systemd/system /usr/lib/systemd/system -maxdepth 2 -type l -path "$1/*" \
    -exec ls -l {} + 2>/dev/null | grep -q -- "-> .*/$2\$"
}

# systemd calls a unit enabled even if only its alias is left, such as redis.service, which starts nothing.
has_only_alias() {
  has_link /etc/systemd/system "$1" && ! has_link '*.wants' "$1" && ! has_link '*.requires' "$1"
}

units=$1
for _ in 1 2 3 4 5 6; do
  wanting=
  for unit in $units; do
    # is-enabled reads the links on disk, whereas WantedBy is as of the last daemon-reload.
    state=$(ctl is-enabled -- "$unit" 2>/dev/null)
    if [ "$state" = enabled ] && [ -z "$3" ] && has_only_alias "$unit"; then state=disabled; fi
    [ "$state" != enabled ] || { echo "Through=$unit"; exit 0; }
    for other in $(ctl show -p WantedBy,RequiredBy -- "$unit" | sed 's/^[A-Za-z]*=//'); do
      case $other in
        multi-user.target | graphical.target | default.target | basic.target | sysinit.target)
          [ "$state" = disabled ] || { echo "Through=$other"; exit 0; }
          ;;
        *) wanting="$wanting $other" ;;
      esac
    done
  done
  units=$wanting
done
exit 0
