# shellcheck shell=bash disable=SC2034,SC2016
# Awk functions that join a table's deletes into runs, because a job that deletes in batches commits thousands of them.
# A run has deletes of one `shape`, at most `gap_seconds` apart. The transaction `chosen` begins a run of its own.
# Its record is: deletes TABLE PLACE TIME TRANSACTION ROWS TRANSACTIONS LARGEST LAST-TIME OTHER-TABLES
run_functions='
  function to_seconds(time,  part, year, days) {
    split(time, part, /[- :]/); year = part[1] - (part[2] + 0 < 3)
    days = 365 * year + int(year / 4) - int(year / 100) + int(year / 400) + int((153 * ((part[2] + 9) % 12) + 2) / 5) + part[3]
    return days * 86400 + part[4] * 3600 + part[5] * 60 + part[6]
  }
  function add_names(list, names,  all, i) {
    for (i = split(names, all, ","); i > 0; i--)
      if (all[i] != "" && length(list) < 20000 && !index(list ",", "," all[i] ",")) list = list "," all[i]
    return list
  }
  function close_run(key,  record) {
    record = sprintf("deletes\t%s\t%.0f\t%.0f\t%.0f\t%s\t%s", run_head[key], run_rows[key], run_count[key], run_largest[key], run_end[key], run_others[key])
    if (run_rows[key]) print record | keep_largest; else print record | keep_latest
    delete run_head[key]
  }
  function add_delete(table, shape, place, time, id, rows, others,  key) {
    key = table SUBSEP shape
    if (key in run_head && (id == chosen || to_seconds(time) - to_seconds(run_end[key]) > gap_seconds + 0)) close_run(key)
    if (!(key in run_head)) {
      run_head[key] = table "\t" place "\t" time "\t" id
      run_rows[key] = run_count[key] = run_largest[key] = 0; run_others[key] = ""
    }
    run_rows[key] += rows; run_count[key]++; run_end[key] = time; run_others[key] = add_names(run_others[key], others)
    if (rows > run_largest[key]) run_largest[key] = rows
  }
  function close_runs(  key, open) {
    for (key in run_head) open[key]
    for (key in open) close_run(key)
    close(keep_largest); close(keep_latest)
  }
  BEGIN { keep_largest = "sort -s -t \"\t\" -k 6,6nr | sed -n 1,500p >largest"; keep_latest = "sort -s -t \"\t\" -k 4,4 | tail -n 500 >latest" }'
