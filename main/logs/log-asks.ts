import type { LogSource } from "../engine/engine";
import type { Command } from "../ssh/access";

/** What a source answers: lines, and from where to go on. */
export interface LogAnswer {
  readonly text: string;
  /** Null where the answer does not tell. */
  readonly position: string | null;
  /** As much as is read at once: there may be more between the position asked from and these. */
  readonly isFull: boolean;
}

export interface LogAsk<T = LogAnswer> {
  readonly command: Command;
  readonly isRoot: boolean;
  /** Pure. */
  readonly read: (stdout: string, stderr?: string) => T;
}

/** Bytes looked at, from the end, where more was written than this. */
const mostBytes = 1 << 20;

/** Makes `file` of a path, or of what a list names after the word `$6`. */
const naming = `file=$1
if [ -n "$6" ]; then
  name=$(sed -n "s/^$6 //p" "$1" | head -n 1) && [ -n "$name" ] || exit
  case $name in /*) file=$name ;; *) file=\${1%/*}/$name ;; esac
fi`;

/** What a list names must be of the list's owner: root reads it, and would read anything for whoever writes the list. */
const opening = `[ -f "$file" ] || { echo "$file: no such file" >&2; exit 1; }
exec 3<"$file" || exit
[ -z "$6" ] || [ "$(stat -L -c %u /proc/self/fd/3)" = "$(stat -c %u -- "$1")" ] || { echo "$file: not its owner's" >&2; exit 1; }`;

/**
 * Gives the file's number and size, where it began to read, and the lines: the last ones, or what came after a place in the file with that
 * number. One that was left for another meanwhile, as logrotate does, is read to its end first. Every process it starts ends by itself.
 */
const script = `${naming}
${opening}
old= at=$(stat -L -c %i:%s /proc/self/fd/3) || exit
size=\${at#*:} from=$3
if [ "$2" != "\${at%:*}" ] || [ "$from" -gt "$size" ]; then
  from=0
  [ -n "$2" ] && old=$(find "\${file%/*}" -maxdepth 1 -type f -inum "$2" ! -name '*.gz' 2>/dev/null | head -n 1)
  [ -z "$old" ] || { exec 4<"$old"; [ "$(stat -L -c %i /proc/self/fd/4)" = "$2" ] || old=; }
fi
[ "$((size - from))" -gt "$4" ] && from=$((size - $4))
echo "$at:$from"
{
  [ -n "$old" ] && tail -c "+$(($3 + 1))" <&4 | head -c "$4"
  tail -c "+$((from + 1))" <&3 | head -c "$((size - from))"
} | tail -n "$5"`;

/**
 * Pure. The ways to ask for the end of a log, or for what came after `position`. As the login first; logs are often for root and the engine's
 * own account alone. Who may run nothing but `tail` as root reads the end, and cannot follow.
 */
export function asksFor(source: LogSource, lineCount: number, position: string | null): readonly LogAsk[] {
  const count = String(lineCount);
  if (source.kind === "container") return [containerAsk(source, lineCount, position)];
  if (source.kind === "journal") {
    const ask = journalAsk(source, lineCount, position === null ? [] : [`--after-cursor=${position}`]);
    return [ask, asRoot(ask)];
  }
  const [, inode = "", offset = "0"] = /^(\d+):(\d+)$/.exec(position ?? "") ?? [];
  const [path, word] = namedBy(source);
  const argv: Command["argv"] = ["/bin/sh", "-c", script, "sh", path, inode, offset, String(mostBytes), count, word];
  const ask = { command: { argv }, isRoot: false, read: readFile(Number(offset), lineCount) };
  if (source.kind === "listed") return [ask, asRoot(ask)];
  const plain: Command = { argv: ["tail", "-n", count, "--", source.path], runAs: "root" };
  const end: LogAsk = { command: plain, isRoot: true, read: (text) => ({ text, position: null, isFull: true }) };
  return position === null ? [ask, asRoot(ask), end] : [ask, asRoot(ask)];
}

export function asRoot<T>({ command, read }: LogAsk<T>): LogAsk<T> {
  return { command: { ...command, runAs: "root" }, isRoot: true, read };
}

type Journal = Extract<LogSource, { kind: "journal" }>;
type ContainerLog = Extract<LogSource, { kind: "container" }>;
type File = Exclude<LogSource, Journal | ContainerLog>;

function namedBy(source: File): readonly [path: string, word: string] {
  return source.kind === "listed" ? [source.list, source.word] : [source.path, ""];
}

