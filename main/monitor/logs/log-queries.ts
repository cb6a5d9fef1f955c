import type { LogSource } from "../../engines/api/logs";
import type { Command } from "../../remote/ssh/access";
import { parseJournalEntries } from "./journal-entries";

/** The text read from a log source, and the position at which the next read continues. */
export interface LogResponse {
  readonly text: string;
  /**
   * The cursor, file offset or timestamp at which the next read of the log continues. Null if the output contains none.
   */
  readonly position: string | null;
  /** True if the read reached its size limit, so lines may be missing between the requested position and this text. */
  readonly isFull: boolean;
}

export interface LogQuery<T = LogResponse> {
  readonly command: Command;
  readonly isRoot: boolean;
  /** Parses the command's output. Has no side effects. */
  readonly read: (stdout: string, stderr?: string) => T;
}

/** The maximum number of bytes read from the end of a log. */
const maxTailBytes = 1 << 20;

/**
 * Shell snippet that sets `file` to the log's path, which is normally `$1`. If keywords are given in `$6`, then `$1` is
 * a list of log paths, such as PostgreSQL's current_logfiles, and the path is that of the first keyword that starts a line,
 * which is left in `word`. The keyword `*` instead selects the newest file that has a number where `$1` has that character.
 */
const resolvePathScript = `file=$1 word=
if [ "$6" = '*' ]; then
  for one in "\${1%%[*]*}"[0-9]*"\${1#*[*]}"; do [ ! -e "$one" ] || [ "$file" -nt "$one" ] || file=$one; done
  set -- "$1" "$2" "$3" "$4" "$5"
elif [ -n "$6" ]; then
  listed=$(cat -- "$1") || exit
  for word in $6; do name=$(printf '%s\\n' "$listed" | sed -n "s/^$word //p" | head -n 1); [ -z "$name" ] || break; done
  [ -n "$name" ] || exit
  case $name in /*) file=$name ;; *) file=\${1%/*}/$name ;; esac
fi`;

/**
 * Shell snippet that opens the log file. If the log's path was read from another file (such as PostgreSQL's
 * current_logfiles), both files must have the same owner. Otherwise anyone who can edit that path could make root read
 * any file.
 */
const openLogScript = `[ -f "$file" ] || { echo "$file: no such file" >&2; exit 1; }
exec 3<"$file" || exit
[ -z "$6" ] || [ "$(stat -L -c %u /proc/self/fd/3)" = "$(stat -c %u -- "$1")" ] || { echo "$file: not its owner's" >&2; exit 1; }`;

/**
 * Prints the file's inode, size, start offset and keyword, followed by the last lines or the lines after a given offset. If
 * the file has been rotated, the rest of the old file is read first, unless the server has changed its format. Every process that the script starts exits on its own.
 */
const tailScript = `${resolvePathScript}
${openLogScript}
old= at=$(stat -L -c %i:%s /proc/self/fd/3) || exit
size=\${at#*:} from=$3
if [ "$2" != "\${at%:*}" ] || [ "$from" -gt "$size" ]; then
  from=0
  [ -n "$2" ] && old=$(find "\${file%/*}" -maxdepth 1 -type f -inum "$2" ! -name '*.gz' 2>/dev/null | head -n 1)
  case $old in *.csv | *.json) [ -z "$word" ] || [ "\${old##*.}" = "\${file##*.}" ] || old= ;; esac
  [ -z "$old" ] || { exec 4<"$old"; [ "$(stat -L -c %i /proc/self/fd/4)" = "$2" ] || old=; }
fi
[ "$((size - from))" -gt "$4" ] && from=$((size - $4))
echo "$at:$from\${word:+ $word}"
[ -n "$old" ] || [ "$from" != "$size" ] || exit 0
{
  [ -n "$old" ] && tail -c "+$(($3 + 1))" <&4 | head -c "$4"
  tail -c "+$((from + 1))" <&3 | head -c "$((size - from))"
} | tail -n "$5"`;

/**
 * Builds the commands that read the end of a log, or the lines after `position`, in the order to try them. The log is
 * read as the SSH user first and then as root, because many logs have restricted permissions. The last resort is a
 * plain `sudo tail`, which cannot continue from a position.
 */
