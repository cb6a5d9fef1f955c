import { createMessage } from "../../../../../../contract/i18n/message";
import type { Condition, RecoveryStepCommand, Step } from "../../../../api/recovery";
import type { PostgresServerSnapshot } from "../../snapshot";
import { findTimeline } from "../../model/history/timelines";
import { isMajorVersionBelow } from "../../reading/versions";
import { isPausedOrDelayed } from "../candidates";
import { conditions } from "../conditions";
import {
  quoteSqlLiteral,
  buildIrreversibleStepNotice,
  getSlotName,
  buildStartStep,
  buildSqlCall,
  buildStopStep,
} from "../steps";
import {
  buildWriteStandbySettingsCommand,
  buildUpstreamConnection,
  getUpstreamConnection,
  getPrimaryConninfo,
  type UpstreamConnection,
} from "./upstream";
import { getConfiguredSlot } from "../../model/server-lookup";

const joinTimeoutMs = 60_000;

/**
 * Lists the conditions that confirm that a standby replicates from the primary. A delayed or paused standby only has to
 * be running, because streaming starts only after all local WAL has been replayed.
 */
export function listStandbyReplicatingPostconditions(
  standby: PostgresServerSnapshot,
  primary: PostgresServerSnapshot,
): readonly Condition[] {
  const { member } = standby;
  return isPausedOrDelayed(standby)
    ? [conditions.standby(member)]
    : [conditions.streams({ member, primary: primary.member })];
}

/**
 * Builds the steps that point a running standby at a primary without changing its other settings. On PostgreSQL 12 the
 * standby is restarted, because `primary_conninfo` is read only at startup.
 */
export function buildRepointSteps(
  standby: PostgresServerSnapshot,
  primary: PostgresServerSnapshot,
  isFailover = false,
): readonly Step[] {
  const { member, node } = standby;
  const upstream = buildUpstreamConnection(primary, standby);
  const { connection } = upstream;
  const isPrimary = [conditions.solePrimary(primary.member)];
  const joined = [
    conditions.pointsAt({ member, connection }),
    ...listStandbyReplicatingPostconditions(standby, primary),
  ];
  if (isMajorVersionBelow(standby, 13))
    return [
      buildStopStep(standby, [conditions.standby(member), ...isPrimary]),
      buildConfigureStandbyStep(standby, upstream, getConfiguredSlot(standby) ?? ""),
      buildStartStep(standby, { upstream: primary, isFailover }, isPrimary, joined),
    ];
  const before = getUpstreamConnection(standby);
  const step: Step = {
    title: createMessage("postgresql/step.pointAt", { member, primary: primary.member }),
    node,
    effect: buildRepointEffect(standby, upstream),
    changes: true,
    deadlineMs: joinTimeoutMs,
    preconditions: [conditions.standby(member), ...isPrimary],
    postconditions: joined,
    undo:
      getPrimaryConninfo(standby) === null
        ? buildIrreversibleStepNotice("postgresql/no-undo.connection-unread", member)
        : {
            kind: "by",
            title: createMessage("postgresql/step.pointBack", { member }),
            node,
            effect: buildRepointEffect(standby, before),
            deadlineMs: joinTimeoutMs,
            preconditions: [conditions.standby(member), conditions.pointsAt({ member, connection })],
            postconditions: [
              conditions.pointsAt({ member, connection: before.connection }),
              conditions.slotIdle({ member: primary.member, slot: getSlotName(standby) }),
            ],
          },
  };
  return [step];
}

/**
 * A shell snippet that appends settings to postgresql.auto.conf, where later lines override earlier ones. The `echo`
 * terminates a last line that has no newline.
 */
export const appendSettingsScript = '{ echo; settings; } >>"$data/postgresql.auto.conf"';

/**
 * Builds the command that changes a standby's `primary_conninfo`. If the value contains a password,
 * postgresql.auto.conf is written directly, because ALTER SYSTEM could put the password in the server log.
 */
function buildRepointEffect(standby: PostgresServerSnapshot, upstream: UpstreamConnection): RecoveryStepCommand {
  const script = `${appendSettingsScript} && "$bin/pg_ctl" reload -D "$data"`;
  if (upstream.secretsFrom !== null)
    return {
      ...buildWriteStandbySettingsCommand(standby, upstream, { script, state: "running" }),
      essence: `${describeUpstream(upstream)}; pg_ctl reload`,
    };
  // Use two separate calls, because ALTER SYSTEM cannot share a query string with another statement.
  return {
    kind: "calls",
    calls: [
      buildSqlCall(standby, `ALTER SYSTEM SET primary_conninfo = ${quoteSqlLiteral(upstream.connection)}`),
      buildSqlCall(standby, "SELECT pg_reload_conf()"),
    ],
  };
}

function describeUpstream({ connection }: UpstreamConnection): string {
  return `<in postgresql.auto.conf> primary_conninfo = ${quoteSqlLiteral(connection)}`;
}

/** Makes a stopped server start as a standby. */
export function buildConfigureStandbyStep(
  server: PostgresServerSnapshot,
  upstream: UpstreamConnection,
  slot: string,
): Step {
  // Write a marker into standby.signal, so that a later poll can verify that this step completed. PostgreSQL ignores
  // the file's content.
  const mark = buildSettingsSavedMarker(server, upstream.connection, slot);
  return {
    title: createMessage("postgresql/step.makeStandby", { member: server.member }),
    node: server.node,
    effect: {
      essence: `${describeUpstream(upstream)}; touch standby.signal`,
      ...buildWriteStandbySettingsCommand(server, upstream, {
        script: `${appendSettingsScript} && printf '%s\\n' "$1" >"$data/standby.signal"`,
        args: [mark],
        otherSettings: { primary_slot_name: slot },
        state: "stopped",
      }),
    },
    undo: buildIrreversibleStepNotice("postgresql/no-undo.standby", server.member),
    changes: true,
    deadlineMs: 30_000,
    preconditions: [conditions.stopped(server.member)],
    postconditions: [conditions.stopped(server.member), conditions.setAsStandby({ member: server.member, mark })],
  };
}

/**
 * Builds the text that a recovery step writes into standby.signal to prove that it has saved the standby settings. The
 * text always differs from the file's current content, so that a failed step cannot look successful.
 */
export function buildSettingsSavedMarker(
  { liveness }: PostgresServerSnapshot,
  connection: string,
  slot: string,
): string {
  // Replace spaces and special characters, so that the shell's `read` returns the standby.signal marker unchanged.
  const mark = `${connection} ${slot}`.replace(/[^A-Za-z0-9_.:=-]+/g, "/");
  return liveness.kind === "value" && liveness.value.standbyMark === mark ? `${mark}/again` : mark;
}

/** Builds the marker that is written into standby.signal as proof that a rewind or rebuild completed. */
export function buildResyncCompletedMarker(
  how: string,
  server: PostgresServerSnapshot,
  primary: PostgresServerSnapshot,
  connection: string,
  slot: string,
): string {
  return buildSettingsSavedMarker(server, `${how}/${findTimeline(primary) ?? "?"}/${connection}`, slot);
}
