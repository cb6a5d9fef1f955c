# shellcheck shell=bash disable=SC2154,SC2016
# Reads what mysqlbinlog prints. Statements hold values, so only names and positions leave these programs.

# A GTID is `0-171-9` in MariaDB, whose order is by domain, and `UUID:9` in MySQL. A set of MySQL's may have gaps.
gtid_functions='
  function get_origin(gtid) { if (!sub(/:[0-9]+$/, "", gtid)) sub(/-.*/, "", gtid); return gtid }
  function get_number(gtid) { sub(/.*[-:]/, "", gtid); return gtid + 0 }
  function list_ends(set, ends, gaps,  entries, parts, i, j, size, origin, count, end) {
    gsub(/[][# \t]|empty/, "", set)
    for (i = split(set, entries, ","); i > 0; i--) {
      size = split(entries[i], parts, ":"); origin = parts[1]; end = 0
      if (size == 1) ends[++count] = entries[i]
      for (j = 2; j <= size; j++) {
        if (parts[j] !~ /^[0-9]/) { origin = parts[1] ":" parts[j]; end = 0; continue }
        if (end) gaps[origin] = gaps[origin] " " end " " sprintf("%.0f", parts[j] + 0)
        end = parts[j]; sub(/.*-/, "", end); ends[++count] = origin ":" end
      }
    }
    return count
  }
  function is_later(gtid,  origin) { origin = get_origin(gtid); return !(origin in reached) || get_number(gtid) > get_number(reached[origin]) }
  function is_in_gap(gtid,  bounds, i) {
    for (i = split(skipped[get_origin(gtid)], bounds, " "); i > 0; i -= 2)
      if (get_number(gtid) > bounds[i - 1] + 0 && get_number(gtid) < bounds[i] + 0) return 1
  }
  function skips_some(gtid,  origin) { origin = get_origin(gtid); return origin in reached && get_number(gtid) > get_number(reached[origin]) + 1 }
  function reach(gtid) { if (is_later(gtid)) reached[get_origin(gtid)] = gtid }'

# Notes which rows a statement removed, by calling `note(KIND, TABLE, SHAPE)`.
statement_functions='
  function qualify(name) { gsub(/[`"]/, "", name); return name ~ /\./ ? name : database "." name }
  function note_names(kind, text, shape,  name) {
    while (match(text, /^(`[^`]*`|[^ ,;(`])+/)) {
      name = substr(text, 1, RLENGTH); text = substr(text, RLENGTH + 1); note(kind, qualify(name), shape)
      if (!sub(/^ ?, ?/, "", text)) return
    }
  }
  function get_shape(text) { gsub(/\047[^\047]*\047|"[^"]*"|[0-9, ]+/, "", text); return substr(text, 1, 200) }
  function read_statement(text,  lower, rest) {
    gsub(/\/\*([^*]|\*[^\/])*\*\//, " ", text); gsub(/[ \t\r]+/, " ", text); sub(/^ /, "", text); lower = tolower(text)
    if (match(lower, /^(drop|create or replace) table (if exists )?/)) note_names("drop", substr(text, RLENGTH + 1))
    else if (match(lower, /^truncate (table )?/)) note_names("truncate", substr(text, RLENGTH + 1))
    else if (match(lower, /^delete (low_priority |quick |ignore )*from /)) {
      rest = substr(text, RLENGTH + 1); note_names(lower ~ / (where|limit|using)/ ? "some" : "all", rest, get_shape(lower))
    }
    else if (match(lower, /^(insert|replace|update) (low_priority |delayed |ignore |into )*/)) note_names("write", substr(text, RLENGTH + 1))
    else if (match(lower, /^(drop|create) (database|schema) (if (not )?exists )?/)) {
      rest = substr(text, RLENGTH + 1); gsub(/`| +$/, "", rest)
      if (lower ~ /^drop/) note("database", rest); else { sub(/ .*/, "", rest); known[rest] }
    }
  }'

# Prints the range to replay after `position`, or else after `start_offset`, and what removed rows of `table`.
# With $1 set it reads on past the stop, and counts the transactions that wrote to the table.
#   #250301 14:32:07 server id 171  end_log_pos 299 CRC32 0x1c0a77e2 	Gtid list [0-171-8]
#   #250301 14:32:07 server id 171  end_log_pos 1063 CRC32 0x4f3c1a77 	GTID 0-171-9 trans
#   #250301 14:32:07 server id 171  end_log_pos 1170 CRC32 0x0b9d41c3 	Table_map: `shop`.`orders` mapped to number 18
# A table's number stays text, because mawk rounds a subscript above 2^31 to six digits.
# A rebuilt server's first log lists no GTIDs, so only its first transaction shows whether it follows the backup.
# MySQL prints its list below `Previous-GTIDs`, a GTID in `SET @@SESSION.GTID_NEXT`, and rows instead of their number.
summarize_events() {
  wanted=$table awk -v OFS='\t' -v position="$position" -v start_offset="$start_offset" -v stop_id="$stop_gtid" -v until="$until" \
    -v from="$from" -v chosen="$transaction" -v gap_seconds="$series_gap_seconds" -v reads_on="${1-}" \
    "$run_functions$gtid_functions$statement_functions"'
    function is_wanted(name) { return name == wanted || substr(name, index(name, ".") + 1) == wanted }
    function note(kind, name, shape, rows) {
      if (id == "" || time < from) return
      if (kind != "write" && kind != "database") others = add_names(others, name)
      if (kind != "database" && !is_wanted(name)) return
      if (kind == "write") has_written = 1
      else if (kind == "rows") deleted[name] += rows
      else if (kind == "some") shapes[name] = shape
      else emptied[name] = kind
    }
    function finish(  name) {
      if (is_past) later_count += has_written
      else {
        for (name in emptied) print emptied[name], name, count, time, id, others
        for (name in shapes) add_delete(name, shapes[name], count, time, id, 0, others)
        for (name in deleted) if (deleted[name]) add_delete(name, length(deleted[name] ""), count, time, id, deleted[name], others)
      }
      split("", emptied); split("", shapes); split("", deleted); others = ""; has_written = 0
    }
    function print_range(end) { if (id != "") print files "stop", end "\nlast", id, time }
    function begin(gtid, at, now,  is_new, own) {
      is_new = position == "" ? file_count > 1 || at >= start_offset + 0 : gtid == "" || is_later(gtid) || is_in_gap(gtid)
      own = gtid != "" ? gtid : name_of_file ":" at
      if (!is_past && (is_new ? (position == "" ? !is_start_seen : gtid == "") : id != "")) { print "problem", "log-order", own; exit }
      if (is_unanchored && id == "" && skips_some(gtid)) { print "gap", "GTID " gtid; is_cut = 1; exit }
      if (gtid != "") reach(gtid)
      if (!is_new) return
      finish(); count++
      if (!is_past && (own == stop_id || (until != "" && now >= substr(until, 1, 19)))) {
        print "later"; print_range(at); is_past = 1
        if (!reads_on) exit
      }
      if (!is_past && id == "") { print "start", at; files = "file" OFS file "\n" }
      id = own; time = now
    }
    function check_list(text,  ends, unused, i, listed) {
      for (i = listed = list_ends(text, ends, unused); i > 0; i--)
        if (position == "" && file_count == 1) reach(ends[i])
        else if (is_later(ends[i])) { if (!is_past) print "gap", "GTID " ends[i]; is_cut = 1; exit }
      if (file_count <= 1) is_unanchored = !listed && position != ""
      print "begins", listed + 0; files = files "file" OFS file "\n"; list = ""
    }
    BEGIN { wanted = ENVIRON["wanted"]; for (i = list_ends(position, held, skipped); i > 0; i--) reach(held[i]) }
    /^evenkeel-file / { file = name_of_file = substr($0, 15); gsub(/.*\/|\.[a-z][a-z0-9]*$/, "", name_of_file); file_count++; next }
    /^evenkeel-damage / { if (!is_past) print "gap", substr($0, 17); is_cut = 1; exit }
    list != "" { list = list $0; if (type == "Gtid" ? /\]/ : !/,$/) check_list(list); next }
    /^#[0-9]+ +[0-9:]+ server id [0-9]+ +end_log_pos / {
      word = $8 == "CRC32" ? 10 : 8; type = $word; statement = ""
      if (type == "Start:") next
      if (type == "Previous-GTIDs") list = " "
      if (type == "Gtid") { list = $0; sub(/.*\[/, "[", list); if (/\]/) check_list(list) }
      if (type ~ /^(Anonymous_)?GTID$/) {
        begun_at = offset; stamp = "20" substr($1, 2, 2) "-" substr($1, 4, 2) "-" substr($1, 6, 2) " " (length($2) < 8 ? "0" : "") $2
        if ($(word + 1) ~ /^[0-9]/) begin($(word + 1), begun_at, stamp)
      }
      if (type == "Table_map:") {
        name = number = $0; gsub(/.*Table_map: | mapped to number.*|`/, "", name); sub(/.* number /, "", number); sub(/[^0-9].*/, "", number); tables[number] = name
      }
      if (type ~ /^Delete_.*rows/) deleting = add_names(deleting, tables[$(word + 3)])
      else if (type ~ /_rows/) note("write", tables[$(word + 3)])
      if ($7 > 0) offset = $7
      if (file_count == 1 && offset == start_offset) is_start_seen = 1
      next
    }
    type ~ /GTID$/ && /^SET @@SESSION.GTID_NEXT= .[^ ]+\/\*!\*\/;$/ { split($0, part, "\047"); begin(part[2] == "ANONYMOUS" ? "" : part[2], begun_at, stamp) }
    /^### DELETE FROM / { name = substr($0, 17); gsub(/`/, "", name); note("rows", name, "", 1) }
    /^###/ { deleting = ""; next }
    /^# Number of rows: / { for (i = split(deleting, names, ","); i > 1; i--) note("rows", names[i], "", $5); deleting = "" }
    /^use `.*`\/\*!\*\/;$/ { database = substr($0, 6, length($0) - 12); if (reads_on && !is_past && !(database in known)) { known[database]; print "uses", database } }
    reads_on && /^SET @@session.time_zone=.[A-Za-z]+\/[-+_\/A-Za-z0-9]+.\/\*!/ && !zones[$0]++ { split($0, part, "\047"); print "zone", part[2] }
    type !~ /^Query/ || wanted == "" { next }
    $0 == "/*!*/;" { read_statement(statement); statement = "" }
    !/\/\*!\*\/;$|^ *(--|#)/ && length(statement) < 20000 { statement = statement " " substr($0, 1, 20000) }
    END {
      finish(); close_runs()
      if (is_past && reads_on && !is_cut && wanted != "") print "later-writes", later_count + 0
      if (is_past) exit
      print_range(offset)
      for (origin in reached) all = all "," reached[origin]
      print "reached", substr(all, 2)
    }'
}

# A dump of some databases cannot replay the transactions of the others. Reads the client's errors from `errors`, the
# dump's databases from `held` and the replayed text from its input, and prints the first error that concerns the dump.
find_relevant_error() {
  awk '
    function settle() { if (error != "" && is_relevant) { print error; is_found = 1; exit } error = ""; is_relevant = 0 }
    function is_mentioned(text,  name) { gsub(/`/, "", text); for (name in held) if (index(text, name ".")) return 1 }
    BEGIN {
      while ((getline line <"held") > 0) held[line]
      while ((getline line <"errors") > 0) {
        number = line; sub(/^ERROR [0-9]+ \([0-9A-Z]+\) at line /, "", number)
        if (number !~ /^[0-9]/) { print line; is_found = 1; exit }
        if (line !~ /^ERROR (1133|1141|1147|1269|1396|1403|1410) /) errors[number + 0] = line
      }
    }
    /^#[0-9]+ +[0-9:]+ server id / {
      if (!is_open) settle()
      is_query = is_first = /\t(Query|Execute_load)/
      if (/\tTable_map: / && is_mentioned($0)) is_relevant = 1
    }
    /^(BEGIN|START TRANSACTION|XA START .*)$/ { is_open = 1 }
    /^(COMMIT|ROLLBACK|XA PREPARE .*)(\/\*!\*\/;)?$/ { is_open = 0 }
    NR in errors && error == "" { error = errors[NR] }
    /^use `.*`\/\*!\*\/;$/ { database = substr($0, 6, length($0) - 12) }
    is_query && !/\/\*!\*\/;$|^#|^(BEGIN|COMMIT|START TRANSACTION)?$/ {
      is_qualified = tolower($0) ~ /^ *((insert|replace|update|delete|create|alter|drop|truncate|table|ignore|into|from|if|not|exists) +)+[^ (]+\./
      if (is_mentioned($0) || (is_first && !is_qualified && database in held)) is_relevant = 1
      is_first = 0
    }
    END { if (!is_found) settle() }'
}
