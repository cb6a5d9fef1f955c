# shellcheck shell=bash disable=SC2154,SC2034
# Loads each RDB file in turn. Redis verifies its checksum, and drops the keys that have expired since.
find_programs() {
  daemon=$(pick redis-server valkey-server) && client=$(pick redis-cli valkey-cli) || exit
}
ask() {
  "$client" -s "$work/redis.sock" "$@"
}
has_loaded() {
  [ "$(ask PING)" = PONG ]
}
find_error() {
  grep -aiE -m 1 "error|wrong|can't|short read" "$1" || tail -n 1 "$1"
}
restore() {
  local index
  key_count=0
  link_server "$daemon"
  for index in "${!backups[@]}"; do
    must unpack_to "backup.$index" copy.rdb
    "$server" --dir "$work" --dbfilename copy.rdb --port 0 --unixsocket "$work/redis.sock" --appendonly no --save '' \
      --databases 1024 >server.log 2>&1 3>&- &
    server_pid=$!
    wait_for_server has_loaded
    key_count=$((key_count + $(ask INFO keyspace | awk -F '[=,]' '{ sum += $2 } END { printf "%.0f", sum }')))
    must ask SHUTDOWN NOSAVE
    wait "$server_pid"
  done
}
check() {
  put keys "$key_count"
}
