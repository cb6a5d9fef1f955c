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

# Finds when a transaction committed. MySQL 8 logs that. Otherwise an event has the time at which its statement began, and
# only an event with the statement's text says how long it ran. A statement that commits by itself and is logged as rows
# thus leaves no trace of its end. It is in doubt if it is large, or is the last change of rows before a silence.
commit_functions='
  function format_seconds(seconds,  days, era, day, year, month) {
    days = int(seconds / 86400) + 719468; era = int(days / 146097); day = days - era * 146097
    year = int((day - int(day / 1460) + int(day / 36524) - int(day / 146096)) / 365)
    day -= 365 * year + int(year / 4) - int(year / 100); month = int((5 * day + 2) / 153)
    return sprintf("%04d-%02d-%02d %02d:%02d:%02d", year + era * 400 + (month >= 10), (month + 2) % 12 + 1,
      day - int((153 * month + 2) / 5) + 1, seconds / 3600 % 24, seconds / 60 % 60, seconds % 60)
  }
  function to_epoch(text) { return to_seconds(text) - to_seconds("1970-01-01 00:00:00") }
  function read_stamp() { return "20" substr($1, 2, 2) "-" substr($1, 4, 2) "-" substr($1, 6, 2) " " (length($2) < 8 ? "0" : "") $2 }
  function is_too_late(text) { return until != "" && text >= substr(until, 1, length(text)) }
  function read_commit_time(  micros) {
    if (!(is_exact_stamp = match($0, /original_committed_timestamp=[1-9][0-9]+/))) return read_stamp()
    micros = substr($0, RSTART + 29, RLENGTH - 29)
    return format_seconds(substr(micros, 1, length(micros) - 6) + 0) "." substr(micros, length(micros) - 5)
  }
  function open_commit(at) {
    opened_at = at; is_exact = is_exact_stamp; first_stamp = stamp; row_statements = changes_rows = is_explicit = may_end_late = 0; written = ""
  }
  function read_duration(  seconds, end) {
    if (id == "" || is_past || is_exact || !match($0, /exec_time=[1-9][0-9]*/)) return
    if ((seconds = substr($0, RSTART + 10, RLENGTH - 10) + 0) >= 2147483647) return
    end = format_seconds(to_epoch(read_stamp()) + seconds)
    if ($5 != log_owner) may_end_late = may_end_late || is_too_late(end)
    else if (is_too_late(end)) stop_before_own()
    else if (end > time) time = end
  }
  function read_rows(name) {
    if (until == "" || is_past) return
    if (/STMT_END_F/) row_statements++
    if (row_statements > 1 || read_stamp() != first_stamp) is_explicit = 1
    if (type !~ /^Write/ && name !~ /^evenkeel_canary\./) changes_rows = 1
    written = add_names(written, name)
  }
  function close_commit(  left, bytes, own) {
    if (until == "" || id == "" || is_past) return
    last_doubt = ""
    if (is_exact || (row_statements ? is_explicit : !may_end_late)) { large_doubt = ""; return }
    left = to_seconds(substr(until, 1, 19)) - to_seconds(first_stamp); bytes = closed_at - opened_at
    own = id OFS first_stamp OFS substr(written, 2)
    if (large_doubt == "" && bytes >= 1000000 && left <= bytes / 100000) large_doubt = own
    if (may_end_late || (changes_rows && left <= 900)) last_doubt = own
  }
  function print_doubt(next_time) {
    if (large_doubt != "") print "doubt", large_doubt
    else if (last_doubt != "" && (next_time == "" || to_seconds(next_time) - to_seconds(first_stamp) > 1)) print "doubt", last_doubt
  }'