function journalAsk({ unit, uid }: Journal, lineCount: number, which: readonly string[]): LogAsk {
  const form = ["--no-pager", "--quiet", "--show-cursor", "-o", "short-unix", "-n", String(lineCount)];
  const system = unit === "" ? ["-k"] : ["-u", unit];
  const filter = uid === undefined ? system : [`_SYSTEMD_USER_UNIT=${unit}`, `_UID=${uid}`];
  const argv: Command["argv"] = ["journalctl", ...form, ...which, ...filter];
  return { command: { argv }, isRoot: false, read: readJournal(lineCount) };
}

/** The position is the time of the last line, as the runtime writes it. */
function containerAsk(
  { command, name }: ContainerLog,
  lineCount: number,
  position: string | null,
  range: readonly string[] = [],
): LogAsk {
  // The position comes back from the window, and must not become an option.
  const after = position !== null && /^\d[\d:.TZ+-]+$/.test(position) ? position : null;
  const which = range.length > 0 ? range : ["--tail", String(lineCount), ...(after === null ? [] : ["--since", after])];
  const read = (stdout: string, stderr = ""): LogAnswer => {
    // The runtime prints the server's stdout and stderr on its own two streams, and repeats the line at `--since`.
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

/** Pure. With both ends, because versions differ in whether they count lines from the first or from the last. */
export function journalAround(source: Journal | ContainerLog, lineCount: number, hostMs: number): LogAsk {
  const at = Math.floor(hostMs / 1_000);
  if (source.kind === "container")
    return containerAsk(source, lineCount, null, [
      "--since",
      String(at - aroundSeconds),
      "--until",
      String(at + aroundSeconds),
    ]);
  return journalAsk(source, lineCount, [`--since=@${at - aroundSeconds}`, `--until=@${at + aroundSeconds}`]);
}

/**
 * Gives the size and a part of the file that was being written at the second `$2`: of those that were rotated to a name that ends in a number
 * or a date, the first that was left after it. What is compressed is not read.
 */
const sliceScript = `${naming}
old=$(find "\${file%/*}" -maxdepth 1 -type f -name "\${file##*/}[.-]*[0-9]" ! -name '*.bz2' ! -name '*.lz4' \\
  -newermt "@$2" -printf '%T@ %p\\n' 2>/dev/null | sort -n | head -n 1)
[ -z "$old" ] || file=\${old#* }
${opening}
[ -z "$old" ] || [ "$(stat -L -c %i /proc/self/fd/3)" = "$(stat -c %i -- "$file")" ] || exit
stat -L -c %s /proc/self/fd/3 || exit
tail -c "+$(($3 + 1))" <&3 | head -c "$4"`;

/** Whole lines of a part of a file. */
export interface Slice {
  readonly sizeBytes: number;
  readonly text: string;
}

/** Pure. */
export function sliceOf(source: File, hostMs: number, from: number, bytes: number): LogAsk<Slice> {
  const [path, word] = namedBy(source);
  const numbers = [Math.floor(hostMs / 1_000), from, bytes].map(String);
  const read = (stdout: string): Slice => {
    const [size = "", ...lines] = stdout.split("\n").slice(0, -1);
    return { sizeBytes: Number(size), text: lines.slice(from === 0 ? 0 : 1).join("\n") };
  };
  return { command: { argv: ["/bin/sh", "-c", sliceScript, "sh", path, ...numbers, "", word] }, isRoot: false, read };
}

// `-- cursor: s=0639…;i=4fc32;b=…;m=…;t=…;x=…` ends what journalctl gives where there was anything to give.
const cursorLine = /(?:^|\n)-- cursor: (\S+)\n?$/;

function readJournal(lineCount: number): LogAsk["read"] {
  return (stdout) => {
    const found = cursorLine.exec(stdout);
    const text = found === null ? stdout : stdout.slice(0, found.index + 1);
    // It counts messages, which may have several lines.
    const isFull = (text.match(/^\d+\.\d+ /gm)?.length ?? 0) >= lineCount;
    return { text, position: found?.[1] ?? null, isFull };
  };
}

/** A line that is still being written is left for the next time, and one whose beginning was not read is left out. */
function readFile(offset: number, lineCount: number): LogAsk["read"] {
  return (stdout) => {
    const [, inode, size, from] = /^(\d+):(\d+):(\d+)\n/.exec(stdout) ?? [];
    if (inode === undefined) return { text: stdout, position: null, isFull: false };
    const body = stdout.slice(stdout.indexOf("\n") + 1);
    const whole = body.slice(0, body.lastIndexOf("\n") + 1);
    const position = `${inode}:${Number(size) - Buffer.byteLength(body.slice(whole.length))}`;
    const isCut = Number(from) !== 0 && Number(from) !== offset;
    // With the one that is still being written.
    const given = body.match(/\n|[^\n]$/g)?.length ?? 0;
    const isFull = isCut || given >= lineCount;
    return { text: isCut ? whole.slice(whole.indexOf("\n") + 1) : whole, position, isFull };
  };
}
