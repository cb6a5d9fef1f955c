// Lists the complete transactions in a part of a binary log. Only offsets and GTIDs leave the host.
import { createMessage } from "../../../../../contract/i18n/message";
import { ParseError, ValueUnavailableError, type Probe } from "../../../../remote/probe/probe";
import type { Command } from "../../../../remote/ssh/access";
import { normalizeGtids, type Gtids } from "../../model/gtid";
import { formatPosition } from "../../model/positions";
import type { BinlogPosition } from "../../reading/channels";
import { isRunning, type MysqlServer } from "../../snapshot";
import { buildProgramCommand } from "../host-files";
import { firstEventOffset } from "../log-start";
import { canaryName } from "../../../api/clients";

/** Consecutive, complete transactions in one file. */
export interface LogSegment {
  readonly file: string;
  readonly startBytes: number;
  readonly endBytes: number;
  readonly count: number;
  /** Those among them that change nothing but the canary's table. */
  readonly canaryCount: number;
  /** The runs of consecutive GTIDs, in the order in which they begin. The origin ends with its separator. */
  readonly runs: readonly { readonly origin: string; readonly first: bigint; readonly last: bigint }[];
}

export interface LogScan {
  readonly segments: readonly LogSegment[];
  /** The transactions that a crash cut off. They were never committed. */
  readonly torn: Gtids;
}

export interface ScanRequest {
  /** The scan fails unless a transaction begins here. */
  readonly from: BinlogPosition;
  readonly lastFile: string;
  /** Where to stop in the last file; null for its end. */
  readonly untilBytes: number | null;
  /** What the replica has, and the scan leaves out. */
  readonly held: BinlogPosition | Gtids;
}

/** Even if it cannot be compressed, the text of a segment fits into what one step may relay. */
const segmentBytes = 16 << 20;
const eventHeaderBytes = 19;

/**
 * Reads the output of mysqlbinlog:
 * ```
 * # at 1021
 * #261228  7:10:03 server id 171  end_log_pos 1063 CRC32 0x4f3c1a77 	GTID 0-171-9 trans
 * START TRANSACTION
 * ```
 * A transaction ends with an Xid event, with COMMIT or the like, or with its only statement. Each must begin where the
 * event before it ended, so a statement that quotes such lines fails the scan. From MariaDB 11.4, the events within a
 * transaction have an `end_log_pos` of 0. A transaction is the canary's if each table that it maps, and each of its
 * statements, is the canary's.
 */
const scanProgram = String.raw`function flush(i) { if (!count) return; printf "segment %.0f %.0f %d", first, last, count
 for (i = 1; i <= runs; i++) printf " %s/%s/%s", name[i], low[i], high[i]; print (canaries ? " canary=" canaries : ""); count = runs = canaries = 0; split("", run) }
function finish(i, has) { open = 0; origin = number = gtid; sub(/[0-9]+$/, "", origin); sub(/.*[^0-9]/, "", number); has = pos <= after
 for (i = 1; i < size; i += 3) if (own[i] == origin && number + 0 >= own[i + 1] && number + 0 <= own[i + 2]) has = 1
 if (has) return flush(); if (pos - first > ${segmentBytes}) flush(); if (!count++) first = start; last = pos; canaries += marked && !foreign; if (number == "") return
 i = run[origin]; if (!i || high[i] + 1 != number + 0) { i = run[origin] = ++runs; name[i] = origin; low[i] = number } high[i] = number }
BEGIN { size = split(held, own, " ") }
/^# at [0-9]+$/ { at = $3 }
/^#[0-9]+ +[0-9:]+ server id [0-9]+ +end_log_pos / { word = $8 == "CRC32" ? 10 : 8; type = $word
 if (type ~ /^(Anonymous_)?GTID$/) { if (bad = open || at != pos) exit; open = 1; begun = marked = foreign = 0; start = pos; gtid = $(word + 1) ~ /^[0-9]/ ? $(word + 1) : "" }
 else if (bad = open ? type ~ /load_query|Incident/ : type !~ /^(Start:|Previous-GTIDs|Gtid|Binlog|Rotate|Stop)$/) exit
 if (type == "Table_map:") { if ($(word + 1) ~ /^.${canaryName}.\..tokens.$/) marked = 1; else foreign = 1 }
 if ($7 > pos) pos = $7; if (type == "Start:") at = 0; if (type == "Xid") finish() }
open && type == "GTID" && /^SET @@SESSION.GTID_NEXT= .[0-9a-f]+-/ { split($0, part, "\047"); gtid = part[2] }
type == "GTID" && /^XA START / { begun = 1 }
open && $0 == "/*!*/;" && before !~ /^(BEGIN|START TRANSACTION|COMMIT)$/ {
 if (earlier ~ /\/\*!\*\/;$/ && before ~ /^UPDATE ${canaryName}\.tokens SET /) marked = 1; else foreign = 1 }
open && $0 == "/*!*/;" { if (before ~ /^(BEGIN|START TRANSACTION|XA START .*)$/) begun = 1
 else if (begun ? before ~ /^(COMMIT|ROLLBACK|XA (PREPARE|COMMIT) .*)$/ : type ~ /^Query/) finish() }
{ earlier = before; before = $0 }
END { flush(); if (bad) print "irregular"; else if (open) print "torn " gtid; printf "%s %.0f\n", (at >= pos ? "within" : "before"), (at >= pos ? at : pos) }`;

