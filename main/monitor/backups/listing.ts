// What the readers of all tools share. A reader's script prints one tab-separated record per line.
import { createMessage } from "../../../contract/i18n/message";
import { redact } from "../../../contract/logic/redact";
import type { Backup, BackupSourceSettings } from "../../../contract/model/backups";
import { ParseError, ValueUnavailableError } from "../../remote/probe/probe";
import type { Command } from "../../remote/ssh/access";
import { loadScript } from "../../remote/ssh/script";

/** A backup as its tool lists it, before it is compared with the cluster and the log. */
export interface ListedBackup extends Omit<Backup, "wal"> {
  /** The labels of the backups that a restore also reads. */
  readonly needs?: readonly string[];
  /** The names of the parts that it holds, or `one` for a single part without a name. Absent if it holds everything. */
  readonly holds?: readonly string[] | "one" | "unknown" | undefined;
  readonly systemId?: string | undefined;
  readonly position?: string | undefined;
  /** The WAL that makes the backup consistent. `isIncluded` is set if the backup has its own copy. */
  readonly wal?:
    | {
        readonly timeline: number;
        readonly startBytes: number;
        readonly endBytes: number;
        readonly isIncluded?: boolean;
      }
    | undefined;
}

export interface Listing {
  /** Returns the fields of every record of one kind. */
  all(kind: string): readonly (readonly string[])[];
  /** Joins the records of one kind into the text that a program printed. */
  text(kind: string): string;
  /** The host's clock when the script began. */
  readonly nowMs: number;
}

export interface BackupReader {
  readonly locationPattern: RegExp;
  /** Has the variables and functions of `prologue`. It must not write anything, or print a secret. */
  readonly script: string;
  readonly hasWalArchive?: true;
  parse(listing: Listing, source: BackupSourceSettings): readonly ListedBackup[];
}

export interface ListingOptions {
  readonly dataDirectory: string;
  /** The size of a WAL segment; 0 if unknown. */
  readonly segmentBytes: number;
  /** How long the script may spend on reading whole files. */
  readonly inspectionSeconds: number;
  readonly deadlineSeconds: number;
  /** The `inspected` records of the last reading. An unchanged file is not read again. */
  readonly inspected: readonly string[];
}

export const maxListedBackups = 40;

const prologue = `max_listed=${maxListedBackups}\n${loadScript(new URL("./prologue.sh", import.meta.url))}`;

export function buildListingCommand(
  reader: BackupReader,
  source: BackupSourceSettings,
  options: ListingOptions,
): Command {
  const { location, configFile = "", baseBackups = "", account } = source;
  const { dataDirectory, segmentBytes, inspectionSeconds, deadlineSeconds, inspected } = options;
  return {
    argv: [
      "/bin/sh",
      "-c",
      `exec timeout ${deadlineSeconds} nice -n 19 /bin/sh -c "$@"`,
      "sh",
      `${prologue}\n${reader.script}\nput end`,
      "sh",
      ...[location, configFile, baseBackups, dataDirectory, `${segmentBytes}`, `${inspectionSeconds}`],
    ],
    stdin: `${inspected.join("\n")}\n`,
    ...(account !== "" && { runAs: account }),
  };
}

export function parseListing(text: string): Listing {
  const records = text.split("\n").map((line) => line.split("\t"));
  const all: Listing["all"] = (kind) => records.filter(([own]) => own === kind).map((fields) => fields.slice(1));
  const join: Listing["text"] = (kind) =>
    all(kind)
      .map((fields) => fields.join("\t"))
      .join("\n");
  if (all("error").length > 0) rejectListing(join("error"));
  if (all("end").length === 0) throw new ValueUnavailableError(createMessage("backup/unfinished"));
  return { all, text: join, nowMs: parseTimeMs(join("now")) };
}

export function rejectListing(said: string): never {
  throw new ValueUnavailableError(createMessage("backup/host-said", { said: redact(said) }));
}

/** Parses seconds since the epoch, or a time with its offset, such as `2025-03-01 02:00:07.51 +0100`. */
export function parseTimeMs(text: string | undefined = ""): number {
  const timeMs = /^[\d.]+$/.test(text) ? Number(text) * 1_000 : Date.parse(text);
  if (Number.isNaN(timeMs)) throw new ParseError("the time of a backup", text);
  return Math.floor(timeMs);
}

/** Parses JSON whose system identifiers have 64 bits, which a number would round. They become strings. */
export function parseJsonWithIds(text: string): unknown {
  return JSON.parse(text.replace(/("system[-_]id(?:entifier)?":\s*)(\d+)/g, '$1"$2"'));
}

/** Parses fields such as `to_lsn = 47150`. */
export function parseAssignments(fields: readonly string[]): Readonly<Record<string, string | undefined>> {
  return Object.fromEntries(
    fields.flatMap((field) => {
      const [, name, value = ""] = /^(\w+) ?= ?(.*)$/.exec(field) ?? [];
      return name === undefined || value === "None" || value === "" ? [] : [[name, value]];
    }),
  );
}

export function createBackup(label: string, at: number, state: Backup["state"], detail = ""): ListedBackup {
  return { label, at, state, sizeBytes: null, isIncremental: false, detail: redact(detail).slice(0, 300) };
}

/** A backup can wait this long for a checkpoint or a lock without writing anything. */
const maxQuietMs = 10 * 60_000;

/** An unfinished backup counts as running for as long as it is being written to. */
export function classifyUnfinished({ nowMs }: Listing, touchedAt: number): "running" | "truncated" {
  return nowMs - touchedAt < maxQuietMs ? "running" : "truncated";
}
