import type { Reading } from "../../../../remote/probe/probe";
import type { PlanLookup } from "../../../api/recovery";
import type { LogPosition, MemberData } from "../../../api/safety";
import { buildHostOrContainerCommand } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import type { MemberWithProcess } from "../../../shared/process/member-process";
import type { DataFiles } from "../reading/data-files";

interface StoredServer extends MemberWithProcess {
  readonly dataFiles: Reading<DataFiles>;
  readonly memberConfig: {
    readonly settings: MemberWithProcess["memberConfig"]["settings"] & {
      readonly dataDirectory: string;
      readonly binDirectory?: string;
    };
  };
}

/**
 * The control file shows only the last checkpoint. The segments after the last one in use are recycled or preallocated,
 * and pg_waldump finds no record in them. A server that is being restored will fetch more WAL.
 */
const script = String.raw`export LC_ALL=C; cd "$1" || exit; bin=$2; [ "$bin" ] || bin=$(sed 's, ".*,,; s,/[^/]*$,,' postmaster.opts)
"$bin/pg_controldata" . | grep 'system identifier'
[ -e backup_label ] || [ -e recovery.signal ] || for segment in $(ls -r pg_wal/ | grep -E '^[0-9A-F]{24}$'); do
 "$bin/pg_waldump" -p pg_wal "$segment" 2>/dev/null | grep '^rmgr' | tail -n 1 | sed "s|, prev .*||; s|.* lsn:|last $segment|" | grep . && break
done; :`;

/**
 * Reads the last WAL record on a server's disk, from output such as:
 * ```
 * Database system identifier:           7583921874211254321
 * last 000000020000000000000004 0/0401BE90
 * ```
 */
export function readStoredData(
  { node, dataFiles, memberState, memberConfig: { settings } }: StoredServer,
  lookUp: PlanLookup,
): MemberData {
  if (dataFiles.kind !== "value") return { kind: "unread", reason: dataFiles.reason };
  if (dataFiles.value.kind !== "present") return dataFiles.value;
  const argv = ["/bin/sh", "-c", script, "sh", settings.dataDirectory, settings.binDirectory ?? ""] as const;
  const command = buildHostOrContainerCommand(
    parseServiceControl(settings.control),
    settings.account,
    argv,
    memberState.kind === "stopped" ? "stopped" : "running",
  );
  const reading = lookUp(node, { ask: { kind: "run", command }, parse: (text) => text, deadlineMs: 60_000 });
  const text = reading?.kind === "value" ? reading.value : "";
  const end = /^last (\w{8})\w{16} (\w+)\/(\w+)$/m
    .exec(text)
    ?.slice(1)
    .map((digits) => Number.parseInt(digits, 16));
  // A standby receives only what the primary has flushed.
  return { kind: "present", clusterId: /identifier: *(\d+)/.exec(text)?.[1], end, committed: end };
}

export function formatWalPosition([timeline, ...lsn]: LogPosition): string {
  return `LSN ${lsn.map((half) => half.toString(16).toUpperCase()).join("/")} (TLI ${timeline})`;
}