/**
 * In a file that was not closed, mysqlbinlog takes any damage for the end. So the script also prints the header of the
 * first event that was not read.
 */
const scanScript = `cd "$1" && reader=$(pick mariadb-binlog mysqlbinlog) || { echo missing; exit; }
for tool in awk od gzip base64; do command -v $tool >/dev/null || { echo missing; exit; }; done
program=$2 held=$3; shift 3; export LC_ALL=C
while [ $# -gt 0 ]; do [ -r "$1" ] || { echo "absent $1"; exit; }; echo "file $(wc -c <"$1") $1"
 found=$("$reader" --no-defaults --verify-binlog-checksum --base64-output=decode-rows --local-load=/nonexistent --start-position="$2" \${4:+--stop-position=$4} "./$1" 2>/dev/null |
  awk -v pos="$2" -v after="$3" -v held="$held" "$program") || exit; echo "$found"; at=\${found##* }
 case $found in *within*) at=$((at + $(od -An -tu4 -j $((at + 9)) -N 4 "$1") + 0));; esac
 echo next $at $(od -An -tu4 -j $((at + 9)) -N 8 "$1" 2>/dev/null); shift 4
done; echo end`;

/** `sh` has no `pipefail`, so the reader's exit code travels through another descriptor. */
const exportScript = `cd "$1" && reader=$(pick mariadb-binlog mysqlbinlog) || exit 1
{ code=$({ { "$reader" --no-defaults --verify-binlog-checksum --start-position="$3" --stop-position="$4" "./$2"; echo $? >&3; } | gzip -1 | base64 >&4; } 3>&1); } 4>&1 && exit "$code"`;

export function getBinaryLogDirectory({ memberConfig: { settings }, bootOptions }: MysqlServer): string {
  const stem = bootOptions.kind === "value" ? (bootOptions.value.options["log_bin"]?.value ?? "") : "";
  return (stem.startsWith("/") ? stem : `${settings.dataDirectory}/${stem}`).replace(/\/+[^/]*$/, "");
}

function buildLogCommand(source: MysqlServer, script: string, args: readonly string[]): Command {
  return buildProgramCommand(source.memberConfig.settings, isRunning(source) ? "running" : "stopped", script, [
    getBinaryLogDirectory(source),
    ...args,
  ]);
}

/** Builds the command that prints a segment as SQL, compressed and in Base64. */
export function buildExportCommand(source: MysqlServer, { file, startBytes, endBytes }: LogSegment): Command {
  return buildLogCommand(source, exportScript, [file, String(startBytes), String(endBytes)]);
}

/** A server in a crash loop opens a file at every start. */
const maxFileCount = 500;

function listFileNames(first: string, last: string): readonly string[] {
  const names = [first];
  for (let name = first; name !== last && names.length < maxFileCount; names.push(name))
    name = name.replace(/\d+$/, (digits) => String(Number(digits) + 1).padStart(digits.length, "0"));
  return names;
}

