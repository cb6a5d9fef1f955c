# shellcheck shell=sh
# Prints the name of each program that takes a physical backup on this host. Its arguments can hold a password.
for process in /proc/[0-9]*; do
  # A process can end at any moment.
  read -r name 2>/dev/null <"$process/comm" || continue
  case $name in
    mariadb-backup | mariabackup | xtrabackup | innobackupex | mysqlbackup) ;;
    *) continue ;;
  esac
  # These modes work on a finished copy.
  tr '\0' '\n' <"$process/cmdline" | grep -Eq '^(--)?(prepare|apply-log|copy-back|move-back|decompress|decrypt)' || echo "$name"
done
