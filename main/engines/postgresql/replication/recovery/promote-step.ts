import { createMessage } from "../../../../../contract/i18n/message";
import type { Command } from "../../../../remote/ssh/access";
import type { Condition, Step } from "../../../api/recovery";
import { createRoleCheck } from "../../../shared/start/next-start/checks";
import { findTimeline } from "../model/history/timelines";
import type { PostgresServerSnapshot } from "../snapshot";
import { buildCommandAsPostgresUser } from "../reading/tools";
import { conditions } from "./conditions";
import { buildPgCtlCommand } from "./pg-ctl";
import { buildWithdrawPromotionCommand } from "./fencing/withdraw-promotion";

const promoteTimeoutMs = 60_000;
/**
 * After this complaint the old primary may be started again. Any other failure needs a withdrawal: once the file has existed, the
 * server may have begun its promotion even without pg_ctl's signal.
 */
const notSignalledText = "could not create promote signal file";

/**
 * For a standby that missed earlier promotions, creates placeholder history files for the timeline numbers that are in use, so
 * that PostgreSQL picks a new one. If a number were reused, pg_rewind could not tell the two histories apart.
 */
const reserveAndPromoteScript = String.raw`pg_ctl=$1 data=$2 own=$3; shift 3
for name; do [ -e "$data/pg_wal/$name" ] || printf '%s\tFFFFFFFF/0\treserved by Evenkeel\n' "$own" >"$data/pg_wal/$name" || exit 1; done
"$pg_ctl" promote -w -t 50 -D "$data"`;

function buildPromoteCommand(server: PostgresServerSnapshot, newestTimeline: number): Command {
  const { binDirectory, dataDirectory } = server.memberConfig.settings;
  const own = findTimeline(server) ?? newestTimeline;
  // Sudoers files name this exact command.
  if (own >= newestTimeline) return buildPgCtlCommand(server.memberConfig, "promote", "-w", "-t", "50");
  const files = Array.from(
    { length: newestTimeline - own },
    (_, at) => `${(own + at + 1).toString(16).toUpperCase().padStart(8, "0")}.history`,
  );
  const args = [`${binDirectory}/pg_ctl`, dataDirectory, String(own), ...files];
  return buildCommandAsPostgresUser(
    server.memberConfig,
    ["/bin/sh", "-c", reserveAndPromoteScript, "sh", ...args],
    "running",
  );
}

/** Builds the promotion step. `newestTimeline` is the latest timeline that any member has used. */
export function buildPromoteStep(
  server: PostgresServerSnapshot,
  occasion: { readonly switchoverFrom: PostgresServerSnapshot } | "failover",
  preconditions: readonly Condition[],
  newestTimeline = 0,
): Step {
  const { member, node, memberConfig } = server;
  const roleCheck = createRoleCheck(server, {
    role: "leader",
    occasion: occasion === "failover" ? occasion : "switchover",
    dataDirectory: memberConfig.settings.dataDirectory,
  });
  return {
    title: createMessage("postgresql/step.promote", { member }),
    node,
    effect: {
      kind: "run",
      command: buildPromoteCommand(server, newestTimeline),
      prerequisites: [roleCheck],
      ...(occasion !== "failover" && { withdrawal: buildWithdrawPromotionCommand(server, occasion.switchoverFrom) }),
    },
    promotes: member,
    undo: {
      kind: "none",
      reason: createMessage("postgresql/no-undo.promoted", { member }),
      unlessSaid: notSignalledText,
    },
    changes: true,
    deadlineMs: promoteTimeoutMs,
    preconditions: [conditions.standby(member), conditions.noPrimary(), ...preconditions],
    postconditions: [conditions.primary(member)],
  };
}
