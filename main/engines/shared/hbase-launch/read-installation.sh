# shellcheck shell=sh
# Finds an HBase daemon's configuration directory among the candidates, and prints it with the host's names and the wanted properties.
#   ROOT DAEMON_SCRIPT AUTOSTART_FILE CANDIDATE...
root=$1
[ ! -x "$root$2" ] || echo "script $2"
[ ! -f "$root$3" ] || echo autostart
shift 3
echo "name $(hostname)"
echo "name $(hostname -f 2>/dev/null)"
for directory; do
  [ -r "$root$directory/hbase-site.xml" ] || continue
  echo "directory $directory"
  hx_read "$root" "$root$directory/hbase-site.xml"
  break
done
exit 0
