import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { ParseError, ValueUnavailableError, type Reading } from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { MemberData } from "../../../api/safety";
import { buildMountCheckScript, parseUnmountedData } from "../../../shared/start/next-start/mounts";
import type { PostgresqlEngineId } from "../messages";

/** What a server would find in its data directory at a start. */
export type DataFiles =
  | { readonly kind: "empty" }
  | { readonly kind: "unmounted"; readonly path: string }
  | {
      readonly kind: "present";
      readonly isStandby: boolean;
      /** The timeline of the last WAL segment, if there is one. */
      readonly timeline: number | null;
    };

/** Uses only builtins. A directory counts as missing only if its nearest existing ancestor can be searched. */
export function buildDataFilesScript(dataDirectory: string): string {
  if (!dataDirectory.startsWith("/")) return "echo closed";
  return `d=${quoteShellArgs([dataDirectory])}; up=$d; until [ -e "$up/" ] || [ "$up" = "\${up%/*}" ]; do up=\${up%/*}; done
if [ ! -x "$up/" ]; then echo closed
elif [ -e "$d/PG_VERSION" ]; then echo present; last=
 for f in "$d/pg_wal/"${"?".repeat(23)}[0-9A-F]; do last=$f; done; [ ! -e "$last" ] || echo "segment \${last##*/}"
 [ ! -e "$d/standby.signal" ] && [ ! -e "$d/recovery.conf" ] || echo standby
else echo empty; fi
if [ ! -e "$d/pg_wal/archive_status" ]; then ${buildMountCheckScript(dataDirectory, `${dataDirectory}/pg_wal`)}
fi`;
}

/** Parses lines such as `present`, `segment 000000020000000000000004` and `standby`. */
export function parseDataFiles(engine: PostgresqlEngineId, text: string): DataFiles {
  const [kind, ...rest] = text.trim().split("\n");
  if (kind === "closed") throw new ValueUnavailableError(createMessage(`${engine}/data-files-closed`));
  if (kind !== "empty" && kind !== "present") throw new ParseError("the data directory", text);
  const digits = /^segment ([0-9A-F]{8})/m.exec(text)?.[1];
  const timeline = digits === undefined ? null : Number.parseInt(digits, 16);
  return (
    parseUnmountedData(text) ?? (kind === "empty" ? { kind } : { kind, isStandby: rest.includes("standby"), timeline })
  );
}

export function describeDataFiles(dataFiles: Reading<DataFiles>): MemberData {
  if (dataFiles.kind !== "value") return { kind: "unread", reason: dataFiles.reason };
  return dataFiles.value.kind === "present" ? { kind: "present" } : dataFiles.value;
}

export function checkDataFiles(
  member: string,
  dataFiles: Reading<DataFiles> | undefined,
  wanted: "empty" | "present",
): Message | null {
  const isAsWanted = dataFiles?.kind === "value" && dataFiles.value.kind === wanted;
  return isAsWanted ? null : createMessage(`safety/total-loss.not-${wanted}`, { member });
}
