# shellcheck shell=sh disable=SC2154
# These functions say which databases the dump $f holds data of: `=A/B/` names them, `one` is a single database without
# a name, and nothing means that it is not known. $z unpacks the file.

list_archive() {
  pg_restore -l "$@" | awk '
    sub(/^; +dbname: /, "") { name = $0 }
    / TABLE DATA / { data = 1 }
    / TABLE / { tables = 1 }
    END { if (name != "") print "=" (data || !tables ? name "/" : "") }'
}

# A database with tables and no data section was dumped without its rows. Of a file above 32 MiB only the start is read,
# which shows whether it is the dump of one database.
list_script() {
  large=$(find -L "$f" -size +65536)
  if [ "$large" ]; then first 65536; else $z <"$f"; fi |
    LC_ALL=C grep -aE '^(-- (Host:|Current Database:|Dumping data|PostgreSQL database cluster)|\\connect |COPY |INSERT INTO |CREATE TABLE )' |
    cut -c 1-300 | awk -v large="$large" '
    /^-- PostgreSQL database cluster/ { several = 1 }
    sub(/^-- Host: .*Database: /, "") && $0 != "" { name = $0; seen[name] }
    sub(/^-- Current Database: `/, "") { sub(/`$/, ""); name = $0; seen[name]; several = 1 }
    sub(/^\\connect (-reuse-previous=on "dbname=)?/, "") { gsub(/["\047]/, ""); name = $0; seen[name] }
    /^CREATE TABLE / { tables[name] }
    /^(COPY |INSERT INTO |-- Dumping data)/ { data[name] }
    END {
      if (large && several) exit
      if (name == "" && !several && (large || name in data || !(name in tables))) { print "one"; exit }
      printf "="
      for (name in seen) if (large || name in data || !(name in tables)) printf "%s/", name
    }'
}
