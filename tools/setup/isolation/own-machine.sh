# shellcheck shell=sh
# Runs a command with accounts, lease files and a process table of its own. Root starts it in the checkout, as the first
# process of new mount and PID namespaces.
#   own-machine.sh EMPTY_DIRECTORY COMMAND...
set -eu
own=$1
shift
checkout=$(pwd -P)

# The checkout may itself lie under /var/tmp.
mkdir -m 1777 "$own/var-tmp"
mount --bind "$own/var-tmp" /var/tmp
case $checkout in /var/tmp/*)
  mkdir -p "$checkout"
  mount --no-canonicalize --rbind . "$checkout"
  cd "$checkout"
  ;;
esac

mkdir "$own/etc"
mount -t tmpfs etc "$own/etc"
cp -a /etc/. "$own/etc"
mount --bind "$own/etc" /etc

# The shell stays, because the first process has to collect the orphans.
status=0
"$@" || status=$?
exit "$status"
