import { createMessage } from "../../../../contract/i18n/message";
import { ParseError, ValueUnavailableError } from "../../../remote/probe/probe";
import { uniteGtids, type Gtids } from "../model/gtid";
import { loadScript } from "../../../remote/ssh/script";

/** What the logs of a server that does not run say about it. */
export interface StoredLogs {
  /**
   * Transactions that are in the binary log, or null if there is no readable one. Only the start and the end of the
   * last file are read, so the server may have more.
   */
  readonly gtids: Gtids | null;
  /** The last transaction of the binary log; null if it is not near the end of the file. */
  readonly newest: Gtids | null;
  /** The last files of the binary log, oldest first. */
  readonly files: readonly { readonly file: string; readonly sizeBytes: number }[];
  /** True if a relay log has events from a source. */
  readonly hasRelayedEvents: boolean;
  /** True if the binary log was last written after the host booted, so that no crash of the host has cut it short. */
  readonly isWrittenSinceBoot: boolean;
}

const eventTypes = { gtid: 33, previousGtids: 35, mariadbGtid: 162, mariadbGtidList: 163 } as const;
const headerBytes = 19;
/** How much of each end of the last file the script reads. */
export const scannedLogBytes = 32_768;

/**
 * Prints the GTID events among some bytes of a log, so that no row data leaves the host. An event is recognised by its
 * header: the type at offset 4, the length at 9, and at 13 the position at which the event ends.
 */
const findEventsProgram = `function word(at) { return b[at] + 256 * (b[at + 1] + 256 * (b[at + 2] + 256 * b[at + 3])) }
{ for (i = 1; i <= NF; i++) b[n++] = $i }
END { for (at = 0; at + 19 < n; at++) if ((b[at + 4] == one || b[at + 4] == other) && (size = word(at + 9)) > 19 && at + size <= n && word(at + 13) == (from + at + size) % 4294967296) {
 printf "event "; for (i = 0; i < size; i++) printf "%02x", b[at + i]; print "" } }`;

export const storedLogsScript = loadScript(new URL("./stored-logs.sh", import.meta.url));

export function listStoredLogsArguments(binaryLog: string, relayLog: string): readonly string[] {
  return [binaryLog, relayLog, findEventsProgram];
}

/**
 * Parses lines such as `relayed`, `event 7c1b306ba2010000002a0000…` and `age 12 uptime 8012.55`, followed by `end`.
 */
export function parseStoredLogs(text: string): StoredLogs {
  const lines = text.trim().split("\n");
  if (lines.at(-1) !== "end") throw new ValueUnavailableError(createMessage("mysql/data-directory-closed"));
  const events = lines
    .flatMap((line) => /^event ([0-9a-f]+)$/.exec(line)?.[1] ?? [])
    .map((hex) => Buffer.from(hex, "hex"));
  const decoded = events.map(decodeEvent);
  const isTransaction = (event: Buffer): boolean => event[4] === eventTypes.gtid || event[4] === eventTypes.mariadbGtid;
  const [, ageSeconds, uptimeSeconds] = /^age (\d+) uptime (\d+)/m.exec(text) ?? [];
  return {
    gtids: events.length === 0 ? null : uniteGtids(...decoded),
    newest: decoded[events.findLastIndex(isTransaction)] ?? null,
    files: [...text.matchAll(/^size (\d+) (.+)$/gm)].map(([, size, file = ""]) => ({ file, sizeBytes: Number(size) })),
    hasRelayedEvents: lines.includes("relayed"),
    isWrittenSinceBoot: ageSeconds !== undefined && Number(ageSeconds) < Number(uptimeSeconds),
  };
}

export function buildHeaderScanArguments(path: string): readonly [string, ...string[]] {
  const types = `-v one=${eventTypes.previousGtids} -v other=${eventTypes.mariadbGtidList}`;
  return [
    "/bin/sh",
    "-c",
    `od -An -v -tu1 -N ${scannedLogBytes} "$1" | awk -v from=0 ${types} "$2"`,
    "sh",
    path,
    findEventsProgram,
  ];
}

/** Parses `event 7c1b306ba3010000002b0000…`. Returns null without that event, or for a set with tags. */
export function parsePrecedingGtids(text: string): Gtids | null {
  const hex = /^event ([0-9a-f]+)$/m.exec(text)?.[1];
  if (hex === undefined) return null;
  const event = Buffer.from(hex, "hex");
  const hasTags = event[4] === eventTypes.previousGtids && event[headerBytes + 7] !== 0;
  return hasTags ? null : decodeEvent(event);
}

function decodeEvent(event: Buffer): Gtids {
  try {
    return decodeEventBody(event[4], event.readUInt32LE(5), event.subarray(headerBytes));
  } catch (error) {
    if (error instanceof RangeError) throw new ParseError("a GTID event of the binary log", event.toString("hex"));
    throw error;
  }
}

function decodeEventBody(type: number | undefined, serverId: number, body: Buffer): Gtids {
  switch (type) {
    case eventTypes.mariadbGtid:
      return `${body.readUInt32LE(8)}-${serverId}-${body.readBigUInt64LE(0)}`;
    case eventTypes.mariadbGtidList: {
      const entries: string[] = [];
      // The top four bits of the count are flags.
      for (let at = 4; entries.length < (body.readUInt32LE(0) & 0x0fffffff); at += 16)
        entries.push(`${body.readUInt32LE(at)}-${body.readUInt32LE(at + 4)}-${body.readBigUInt64LE(at + 8)}`);
      return entries.join(",");
    }
    case eventTypes.gtid:
      // A server numbers its transactions without gaps, so the earlier ones precede this one.
      return `${formatUuid(body, 1)}:1-${body.readBigUInt64LE(17)}`;
    default:
      return decodePreviousGtids(body);
  }
}

function decodePreviousGtids(body: Buffer): Gtids {
  // MySQL 8.3 and later use another layout if a transaction has a tag. The set is then left out.
  if (body.readUInt8(7) !== 0) return "";
  const entries: string[] = [];
  let at = 8;
  while (entries.length < body.readUInt32LE(0)) {
    let entry = formatUuid(body, at);
    const end = at + 24 + 16 * body.readUInt32LE(at + 16);
    for (at += 24; at < end; at += 16) entry += `:${body.readBigUInt64LE(at)}-${body.readBigUInt64LE(at + 8) - 1n}`;
    entries.push(entry);
  }
  return entries.join(",");
}

function formatUuid(body: Buffer, at: number): string {
  return body.toString("hex", at, at + 16).replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}