/** Spells GTIDs as triples of origin, first and last number. */
function formatRanges(gtids: Gtids): string {
  return gtids
    .split(",")
    .flatMap((entry) => {
      const [, origin, ranges] = /^(.*?:)(\d.*)/.exec(entry) ?? [];
      if (ranges === undefined) return entry.replace(/\d+$/, " 1 $&");
      return ranges.split(":").map((range) => `${origin} ${range.replace(/-.*/, "")} ${range.replace(/.*-/, "")}`);
    })
    .join(" ");
}

export function createScanProbe(source: MysqlServer, request: ScanRequest): Probe<LogScan> {
  const { from, lastFile, untilBytes, held } = request;
  const files = listFileNames(from.file, lastFile);
  const getHeldBytes = (index: number): number => {
    if (typeof held === "string" || index > files.indexOf(held.file)) return 0;
    return files[index] === held.file ? held.offsetBytes : Number.MAX_SAFE_INTEGER;
  };
  const ranges = files.flatMap((file, index) => [
    file,
    String(Math.max(firstEventOffset, index === 0 ? from.offsetBytes : 0)),
    String(getHeldBytes(index)),
    file === lastFile ? String(untilBytes ?? "") : "",
  ]);
  const args = [scanProgram, typeof held === "string" ? formatRanges(held) : "", ...ranges];
  return {
    ask: { kind: "run", command: buildLogCommand(source, scanScript, args) },
    deadlineMs: 60_000,
    parse: (text) => parseScan(source.member, request, text),
  };
}

/**
 * Parses a block like this for each file, followed by `end`:
 * ```
 * file 1742 binlog.000002
 * segment 1021 1700 3 0-171-/9/11 canary=2
 * torn 0-171-12
 * before 1742
 * next 1742
 * ```
 */
function parseScan(member: string, { lastFile, untilBytes }: ScanRequest, text: string): LogScan {
  if (text.startsWith("missing")) throw new ValueUnavailableError(createMessage("mysql/salvage.no-reader", { member }));
  const absent = /^absent (.+)/m.exec(text)?.[1];
  if (absent !== undefined)
    throw new ValueUnavailableError(createMessage("mysql/salvage.file-absent", { member, file: absent }));
  if (!text.endsWith("end\n") || !text.includes(` ${lastFile}\n`)) throw new ParseError("the binary log", text);
  const segments = text
    .split(/^file /m)
    .slice(1)
    .flatMap((block) => {
      const [, size, file = ""] = /^(\d+) (.+)/.exec(block) ?? [];
      const [offsetBytes = 0, lengthBytes = 0, endBytes = 0] =
        /^next (.+)/m.exec(block)?.[1]?.split(" ").map(Number) ?? [];
      const restBytes = Number(size) - offsetBytes;
      const isCutOff =
        restBytes < eventHeaderBytes || (lengthBytes > restBytes && [0, offsetBytes + lengthBytes].includes(endBytes));
      const isRead = file === lastFile && untilBytes !== null ? offsetBytes === untilBytes : isCutOff;
      if (!isRead || /^irregular$/m.test(block))
        throw new ValueUnavailableError(
          createMessage("mysql/salvage.unreadable", { member, position: formatPosition({ file, offsetBytes }) }),
        );
      return [...block.matchAll(/^segment (\d+) (\d+) (\d+)(.*)/gm)].map(([, start, end, count, runs = ""]) => ({
        file,
        startBytes: Number(start),
        endBytes: Number(end),
        count: Number(count),
        canaryCount: Number(/ canary=(\d+)/.exec(runs)?.[1] ?? 0),
        runs: [...runs.matchAll(/(\S+)\/(\d+)\/(\d+)/g)].map(([, origin = "", first = "", last = ""]) => ({
          origin,
          first: BigInt(first),
          last: BigInt(last),
        })),
      }));
    });
  return { segments, torn: normalizeGtids([...text.matchAll(/^torn (.*)/gm)].map(([, gtid]) => gtid).join()) };
}

export function countClientsAmong(segments: readonly LogSegment[]): number {
  return segments.reduce((sum, { count, canaryCount }) => sum + count - canaryCount, 0);
}

export function getSegmentGtids(...segments: readonly LogSegment[]): Gtids {
  const runs = segments.flatMap((segment) => segment.runs);
  return normalizeGtids(
    runs
      .map(({ origin, first, last }) => (origin.endsWith(":") ? `${origin}${first}-${last}` : `${origin}${last}`))
      .join(),
  );
}
