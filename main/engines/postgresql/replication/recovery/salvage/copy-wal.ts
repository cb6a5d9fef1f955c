import { createMessage } from "../../../../../../contract/i18n/message";
import type { Command } from "../../../../../remote/ssh/access";
import { maxRelayedBytes, type Condition, type Step } from "../../../../api/recovery";
import { findTimeline } from "../../model/history/timelines";
import { walRangeFunctions } from "../../../server/model/wal/wal-files";
import type { WalTail } from "../../../server/model/wal/wal-tail";
import type { PostgresServerSnapshot } from "../../snapshot";
import { buildCommandAsPostgresUser, findServerProcessesFunction } from "../../reading/tools";
import { conditions } from "../conditions";
import { buildFlushCommand } from "../../../../shared/control/portable-shell";

/** Leaves room for base64, even if the WAL does not compress. */
export const walChunkBytes = maxRelayedBytes / 2;
const copyTimeoutMs = 90_000;

const preamble = `data=$1 wal=$1/pg_wal; read -r timeline size from to archived; cd / || exit
${walRangeFunctions}`;

const readScript = `${preamble}
each_piece "$from" print_piece | gzip -1 | base64`;

/**
 * Appends to a standby's WAL, as its WAL receiver would. The standby reads pg_wal only while it has no receiver, and SIGHUP
 * ends its pause between attempts. A reload is avoided, since it would apply configuration edits to the whole server.
 * A segment that the old primary archived is marked, because most archive commands refuse to overwrite.
 */
const writeScript = `${preamble}
${findServerProcessesFunction}
copy=$wal/xlogtemp.evenkeel; umask 027; trap 'rm -f "$copy" "$copy.new"' EXIT
base64 -d | gzip -d >"$copy" || exit
[ "$(wc -c <"$copy")" -eq $((to - from)) ] || { echo "The WAL could not be read in full." >&2; exit 1; }
write_piece() { [ -e "$data/standby.signal" ] || return
 [ -e "$wal/$name" ] || { [ "$offset" = 0 ] && head -c "$size" /dev/zero >"$copy.new" && mv "$copy.new" "$wal/$name"; } || return
 { dd bs=1 seek="$offset" count=0 conv=notrunc 2>/dev/null && tail -c +$((at - from + 1)) "$copy" | head -c "$length"; } 1<>"$wal/$name" || return
 [ "$at" -ge "$archived" ] || : >"$wal/archive_status/$name.done"; ${buildFlushCommand('"$wal/$name"')} && ${buildFlushCommand('"$wal/"')}; }
each_piece "$from" write_piece || { echo "Could not write $wal/$name." >&2; exit 1; }
for pause in 0.1 0; do kill $(processes walreceiver); kill -HUP $(processes startup); sleep $pause; done 2>/dev/null; exit 0`;

export interface WalCopy {
  readonly source: PostgresServerSnapshot;
  readonly standby: PostgresServerSnapshot;
  readonly wal: WalTail;
  readonly fromBytes: number;
  readonly toBytes: number;
  readonly preconditions: readonly Condition[];
  /** What holds after the last step. */
  readonly postconditions: readonly Condition[];
}

/** Builds the steps that copy a range of WAL from a stopped server to a running standby. */
export function buildWalCopySteps(copy: WalCopy): readonly Step[] {
  const { source, standby, wal, fromBytes, toBytes } = copy;
  const { member, node } = standby;
  return Array.from({ length: Math.ceil((toBytes - fromBytes) / walChunkBytes) }, (_, index): Step => {
    const start = fromBytes + index * walChunkBytes;
    const end = Math.min(toBytes, start + walChunkBytes);
    const stdin = `${[findTimeline(source), wal.segmentBytes, start, end, wal.archivedBytes].join(" ")}\n`;
    const postconditions = end === toBytes ? copy.postconditions : [];
    return {
      title: createMessage("postgresql/step.copyWal", { member, primary: source.member, bytes: end - start }),
      node,
      effect: {
        kind: "run",
        essence: `<${end - start} bytes of WAL from ${source.member}> > ${standby.memberConfig.settings.dataDirectory}/pg_wal`,
        command: { ...buildScriptCommand(standby, writeScript, "running"), stdin },
        relayedInput: { node: source.node, command: { ...buildScriptCommand(source, readScript, "stopped"), stdin } },
      },
      changes: true,
      deadlineMs: copyTimeoutMs,
      preconditions: [conditions.stopped(source.member), conditions.standby(member), ...copy.preconditions],
      postconditions,
      undo: { kind: "needless", reason: createMessage("postgresql/no-undo.wal-copied") },
    };
  });
}

function buildScriptCommand(
  { memberConfig }: PostgresServerSnapshot,
  script: string,
  state: "running" | "stopped",
): Command {
  const argv = ["/bin/sh", "-c", script, "sh", memberConfig.settings.dataDirectory] as const;
  return buildCommandAsPostgresUser(memberConfig, argv, state);
}
