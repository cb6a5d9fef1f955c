# shellcheck shell=sh
# Prints why a replica could not use this login, and exits with 0 if so. The arguments are those of the client.
# The environment of a process is visible only to its own account and to root.
IFS= read -r MYSQL_PWD
export MYSQL_PWD
client=$(pick mariadb mysql) || exit 1
if ! said=$("$client" --no-defaults --connect-timeout=10 "$@" -NB --execute='SHOW GRANTS' 2>&1); then
  # Error 2013 proves nothing, because a slow reverse DNS lookup delays the server's greeting.
  case $said in
    *ERROR\ 2013*) exit 1 ;;
    *ERROR\ [0-9]*) printf '%s\n' "$said" && exit 0 ;;
    *) exit 1 ;;
  esac
fi

# GRANT REPLICATION SLAVE, BINLOG MONITOR ON *.* TO `repl`@`%`
# A line without ON grants a role, which may have the privilege. The lines can hold a password's hash, so none is printed.
grants=$(printf '%s\n' "$said" | grep '^GRANT ') || exit 1
printf '%s\n' "$grants" | grep -qv ' ON ' && exit 1
printf '%s\n' "$grants" | grep -qE 'REPLICATION (SLAVE|REPLICA)(,| ON )|ALL PRIVILEGES ON \*\.\*' && exit 1
echo 'SHOW GRANTS lacks REPLICATION SLAVE'
