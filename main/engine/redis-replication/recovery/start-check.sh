# shellcheck shell=sh
# Redis's part of the start check. $1 is the configuration file and $2 the directory of redis-cli.
file=$1
PATH=$2:$PATH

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
    *role:slave*) echo fine ;;
    *)
      echo "$reply" >&2
      return 1
      ;;
  esac
}
