# shellcheck shell=sh disable=SC2154
# Opens the replication connection $1 as the WAL receiver would, and prints the result for `tryWithClient`.
# The receiver works in the data directory, with the postmaster's environment, which may name a password file.
case ${hidden-} in
  *sslpassword* | *_secret* | *_key*) echo untried key-password && exit ;;
esac
client=$(command -v "$bin/psql" || command -v psql) || { echo untried no-client && exit; }
cd "$data" 2>/dev/null || cd /
pid=$(head -n 1 postmaster.pid 2>/dev/null)
unset HOME PGPASSWORD PGPASSFILE PGSERVICE PGSSLMODE PGUSER
variables=$({ tr '\0' '\n' <"/proc/${pid:-0}/environ"; } 2>/dev/null | grep -E '^(PG[A-Z]+|KRB5[A-Z_]+|HOME)=')
printf '%s\n' "$variables" | {
  while IFS= read -r variable; do
    [ -z "$variable" ] || export "${variable?}"
  done
  use_secret
  # Another try may hold the last WAL sender for a moment.
  for pause in 0 1 1; do
    sleep "$pause"
    said=$(LC_ALL=C "$client" -XwAt -d "$1" -c IDENTIFY_SYSTEM 2>&1 </dev/null) && echo connected && exit
    case $said in
      *max_wal_senders*) ;;
      *) break ;;
    esac
  done
  printf 'failed %s\n' "$said"
}
