import { sentence } from "../../../../contract/i18n/message";
import type { Condition, Effect, Step } from "../../engine";
import { usedSlot, type Server } from "../snapshot";
import { findTimeline } from "../timelines";
import { isOlderThan } from "../versions";
import { isLastResort } from "./candidates";
import { holds } from "./judges";
import { literal, noUndo, slotNameOf, startServer, statement, stopServer } from "./steps";
import { buildSettingsEffect, buildUpstream, findCurrentUpstream, readConnection, type Upstream } from "./upstream";

const joinMs = 60_000;

/**
 * Lists the conditions that show a standby has rejoined. A delayed or paused standby is not required to stream, because
 * it requests WAL only after replaying what it already has.
 */
export function listJoinedConditions(standby: Server, primary: Server): readonly Condition[] {
  const { member } = standby;
  return isLastResort(standby) ? [holds.standby(member)] : [holds.streams({ member, primary: primary.member })];
}

/** Points a running standby at a primary and keeps its other settings. PostgreSQL 12 reads `primary_conninfo` only at start. */
export function follow(standby: Server, primary: Server): readonly Step[] {
  const { member, node } = standby;
  const upstream = buildUpstream(primary, standby);
  const { connection } = upstream;
  const isPrimary = [holds.solePrimary(primary.member)];
  const joined = [holds.pointsAt({ member, connection }), ...listJoinedConditions(standby, primary)];
  if (isOlderThan(standby, 13))
    return [
      stopServer(standby, [holds.standby(member), ...isPrimary]),
      makeStandby(standby, upstream, usedSlot(standby) ?? ""),
      startServer(standby, isPrimary, joined),
    ];
  const before = findCurrentUpstream(standby);
  const step: Step = {
    title: sentence("postgresql/step.pointAt", { member, primary: primary.member }),
    node,
    effect: pointAt(standby, upstream),
    changes: true,
    deadlineMs: joinMs,
    preconditions: [holds.standby(member), ...isPrimary],
    postconditions: joined,
    undo:
      readConnection(standby) === null
        ? noUndo("postgresql/no-undo.connection-unread", member)
        : {
            kind: "by",
            title: sentence("postgresql/step.pointBack", { member }),
            node,
            effect: pointAt(standby, before),
            deadlineMs: joinMs,
            preconditions: [holds.standby(member), holds.pointsAt({ member, connection })],
            postconditions: [
              holds.pointsAt({ member, connection: before.connection }),
              holds.slotIdle({ member: primary.member, slot: slotNameOf(standby) }),
            ],
          },
  };
  return [step];
}

/**
 * A shell snippet that appends settings to postgresql.auto.conf, where later lines override earlier ones. The `echo`
 * terminates a last line that has no newline.
 */
export const appendSettings = '{ echo; settings; } >>"$data/postgresql.auto.conf"';

/**
 * Builds the effect that changes `primary_conninfo`. If it contains a password, the file is written directly, because
 * the server may log an ALTER SYSTEM statement.
 */
function pointAt(standby: Server, upstream: Upstream): Effect {
  const script = `${appendSettings} && "$bin/pg_ctl" reload -D "$data"`;
  if (upstream.secretsFrom !== null) return buildSettingsEffect(standby, upstream, { script, state: "running" });
  // ALTER SYSTEM cannot be sent in the same query string as another statement.
  return {
    kind: "calls",
    calls: [
      statement(standby, `ALTER SYSTEM SET primary_conninfo = ${literal(upstream.connection)}`),
      statement(standby, "SELECT pg_reload_conf()"),
    ],
  };
}

/** Makes a stopped server start as a standby. */
export function makeStandby(server: Server, upstream: Upstream, slot: string): Step {
  // PostgreSQL ignores the content of standby.signal, so a marker in it can show later polls that the settings were
  // written.
  const mark = markOfStandby(server, upstream.connection, slot);
  return {
    title: sentence("postgresql/step.makeStandby", { member: server.member }),
    node: server.node,
    effect: buildSettingsEffect(server, upstream, {
      script: `${appendSettings} && printf '%s\\n' "$1" >"$data/standby.signal"`,
      args: [mark],
      otherSettings: { primary_slot_name: slot },
      state: "stopped",
    }),
    undo: noUndo("postgresql/no-undo.standby", server.member),
    changes: true,
    deadlineMs: 30_000,
    preconditions: [holds.stopped(server.member)],
    postconditions: [holds.stopped(server.member), holds.setAsStandby({ member: server.member, mark })],
  };
}

/**
 * Builds the marker that `makeStandby` writes. It always differs from the existing marker, so that a failed step cannot
 * look successful.
 */
export function markOfStandby({ liveness }: Server, connection: string, slot: string): string {
  // The marker is a single word, so that the shell's `read` returns it unchanged.
  const mark = `${connection} ${slot}`.replace(/[^A-Za-z0-9_.:=-]+/g, "/");
  return liveness.kind === "value" && liveness.value.standbyMark === mark ? `${mark}/again` : mark;
}

/** Builds the standby.signal marker for a server that was rewound or rebuilt. */
export function standbyMark(how: string, server: Server, primary: Server, connection: string, slot: string): string {
  return markOfStandby(server, `${how}/${findTimeline(primary) ?? "?"}/${connection}`, slot);
}
