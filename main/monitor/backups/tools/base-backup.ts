/**
 * Defines `find_damage DIRECTORY`, which prints the first data file of a pg_basebackup that is missing or has another
 * size than its manifest says, or the first uncompressed archive that is cut short.
 */
export const findDamageFunction = String.raw`find_damage() {
 for file in "$1"/*.tar; do [ ! -f "$file" ] || tar -tf "$file" >/dev/null || { basename "$file"; return; }; done
 [ -d "$1/global" ] && [ -r "$1/backup_manifest" ] || return 0
 { list_files "$1" -type f | awk '{ print "has\"" $3 "\"" $1 }'; cat "$1/backup_manifest"; } | awk -F '"' '$1 == "has" { size[$2] = $3 }
  $2 == "Path" && $4 ~ /^(base|global|pg_xact)\// && ": " size[$4] ", " != $7 { print $4; exit }'
} 2>/dev/null`;
