# shellcheck shell=bash disable=SC2154,SC2034
# Loads dumps of any format into an empty server.
is_loaded=1
# Further arguments are for pg_restore.
print_script() {
  if [ -d "$1" ]; then
    "$bin/pg_restore" -f - "${@:2}" "$1"
    return
  fi
  case $(unpack "$1" | head -c 7 | tr -d '\0') in
    PGDMP*) unpack "$1" | convert_archive -Fc "${@:2}" ;;
    toc.dat) unpack "$1" | convert_archive -Ft "${@:2}" ;;
    *) unpack "$1" ;;
  esac
}
# pg_restore may stop reading before the end, which would fail the program that feeds it.
convert_archive() {
  "$bin/pg_restore" -f - "$@" && cat >/dev/null
}
# A dump names its owners and grantees without creating them. Their attributes are not known, and some objects need a
# superuser. The load reports a role that could not be created.
create_roles() {
  local name='("([^"]|"")+"|[a-z_][a-z0-9_$]*)'
  print_script "$1" --schema-only 2>/dev/null | grep -aE '^(ALTER|GRANT|REVOKE|CREATE POLICY|CREATE USER MAPPING|SET SESSION) ' |
    grep -aoE " (TO|FROM|FOR ROLE|MAPPING FOR|AUTHORIZATION) $name(, $name)*" | grep -aoE "$name" | sort -u |
    sed 's/.*/CREATE ROLE & SUPERUSER;/' | run_sql template1 -q -v ON_ERROR_STOP=0 -c "SET client_encoding = '$2'" -f - >/dev/null 2>&1
}
try_database() {
  run_sql template1 -q -v "name=$1" -v "encoding=$2" -v "collation=$3" -v "ctype=$4" <<'END'
SET client_min_messages = error;
DROP DATABASE IF EXISTS :"name";
CREATE DATABASE :"name" TEMPLATE template0 ENCODING :'encoding' LC_COLLATE :'collation' LC_CTYPE :'ctype'
END
}
# A dump is in its database's encoding, unless it was asked for one that only clients have, such as GBK.
create_database() {
  local locale=${3:-C/C}
  try_database "$1" "$2" "${locale%/*}" "${locale#*/}" 2>/dev/null && return
  [ "$locale" = C/C ] || put unavailable "${locale%/*}"
  try_database "$1" "$2" C C 2>/dev/null || try_database "$1" UTF8 C C
}
# An empty server lacks the tablespaces that a dump refers to, and what `--clean` drops. Any other error counts.
#   ERROR:  tablespace "fast" does not exist
#   STATEMENT:  ALTER TABLE public.orders SET TABLESPACE fast;
reject_errors() {
  awk '
    /ERROR:  / { error = $0 }
    /STATEMENT:  / {
      if (!/STATEMENT:  COPY / && error ~ /tablespace ".*" does not exist|(role|database|schema) ".*" already exists/) next
      if (/STATEMENT:  (DROP|GRANT|SET|CREATE TABLESPACE|ALTER TABLE .* DROP) / && !/GRANT .* ON (TABLE|SEQUENCE) /) next
      print error; exit 1
    }
    /FATAL:|error:/ { print; exit 1 }'
}
load_dump() {
  print_script "$1" | sed -E -e '/^CREATE DATABASE .* WITH TEMPLATE/s/ TABLESPACE = [^ ;]+//' \
    -e '/^-- PostgreSQL database.* dump complete/w complete' |
    run_sql "$2" -q -b -o /dev/null -v ON_ERROR_STOP=0 2>&1 | reject_errors
}
# A script that creates its own databases may drop them first, so it must not start in one of them.
creates_databases() {
  [ -f "$1" ] && grep -aqE '^(\\connect |-- PostgreSQL database cluster dump)' < <(unpack "$1" | head -c 65536)
}
restore() {
  local index database encoding
  superuser=evenkeel_copy
  must "$bin/initdb" -D data -U "$superuser" -A trust -E UTF8 --locale=C --no-sync
  must write_configuration
  start_server
  for index in "${!backups[@]}"; do
    database=${databases[index]}
    if creates_databases "backup.$index"; then database=evenkeel_copy_$index; fi
    encoding=$(print_script "backup.$index" --schema-only 2>/dev/null | sed -n "s/^SET client_encoding = '\([A-Za-z0-9_]*\)';/\1/p;100q" | head -n 1)
    must create_database "$database" "${encoding:-UTF8}" "${collations[index]}"
    create_roles "backup.$index" "${encoding:-UTF8}"
    must load_dump "backup.$index" "$database"
    [ -s complete ] || fail cut-short "${backups[index]}"
    rm -r "backup.$index"
  done
}
