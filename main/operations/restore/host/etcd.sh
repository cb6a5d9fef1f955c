# shellcheck shell=bash disable=SC2154,SC2034
# Restores a snapshot as a cluster of one member. A `unix://` address is a socket in the working directory.
export ETCDCTL_API=3
find_programs() {
  daemon=$(pick etcd) && tool=$(pick etcdutl etcdctl) || exit
}
restore() {
  local peer=unix://localhost:1 client=unix://localhost:2 lacks_hash=false
  local member=(--name copy --data-dir data --initial-cluster "copy=$peer" --initial-advertise-peer-urls "$peer")
  must unpack_to backup.0 snapshot
  # A copied `db` file consists of whole pages, without the hash that `snapshot save` appends.
  [ $(($(stat -c %s snapshot) % 4096)) != 0 ] || lacks_hash=true
  must "$tool" snapshot restore snapshot "${member[@]}" --skip-hash-check="$lacks_hash"
  link_server "$daemon"
  "$server" "${member[@]}" --listen-peer-urls "$peer" --listen-client-urls "$client" --advertise-client-urls "$client" \
    >server.log 2>&1 3>&- &
  server_pid=$!
  wait_for_server grep -q 'ready to serve client requests' server.log
}
# This reads every page, and needs no account if the snapshot has authentication enabled.
count_keys() {
  "$tool" snapshot status snapshot -w json | sed -n 's/.*"totalKey":\([0-9]*\).*/keys\t\1/p' >&3
}
check() {
  must count_keys
}
