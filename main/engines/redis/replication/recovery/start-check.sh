# shellcheck shell=sh
# Redis's part of the start check. $1 is the configuration file, $2 the directory of redis-cli, and $3 and $4 are the host
# and port that this server announces.
file=$1
PATH=$2:$PATH
own_host=$3
own_port=$4

# Prints the directives of a file and of the files that it includes.
expand() {
  grep -v '^[[:space:]]*#' "$1" | tr -d '\r' | while read -r key value; do
    value=${value#[\"\']}
    value=${value%[\"\']}
    case $key in
      include) for included in $value; do expand "$included"; done ;;
      *) printf '%s %s\n' "$key" "$value" ;;
    esac
  done
}

setting() {
  expand "$file" | grep -iE "^($1) " | tail -n 1 | cut -d ' ' -f 2-
}

would_lead() {
  ! setting 'replicaof|slaveof' | grep -qE ' [0-9]+$'
}

# Succeeds if the reply to INFO in $reply names this server as the master, by its announced host or an address of its own.
follows_this_server() {
  master=$(echo "$reply" | tr -d '\r' | sed -n 's/^master_host://p')
  echo "$reply" | tr -d '\r' | grep -qx "master_port:$own_port" || return 1
  [ "$master" != "$own_host" ] || return 0
  for address in $(getent ahosts "$master" | cut -d ' ' -f 1); do
    case " $(hostname -I) " in *" $address "*) return 0 ;; esac
  done 2>/dev/null
  return 1
}

# Logs in as this server would to replicate. A server that has never been a replica may have only its own password.
ask() {
  set -- -h "$2" -p "$3"
  user=$(setting 'masteruser|primaryuser')
  [ -z "$user" ] || set -- "$@" --user "$user"
  REDISCLI_AUTH=$(setting 'masterauth|primaryauth')
  [ -n "$REDISCLI_AUTH" ] || REDISCLI_AUTH=$(setting requirepass)
  [ -z "$REDISCLI_AUTH" ] || export REDISCLI_AUTH
  if [ "$(setting tls-replication)" = yes ]; then
    set -- "$@" --tls --cacert "$(setting tls-ca-cert-file)" --cert "$(setting tls-cert-file)" --key "$(setting tls-key-file)"
  fi
  client=$(command -v redis-cli) || client=valkey-cli
  reply=$(timeout 6 "$client" "$@" info replication 2>&1)
  case $reply in
    *role:master*) echo replaced ;;
    *role:slave*) if follows_this_server; then echo fine; else echo unsure; fi ;;
    *)
      echo "$reply" >&2
      return 1
      ;;
  esac
}
