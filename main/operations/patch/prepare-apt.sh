# shellcheck shell=sh
# Precedes an operator's command that uses apt, in the same shell.

# apt's own timeout does not cover the lock of the package lists. Its daily jobs hold this lock while they run.
[ ! -e /var/lib/apt/daily_lock ] || flock -w 1800 /var/lib/apt/daily_lock true

# An upgrade of the package `postgresql` installs the next major version, which creates a cluster on the first free port.
# That may be the port of the server that was stopped for this command. The setting is in /run, so a crash leaves none.
if [ -d /etc/postgresql-common ]; then
  no_cluster=/etc/postgresql-common/createcluster.d/evenkeel.conf
  trap 'rm -f "$no_cluster"' EXIT
  echo 'create_main_cluster = false' >/run/evenkeel-createcluster.conf
  mkdir -p "${no_cluster%/*}"
  ln -sf /run/evenkeel-createcluster.conf "$no_cluster"
fi
