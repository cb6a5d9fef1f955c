# shellcheck shell=sh
# Logs in as a replica would, and prints the result for `tryWithClient`. $1 is the data directory, in which the server looks
# for a file with a relative path. The other arguments are those of the client.
# The environment of a process is visible only to its own account and to root.
IFS= read -r MYSQL_PWD
export MYSQL_PWD
client=$(pick mariadb mysql) || { echo untried no-client && exit; }
cd "$1" 2>/dev/null || cd /
shift
if ! said=$("$client" --no-defaults --connect-timeout=5 "$@" -NB --execute='SHOW GRANTS' 2>&1); then
  problem=$(printf '%s\n' "$said" | grep 'ERROR [0-9]') || { echo untried no-client && exit; }
  printf 'failed %s\n' "$problem"
  exit
fi

# GRANT REPLICATION SLAVE, BINLOG MONITOR ON *.* TO `repl`@`%`
# A line without ON grants a role, which may have the privilege. The lines can hold a password's hash, so none is printed.
grants=$(printf '%s\n' "$said" | grep '^GRANT ')
if printf '%s\n' "$grants" | grep -qv ' ON ' ||
  printf '%s\n' "$grants" | grep -qE 'REPLICATION (SLAVE|REPLICA)(,| ON )|ALL PRIVILEGES ON \*\.\*'; then
  echo connected
else
  echo 'failed SHOW GRANTS lacks REPLICATION SLAVE'
fi