# Prints the range to replay after `position`, or else after `start_offset`, and what removed rows of `table`.
# With $1 set it reads on past the stop, and counts the transactions that wrote to the table.
#   #250301 14:32:07 server id 171  end_log_pos 299 CRC32 0x1c0a77e2 	Gtid list [0-171-8]
#   #250301 14:32:07 server id 171  end_log_pos 1063 CRC32 0x4f3c1a77 	GTID 0-171-9 trans
#   #250301 14:32:07 server id 171  end_log_pos 1170 CRC32 0x0b9d41c3 	Table_map: `shop`.`orders` mapped to number 18
# In a replica's own log, the duration of a statement includes the lag, so it only limits when the statement can have ended.
# A table's number stays text, because mawk rounds a subscript above 2^31 to six digits.
# A rebuilt server's first log lists no GTIDs, so only its first transaction shows whether it follows the backup.
# MySQL prints its list below `Previous-GTIDs`, a GTID in `SET @@SESSION.GTID_NEXT`, and rows instead of their number.
summarize_events() {
  wanted=$table awk -v OFS='\t' -v position="$position" -v start_offset="$start_offset" -v stop_id="$stop_gtid" -v until="$until" \
    -v from="$from" -v chosen="$transaction" -v gap_seconds="$series_gap_seconds" -v reads_on="${1-}" \
    "$run_functions$gtid_functions$statement_functions$commit_functions"'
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
    function stop_at(at, next_time) {
      print "later"; print_doubt(next_time); print_range(at); is_past = 1
      if (!reads_on) exit
    }
    function stop_before_own(  own) {
      own = id; id = id_before; time = time_before; first_stamp = stamp_before
      stop_at(opened_at, stamp); id = own; time = stamp
    }
    function begin(gtid, at, now,  is_new, own) {
      is_new = position == "" ? file_count > 1 || at >= start_offset + 0 : gtid == "" || is_later(gtid) || is_in_gap(gtid)
      own = gtid != "" ? gtid : name_of_file ":" at
      if (!is_past && (is_new ? (position == "" ? !is_start_seen : gtid == "") : id != "")) { print "problem", "log-order", own; exit }
      if (is_unanchored && id == "" && skips_some(gtid)) { print "gap", "GTID " gtid; is_cut = 1; exit }
      if (gtid != "") reach(gtid)
      if (!is_new) return
      finish(); close_commit(); count++
      if (!is_past && (own == stop_id || is_too_late(now))) stop_at(at, now)
      if (!is_past && id == "") { print "start", at; files = "file" OFS file "\n" }
      id_before = id; time_before = time; stamp_before = first_stamp; id = own; time = now; open_commit(at)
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
      if (type == "Start:") { log_owner = $5; next }
      if (type == "Previous-GTIDs") list = " "
      if (type == "Gtid") { list = $0; sub(/.*\[/, "[", list); if (/\]/) check_list(list) }
      if (type ~ /^(Anonymous_)?GTID$/) {
        begun_at = offset; stamp = read_commit_time()
        if ($(word + 1) ~ /^[0-9]/) begin($(word + 1), begun_at, stamp)
      }
      if (type == "Table_map:") {
        name = number = $0; gsub(/.*Table_map: | mapped to number.*|`/, "", name); sub(/.* number /, "", number); sub(/[^0-9].*/, "", number); tables[number] = name
      }
      if (type ~ /^(Query|Execute_load)/) read_duration()
      if (type ~ /^(Write|Update|Delete).*_rows/) read_rows(tables[$(word + 3)])
      if (type == "Xid" || type ~ /^Query/) closed_at = $7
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
    /^SET @@session.time_zone=.SYSTEM.\/\*!/ { is_system_zone = 1 }
    is_system_zone && id != "" && !is_past && type ~ /^(Query|Execute_load)/ && !/\/\*!\*\/;$|^#|^(BEGIN|COMMIT|DELIMITER .*|ROLLBACK.*|\/\*!.*;)?$/ {
      if (tolower($0) !~ /^ *((create|alter) user|grant|revoke|drop|truncate|flush) /) needs_zone = 1
    }
    type !~ /^Query/ || wanted == "" { next }
    $0 == "/*!*/;" { read_statement(statement); statement = "" }
    !/\/\*!\*\/;$|^ *(--|#)/ && length(statement) < 20000 { statement = statement " " substr($0, 1, 20000) }
    END {
      finish(); close_commit(); close_runs()
      if (needs_zone) print "system-zone"
      if (is_past && reads_on && !is_cut && wanted != "") print "later-writes", later_count + 0
      if (is_past) exit
      print_doubt(""); print_range(offset)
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
