# shellcheck shell=bash disable=SC2154
stanza=${location%:*}
repo=1
[[ $location != *:* ]] || repo=${location#*:}
[ -z "$config" ] || export PGBACKREST_CONFIG=$config

backrest() {
  pgbackrest --stanza="$stanza" --repo="$repo" --log-level-console=off --log-level-stderr=error --log-level-file=off "$@"
}
read_setting() {
  pgbackrest --stanza="$stanza" help restore "$1" 2>/dev/null | sed -nE "s/^(current|default| +repo$repo): //p" | head -n 1
}
# Older versions, such as 2.45, show only the first repository's settings in their help.
needs_network() {
  local files=(/etc/pgbackrest.conf /etc/pgbackrest/pgbackrest.conf /etc/pgbackrest/conf.d/*.conf)
  if [ "$repo" = 1 ]; then
    [[ ! $(read_setting repo-type)$(read_setting repo-host) =~ ^(posix|cifs|)$ ]]
  else
    [ -z "$config" ] || files=("$config")
    grep -qsE "^[[:space:]]*repo$repo-(host[[:space:]]*=|type[[:space:]]*=[[:space:]]*(s3|gcs|azure|sftp))" "${files[@]}"
  fi
}
find_backup() {
  local said
  need pgbackrest
  said=$(backrest repo-ls "backup/$stanza/${backups[0]}" 2>&1)
  [[ $said == *backup.manifest* ]] || fail unseen "${said:-${backups[0]}}"
}
# The configuration may map links and tablespaces to production's paths, or name a database host.
# From 2.34 on, a restore empties the spool directory. Earlier versions refuse that option, but not its variable.
# From 2.55 on, it rejects a backup that is not in the history of the archive's latest timeline, unless it is to replay
# nothing. The copy writes its own recovery settings.
fetch_files() {
  local -x PGBACKREST_SPOOL_PATH=$work/spool
  # Before 2.35, the directory must exist.
  must install -d -m 700 "$work/data"
  must backrest restore --set="${backups[0]}" --type=immediate --pg1-path="$work/data" --reset-pg1-host --no-delta --reset-link-all \
    --reset-link-map --reset-tablespace-map --tablespace-map-all="$work/tablespaces" --reset-recovery-option \
    --lock-path="$work/lock"
}
# archive-get needs a data directory of the cluster, which a search on a repository host does not have.
get_archived_wal() {
  local data said
  for data in "$work/data" "${live_log%/*}"; do
    [ -r "$data/global/pg_control" ] || continue
    said=$(backrest archive-get --pg1-path="$data" --reset-pg1-host --no-archive-async --lock-path="$work/lock" "$1" "$2" 2>&1) && return
    [ $? = 1 ] || fail error "$said"
    return 1
  done
  get_repository_file "$@"
}
get_repository_file() {
  local directory name
  directory=archive/$stanza/$(backrest repo-ls "archive/$stanza" | grep '^[0-9]' | sort -t - -k 2n | tail -n 1)
  [[ $1 == *.history ]] || directory+=/${1:0:16}
  name=$(backrest repo-ls "$directory" --filter="^$1(-|\$)" | head -n 1)
  [ "$name" ] || return 1
  backrest repo-get "$directory/$name" >packed || fail unseen "$name"
  must unpack_to packed "$2"
}
