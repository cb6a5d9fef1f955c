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
  print_script "$1" --create --schema-only 2>/dev/null | grep -aE '^(ALTER|GRANT|REVOKE|CREATE POLICY|CREATE USER MAPPING|SET SESSION) ' |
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
# Prints what a dump says before its first object. An archive describes its database there, and a plain dump does not.
#   SET client_encoding = 'UTF8';
#   CREATE DATABASE shop WITH TEMPLATE = template0 ENCODING = 'UTF8' LOCALE = 'en_US.UTF-8';
#   ALTER DATABASE shop OWNER TO app;
read_preamble() {
  print_script "$1" --create --schema-only 2>/dev/null | sed -E '/^(\\connect|COPY|INSERT) /q; 100q'
}
# $3 is production's locale. A dump may have been asked for an encoding that only clients have, such as GBK.
create_database() {
  local preamble encoding=UTF8 collation=${3%/*} ctype=${3#*/}
  preamble=$(read_preamble "$1")
  [[ ! $preamble =~ client_encoding\ =\ \'([A-Za-z0-9_]+)\' ]] || encoding=${BASH_REMATCH[1]}
  [[ ! $preamble =~ \ LOCALE\ =\ \'([^\']+)\' ]] || collation=${BASH_REMATCH[1]} ctype=${BASH_REMATCH[1]}
  [[ ! $preamble =~ LC_COLLATE\ =\ \'([^\']+)\'\ LC_CTYPE\ =\ \'([^\']+)\' ]] || collation=${BASH_REMATCH[1]} ctype=${BASH_REMATCH[2]}
  [ -z "$(env LC_ALL="${collation:-C}" locale 2>&1 >/dev/null)" ] || put unavailable "$collation"
  try_database "$2" "$encoding" "${collation:-C}" "${ctype:-C}" || try_database "$2" "$encoding" C C || try_database "$2" UTF8 C C || return
  create_roles "$1" "$encoding"
  creates_databases "$1" && return
  sed -n 's/^ALTER DATABASE .* OWNER TO /ALTER DATABASE :"name" OWNER TO /p' <<<"$preamble" |
    run_sql template1 -q -v "name=$2" -c "SET client_encoding = '$encoding'" -f -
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
    -e '/^-- PostgreSQL database.* dump complete/w complete' -e '/^-- (Data for )?Name: .*; Type: (TABLE|MATERIALIZED VIEW) DATA; Schema: /w sections' |
    run_sql "$2" -q -b -o /dev/null -v ON_ERROR_STOP=0 2>&1 | reject_errors
}
# A script that creates its own databases may drop them first, so it must not start in one of them.
creates_databases() {
  [ -f "$1" ] && grep -aqE '^(\\connect |-- PostgreSQL database cluster dump)' < <(unpack "$1" | head -c 65536)
}
restore() {
  local index database
  superuser=evenkeel_copy
  must "$bin/initdb" -D data -U "$superuser" -A trust -E UTF8 --locale=C --no-sync
  must write_configuration
  start_server
  for index in "${!backups[@]}"; do
    database=${databases[index]}
    if creates_databases "backup.$index"; then database=evenkeel_copy_$index; fi
    must create_database "backup.$index" "$database" "${collations[index]}"
    must load_dump "backup.$index" "$database"
    [ -s complete ] || fail cut-short "${backups[index]}"
    [ "$reads_all" = 0 ] || sed -E 's/^[^:]*: (.*); Type: .*; Schema: (.*); Owner: .*/dumped\t\2\t\1/' sections >&3
    rm -r "backup.$index"
  done
}
