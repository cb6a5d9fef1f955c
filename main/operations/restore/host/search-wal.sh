# shellcheck shell=bash disable=SC2154,SC2016
# Lists the committed transactions that removed files or deleted rows. pg_waldump prints no row values.

name_segment() {
  local per_log=$(((1 << 32) / segment_bytes))
  printf %08X%08X%08X "$1" $(($2 / per_log)) $(($2 % per_log))
}
format_lsn() {
  printf %X/%X $(($1 >> 32)) $(($1 & 0xFFFFFFFF))
}
# A line of a history file is like `1 0/401BEB8 reason`. The segment in which a timeline ends is read from the next.
find_timeline() {
  local own lsn
  while read -r own lsn _; do
    [[ $lsn == */* ]] || continue
    if [ "$1" -lt $((((16#${lsn%/*} << 32) + 16#${lsn#*/}) / segment_bytes)) ]; then
      echo "$own"
      return
    fi
  done <timelines
  echo "$last_timeline"
}
# pg_waldump does not follow timelines, so every segment is saved under the first.
# It takes the segment size from any file in the directory, and fails on one that the server has only filled with zeros.
load_segment() {
  local file
  file=$work/wal/$(name_segment 1 "$1")
  get_wal "$(name_segment "$(find_timeline "$1")" "$1")" "$file" && [[ $(od -An -tu2 -N 2 "$file") == *[1-9]* ]] && return
  rm -f "$file"
  return 1
}
# Reads $2 bytes into the next segment, for the record that spans both. The end of the log is always an error.
dump_segment() {
  "$bin/pg_waldump" -p wal -s "$(format_lsn $(($1 * segment_bytes)))" -e "$(format_lsn $((($1 + 1) * segment_bytes + $2)))" 2>/dev/null
}
# Bisects for a segment whose first commit is before `since`.
skip_earlier_segments() {
  local high=$last_segment middle time
  while [ $((high - first_segment)) -gt 2 ]; do
    middle=$(((first_segment + high) / 2))
    time=$(load_segment "$middle" && dump_segment "$middle" 0 | sed -n '/desc: COMMIT /{s/.*desc: COMMIT //p;q}')
    if [[ $time && $time < $since ]]; then first_segment=$middle; else high=$middle; fi
    rm -f wal/*
  done
}
# The log names files, not tables. But a change to a table logs its row or page of pg_class, unless wal_compression
# hides it. The row has the OID (word 1), the name, the schema (18), the file (23), and in word 29, or 30 from version 18,
# relpersistence and relkind: "pr", "pp" or "pm".
find_table_ids() {
  local offset
  [ "$name_pattern" ] || return 0
  grep -obUaP "$3" "$1" | cut -d : -f 1 | tail -n 100 | while read -r offset; do
    od -An -v -tu4 -w120 -j $((offset - 4)) -N 120 "$1"
  done | awk -v OFS='\t' -v kind="$2" '
    function is_table(word) { return word % 65536 <= 1 && int(word / 65536) ~ /^(29296|28784|28016)$/ }
    is_table($29) || is_table($30) { print kind, $1, $18, $23 }' | sort -u >&3
}
dump_log() {
  local segment=$first_segment overlap=1 file
  load_segment "$segment" || return 0
  while [ "$overlap" != 0 ] && [ ! -e enough ]; do
    [ "$SECONDS" -lt "$max_search_seconds" ] || fail long-search
    file=wal/$(name_segment 1 "$segment")
    overlap=0
    if load_segment $((segment + 1)); then overlap=$((segment_bytes / 8)); fi
    find_table_ids "$file" class "$name_pattern"
    find_table_ids "$file" transient 'pg_temp_[0-9]{5,}\x00'
    dump_segment "$segment" "$overlap"
    rm "$file"
    segment=$((segment + 1))
  done
}
# rmgr: Heap len (rec/tot): 54/ 54, tx: 741, lsn: 0/05000028, prev 0/04000110, desc: DELETE off 1 …, blkref #0: rel 1663/5/16390 blk 0
# rmgr: Standby … desc: LOCK xid 742 db 5 rel 16384
# rmgr: Transaction … desc: COMMIT 2025-03-01 14:32:07.118204 UTC; rels: base/5/16384 base/5/16387; subxacts: 743; inval msgs: …
# `files` has the wanted tables' files, each like `5/16390=0` with the number of its table.
# DROP DATABASE marks its row of pg_database invalid in place, deletes the row and removes the files, all before its commit.
summarize_transactions() {
  awk -v OFS='\t' -v until="$until" -v from="$from" -v files="$files" -v chosen="$transaction" -v gap_seconds="$series_gap_seconds" \
    "$run_functions"'
    function after(label, pattern) { return match($0, label pattern) ? substr($0, RSTART + length(label), RLENGTH - length(label)) : "" }
    function collect_deletes(id, totals,  list, i) {
      for (i = split(touched[id], list, " "); i > 0; i--) { totals[list[i]] += deletes[id, list[i]]; delete deletes[id, list[i]] }
    }
    function report_deletes(totals, time, id,  file, rows, all, table) {
      for (file in totals) { all = all "," file; if (file in tables) rows[tables[file]] += totals[file] }
      for (table in rows) add_delete(table, length(rows[table] ""), lsn, time, id, rows[table], all)
    }
    function finish(is_commit,  ids, count, i, id, totals, locked, created, uncatalogued, removed, time) {
      time = after(" ", "[0-9]+-[0-9]+-[0-9]+ [0-9:.]+")
      if (is_commit && until != "" && time >= until) { for (id in last_intact) last = last_intact[id]; print "later"; exit }
      count = split(($0 ~ /_PREPARED/ ? after("_PREPARED ", "[0-9]+") : xid) after("subxacts:", "[ 0-9]+"), ids, " ")
      split("", totals)
      for (i = 1; i <= count; i++) if (ended == "" || (ids[i] - ended + 2 ^ 32) % 2 ^ 32 < 2 ^ 31) ended = ids[i]
      for (i = 1; i <= count; i++) {
        id = ids[i]; collect_deletes(id, totals); locked = locked locks[id]; created = created creates[id]; uncatalogued += catalog[id]
        if (is_commit && time >= from && id in last_intact) print "database", drop_lsn[id], time, id, databases[id]
        delete touched[id]; delete locks[id]; delete creates[id]; delete catalog[id]; delete databases[id]; delete last_intact[id]
      }
      if (!is_commit) return
      last = lsn OFS time
      if (time < from) return
      removed = after("rels:", "[^;]+")
      if (removed != "") print "unlink", lsn, time, ids[1], removed, locked, created, uncatalogued
      report_deletes(totals, time, ids[1])
    }
    function note_database_row(  row, is_marked) {
      match($0, / off:? [0-9]+/); row = substr($0, RSTART, RLENGTH); row = row " " after(" blk ", "[0-9]+")
      if (/desc: INPLACE/) { marked_row = row; marked_at = NR; marked_lsn = lsn; last_unmarked = last; return }
      is_marked = row == marked_row && NR - marked_at < 1000
      drop_lsn[xid] = is_marked ? marked_lsn : lsn; last_intact[xid] = is_marked ? last_unmarked : last
    }
    BEGIN { for (i = split(files, entries, " "); i > 0; i--) { split(entries[i], entry, "="); tables[entry[1]] = entry[2] } }
    $2 !~ /^(Heap|Transaction|Standby|Storage|Database)$/ || ($2 == "Heap" && !/desc: (DELETE|INPLACE)/) { next }
    {
      lsn = after("lsn: ", "[0-9A-F/]+"); position = sprintf("x%17s", lsn)
      if (position <= seen) next
      seen = position; xid = after("tx:", " *[0-9]+"); sub(/ +/, "", xid)
    }
    $2 == "Heap" && / rel 1664\/0\/1262 / { note_database_row() }
    $2 == "Heap" && /desc: DELETE/ {
      split(after(": rel ", "[0-9/]+"), file, "/"); name = file[2] "/" file[3]
      if (file[3] < 16384) catalog[xid] = 1
      else if (!deletes[xid, name]++) touched[xid] = touched[xid] " " name
    }
    /desc: LOCK / && xid != "0" { locks[xid] = locks[xid] " " after(" db ", "[0-9]+") "/" after(" rel ", "[0-9]+") }
    $2 == "Storage" && /desc: CREATE / { creates[xid] = creates[xid] " " $NF }
    $2 == "Database" && /desc: DROP / { databases[xid] = $NF }
    $2 == "Transaction" && /desc: (COMMIT|ABORT)/ { finish($0 ~ /desc: COMMIT/) }
    END { close_runs(); if (last != "") print "last", last; if (ended != "") print "ended-transaction", ended; print "" >"enough" }'
}
search_log() {
  find_programs
  need "$bin/pg_waldump"
  must mkdir wal
  [ "$timeline" = current ] || get_wal "$(printf %08X.history "$timeline")" "$work/timelines"
  touch timelines largest
  [ -z "$since" ] || skip_earlier_segments
  dump_log | summarize_transactions >found
  [ "${PIPESTATUS[1]}" = 0 ] && cat found largest >&3
}