export function buildLogQueries(source: LogSource, lineCount: number, position: string | null): readonly LogQuery[] {
  const count = String(lineCount);
  if (source.kind === "container") return [buildContainerQuery(source, lineCount, position)];
  if (source.kind === "command") {
    const command: Command = { ...source.command, argv: [...source.command.argv, count] };
    return [{ command, isRoot: false, read: (text) => ({ text, position: null, isFull: true }) }];
  }
  if (source.kind === "journal") {
    const query = buildJournalQuery(source, lineCount, position === null ? [] : [`--after-cursor=${position}`]);
    return [query, elevateLogQueryToRoot(query)];
  }
  const [, inode = "", offset = "0"] = /^(\d+):(\d+)$/.exec(position ?? "") ?? [];
  const [path, word] = getPathAndKeyword(source);
  const argv: Command["argv"] = [
    "/bin/sh",
    "-c",
    tailScript,
    "sh",
    path,
    inode,
    offset,
    String(maxTailBytes),
    count,
    word,
  ];
  const query = { command: { argv }, isRoot: false, read: createTailParser(source, Number(offset), lineCount) };
  if (source.kind !== "file") return [query, elevateLogQueryToRoot(query)];
  const plain: Command = { argv: ["tail", "-n", count, "--", source.path], runAs: "root" };
  const read = (text: string): LogResponse => ({
    text: convertRecords(source, "", text),
    position: null,
    isFull: true,
  });
  const end: LogQuery = { command: plain, isRoot: true, read };
  return position === null ? [query, elevateLogQueryToRoot(query), end] : [query, elevateLogQueryToRoot(query)];
}

export function elevateLogQueryToRoot<T>({ command, read }: LogQuery<T>): LogQuery<T> {
  return { command: { ...command, runAs: "root" }, isRoot: true, read };
}

type JournalLogSource = Extract<LogSource, { kind: "journal" }>;
type ContainerLog = Extract<LogSource, { kind: "container" }>;
type FileLogSource = Extract<LogSource, { kind: "file" | "listed" | "numbered" }>;

function getPathAndKeyword(source: FileLogSource): readonly [path: string, word: string] {
  if (source.kind === "numbered") return [source.pattern, "*"];
  if (source.kind === "file") return [source.path, ""];
  return [source.list, [source.word, ...Object.keys(source.converters ?? {})].join(" ")];
}

/** The one place at which a log's records become plain lines, so that none of its readers knows of another format. */
function convertRecords(source: FileLogSource, word: string, records: string): string {
  if (source.kind === "file") return source.convert?.(records) ?? records;
  return (source.kind === "listed" ? source.converters?.[word]?.(records) : undefined) ?? records;
}

function buildJournalQuery({ unit, uid }: JournalLogSource, lineCount: number, which: readonly string[]): LogQuery {
  const form = ["--no-pager", "--quiet", "--all", "-o", "json", "-n", String(lineCount)];
  const system = unit === "" ? ["-k"] : ["-u", unit];
  const filter = uid === undefined ? system : [`_SYSTEMD_USER_UNIT=${unit}`, `_UID=${uid}`];
  const argv: Command["argv"] = ["journalctl", ...form, ...which, ...filter];
  return { command: { argv }, isRoot: false, read: createJournalParser(lineCount) };
}

/**
 * Builds the query for a container's log. The position is the timestamp of the last line, as printed by the container
 * runtime.
 */
function buildContainerQuery(
  { command, name }: ContainerLog,
  lineCount: number,
  position: string | null,
  range: readonly string[] = [],
): LogQuery {
  // Validate the position, because it comes from the renderer and must not be interpreted as an option.
  const after = position !== null && /^\d[\d:.TZ+-]+$/.test(position) ? position : null;
  const which = range.length > 0 ? range : ["--tail", String(lineCount), ...(after === null ? [] : ["--since", after])];
  const read = (stdout: string, stderr = ""): LogResponse => {
    // Merge the container's stdout and stderr by timestamp. Drop the line at the `--since` timestamp, which the
    // previous read already returned.
    const lines = `${stdout}\n${stderr}`
      .split("\n")
      .map((line) => ({ time: line.split(" ", 1)[0] ?? "", text: line.slice(line.indexOf(" ") + 1) }))
      .filter(({ time }) => !Number.isNaN(Date.parse(time)) && time > (after ?? ""))
      .sort((one, other) => one.time.localeCompare(other.time));
    const text = lines
      .map(({ time, text }) => `${(Date.parse(time) / 1_000).toFixed(6)} - container: ${text}\n`)
      .join("");
    return { text, position: lines.at(-1)?.time ?? null, isFull: lines.length >= lineCount };
  };
  return {
    command: { ...command, argv: [...command.argv, "--timestamps", ...which, name] },
    isRoot: command.runAs === "root",
    read,
  };
}

