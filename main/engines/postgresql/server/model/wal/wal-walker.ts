/**
 * An awk program that stands in for pg_waldump where only the server is installed. It reads `od -tu4 -w8` of the WAL from the
 * page at `at`, and prints pg_waldump's words for the commits that end after `from` and for the end of the WAL. It checks
 * page addresses and back links, but no checksums. The layout is the same in versions 10 to 18:
 * ```
 * page:   magic and flags, timeline | address | bytes left of a record | two more lines at the start of a segment
 * record: length, transaction | previous record | info and resource manager, checksum
 * ```
 */
export const walWalkerProgram = `function lsn(n) { return sprintf("%X/%X%04X", int(n / 2^32), int(n / 2^16) % 2^16, n % 2^16) }
function stop(why) { print "error in WAL record at " lsn(previous ? previous : from) ": " why | "cat >&2"; code = 1; exit }
{ here = at; at += 8; offset = here % 8192
 if (here < resume) next
 if (offset == 8 && $1 + $2 * 2^32 != here - 8) { if (NR == 2 && from % 8192) { code = 1; exit }; stop("unexpected pageaddr") }
 if (offset == 16) { if (NR == 3) { left = $1; line = 3 } else if (!$1) left = 0 }
 if (offset < 24 || here % size < 40) next
 if (left <= 0) { if ($1 < 24) stop("invalid record length at " lsn(here)); start = here; left = total = $1; line = 0 }
 if (line == 1 && previous && $1 + $2 * 2^32 != previous) stop("incorrect prev-link")
 if (line == 2) kind = int($1 / 256) % 256 ":" int($1 / 16) % 16
 line++; left -= 8; if (left > 0) next
 previous = start
 if (kind == "0:4") resume = at + (size - at % size) % size
 if (kind ~ /^1:(0|1|3|8|11)$/ && at > from) print "rmgr: Transaction len: 0/" total ", tx: 0, lsn: " lsn(start) ", desc: COMMIT" }
END { exit code || at < to }`;

/**
 * The same program, without the commits of the canary. It knows them by the prefix of their logical message, which begins 50
 * bytes into a record of resource manager 21. The four numbers spell `\0\0evenkeel_canar`.
 */
export const usersWalWalkerProgram = walWalkerProgram
  .replace(
    " line++;",
    ` if (line == 0) { xid = $2; prefix = "" }
 if (line == 6 || line == 7) prefix = prefix " " $1 " " $2
 line++;`,
  )
  .replace(
    " if (kind ~",
    ` if (kind ~ /^21:/ && prefix == " 1986330624 1701539429 1667198053 1918987873") canary[xid] = 1
 if (!(xid in canary) && kind ~`,
  );
