# shellcheck shell=sh
# Saves a replication login in a stopped server's settings. With $5, that role first gets a new password, which no log shows.
bin=$1 data=$2 config=$3 connection=$4 role=$5 keyword=password
cd / || exit 1
if [ "$role" ]; then
  new=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
  printf 'ALTER ROLE %s PASSWORD %s\n' "$role" "'$new'" |
    "$bin/postgres" --single -D "$data" ${config:+-c "config_file=$config"} -c exit_on_error=on -c synchronous_commit=local \
      -c password_encryption=scram-sha-256 -c shared_preload_libraries= -c log_statement=none -c log_min_duration_statement=-1 \
      -c log_min_error_statement=panic template1 >/dev/null || exit 1
  connection="$connection $keyword=$new"
elif grep -qF "primary_conninfo = '$connection $keyword=" "$data/postgresql.auto.conf"; then
  # An earlier attempt has replaced the password, so this login is the one that works.
  exit 0
fi
printf "\nprimary_conninfo = '%s'\n" "$connection" >>"$data/postgresql.auto.conf"