const aroundSeconds = 120;

/**
 * Builds the command that reads journal or container log lines around a point in time. It bounds the range with both
 * `--since` and `--until`. A line limit alone is unreliable, because some versions of these tools count from the start
 * of the range and others from the end.
 */
export function buildLogTimeRangeQuery(
  source: JournalLogSource | ContainerLog,
  lineCount: number,
  hostMs: number,
): LogQuery {
  const at = Math.floor(hostMs / 1_000);
  if (source.kind === "container")
    return buildContainerQuery(source, lineCount, null, [
      "--since",
      String(at - aroundSeconds),
      "--until",
      String(at + aroundSeconds),
    ]);
  return buildJournalQuery(source, lineCount, [`--since=@${at - aroundSeconds}`, `--until=@${at + aroundSeconds}`]);
}

/**
 * Shell script that prints the size and a byte range of the log file that was being written at Unix time `$2`. It picks
 * the oldest rotated file modified after that time, or else the current file. Compressed files are not read.
 */
const sliceScript = `${resolvePathScript}
old=$(find "\${file%/*}" -maxdepth 1 -type f -name "\${file##*/}[.-]*[0-9]" ! -name '*.bz2' ! -name '*.lz4' \\
  -exec stat -c '%Y %n' {} + 2>/dev/null | awk -v at="$2" '$1 >= at' | sort -n | head -n 1)
[ -z "$old" ] || file=\${old#* }
${openLogScript}
[ -z "$old" ] || [ "$(stat -L -c %i /proc/self/fd/3)" = "$(stat -c %i -- "$file")" ] || exit
stat -L -c "%s $word" /proc/self/fd/3 || exit
tail -c "+$(($3 + 1))" <&3 | head -c "$4"`;

/** The complete lines within a byte range of a log file. */
export interface LogFileSlice {
  readonly sizeBytes: number;
  readonly text: string;
}

/**
 * Builds the command that reads a byte range of the log file that was being written at `hostMs`, a time on the host's
 * clock.
 */
export function buildLogSliceQuery(
  source: FileLogSource,
  hostMs: number,
  from: number,
  bytes: number,
): LogQuery<LogFileSlice> {
  const [path, word] = getPathAndKeyword(source);
  const numbers = [Math.floor(hostMs / 1_000), from, bytes].map(String);
  const read = (stdout: string): LogFileSlice => {
    const [head = "", ...lines] = stdout.split("\n").slice(0, -1);
    const [size, format = ""] = head.split(" ");
    return {
      sizeBytes: Number(size),
      text: convertRecords(source, format, lines.slice(from === 0 ? 0 : 1).join("\n")),
    };
  };
  return { command: { argv: ["/bin/sh", "-c", sliceScript, "sh", path, ...numbers, "", word] }, isRoot: false, read };
}

function createJournalParser(lineCount: number): LogQuery["read"] {
  return (stdout) => {
    const entries = parseJournalEntries(stdout);
    return {
      text: entries.map(({ text }) => text).join(""),
      position: entries.at(-1)?.cursor ?? null,
      isFull: entries.length >= lineCount,
    };
  };
}

/**
 * Creates the parser for the tail script's output. An unfinished last line is left for the next read, and a truncated
 * first line is dropped.
 */
function createTailParser(source: FileLogSource, offset: number, lineCount: number): LogQuery["read"] {
  return (stdout) => {
    const [, inode, size, from, word = ""] = /^(\d+):(\d+):(\d+)(?: (\w+))?\n/.exec(stdout) ?? [];
    if (inode === undefined) return { text: stdout, position: null, isFull: false };
    const body = stdout.slice(stdout.indexOf("\n") + 1);
    const completeLines = body.slice(0, body.lastIndexOf("\n") + 1);
    const position = `${inode}:${Number(size) - Buffer.byteLength(body.slice(completeLines.length))}`;
    const isCut = Number(from) !== 0 && Number(from) !== offset;
    // Count the lines received, including a last line that has no newline yet.
    const receivedLineCount = body.match(/\n|[^\n]$/g)?.length ?? 0;
    const isFull = isCut || receivedLineCount >= lineCount;
    const records = isCut ? completeLines.slice(completeLines.indexOf("\n") + 1) : completeLines;
    return { text: convertRecords(source, word, records), position, isFull };
  };
}
