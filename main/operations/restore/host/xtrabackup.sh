# shellcheck shell=bash disable=SC2154,SC2034
# What Percona XtraBackup does differently from mariadb-backup.
backup_programs=(xtrabackup)
stream_program=xbstream
# XtraBackup 8.0 reads only backups of MySQL 8.0, and so on. Version 2.4 reads those of 5.7.
name_tool_series() {
  echo "${1/5.7/2.4}"
}
# Once its transactions are rolled back, a backup takes no further increment.
list_prepare_options() {
  [ "$1" = $((${#backups[@]} - 1)) ] || echo --apply-log-only
}
