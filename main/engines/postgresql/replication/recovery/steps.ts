import { createMessage, type MessageCode } from "../../../../../contract/i18n/message";
import type {
  Condition,
  CommandWithConditions,
  RecoveryStepServiceRequest,
  Step,
  RollbackConditions,
} from "../../../api/recovery";
import { buildRolesUnchangedConditions } from "../../../shared/process/member-process";
import { createServiceControlStepCommand } from "../../../shared/control/service";
import { parseServiceControl } from "../../../shared/control/service-control";
import { buildPostgresLogin } from "../settings";
import { findUpstreamServer, type PostgresServerSnapshot, type PostgresClusterSnapshot } from "../snapshot";
import { buildCommandAsPostgresUser } from "../reading/tools";
import { conditions } from "./conditions";
import { findSlot, getConfiguredSlot } from "../model/server-lookup";
import type { SlotStepFacts } from "./facts";
import { buildPgCtlCommand, buildPostgresStartCommand, buildPostgresStopCommand } from "./pg-ctl";
import { addPrerequisites } from "../../../shared/control/prerequisites";
import { buildWrongRoleStop } from "../../../shared/start/next-start/wrong-role";
import { createRoleCheck } from "../../../shared/start/next-start/checks";

const stopTimeoutMs = 90_000;
const startTimeoutMs = 90_000;
const statementTimeoutMs = 30_000;
const longCheckpointTimeoutMs = 10 * 60_000;

/**
 * Builds a step that stops an unresponsive server. It tries a fast shutdown, so that the standbys receive all WAL, and
 * falls back to an immediate shutdown after a timeout.
 */
export function buildStopHungServerStep(server: PostgresServerSnapshot, pid: number): Step {
  const { member, node, memberConfig } = server;
  const { binDirectory, dataDirectory } = memberConfig.settings;
  const script = `"$1" stop -D "$2" -m fast -w -t 30 || "$1" stop -D "$2" -m immediate -w -t 20`;
  const argv = ["/bin/sh", "-c", script, "sh", `${binDirectory}/pg_ctl`, dataDirectory] as const;
  const command = buildCommandAsPostgresUser(memberConfig, argv, "running");
  const control = parseServiceControl(memberConfig.settings.control);
  return {
    title: createMessage("postgresql/step.endSilent", { member, pid }),
    node,
    effect: {
      ...(control === null
        ? { kind: "run", command }
        : createServiceControlStepCommand(command, "fence", control, memberConfig.settings.account, pid)),
      essence: `pg_ctl stop -D ${dataDirectory} -m fast || pg_ctl stop -D ${dataDirectory} -m immediate`,
    },
    changes: true,
    deadlineMs: stopTimeoutMs,
    preconditions: [conditions.silentAs({ member, pid })],
    postconditions: [conditions.stopped(member)],
    undo: buildIrreversibleStepNotice("postgresql/no-undo.killed", member),
  };
}

export function buildSqlCall(server: PostgresServerSnapshot, text: string): RecoveryStepServiceRequest {
  return { kind: "postgres", login: buildPostgresLogin(server.memberConfig), statement: text };
}

export function buildIrreversibleStepNotice(code: MessageCode, member: string): Step["undo"] {
  return { kind: "none", reason: createMessage(code, { member }) };
}

/**
 * Returns the conditions for starting a stopped primary again: its shutdown has finished and no other server has been
 * promoted. The shutdown condition is polled until it holds, because a shutdown can take a long time.
 */
export function getPrimaryRestartConditions({
  member,
  memberState,
}: PostgresServerSnapshot): Pick<CommandWithConditions, "preconditions" | "awaited"> & Required<RollbackConditions> {
  const timeline = memberState.kind === "primary" ? memberState.state.timeline : null;
  const timelineConditions = timeline === null ? [] : [conditions.noLaterTimeline({ timeline })];
  return {
    preconditions: [conditions.noOtherPrimary(member), ...timelineConditions],
    atOnce: [conditions.noOtherPrimaryInReach(member), ...timelineConditions],
    awaited: [conditions.stopped(member)],
    endedBy: [
      conditions.anotherPrimary(member),
      ...(timeline === null ? [] : [conditions.laterTimeline({ timeline })]),
    ],
  };
}

/**
 * Builds the step that stops a server. Its rollback starts the server again in the same role. A primary is restarted
 * only if it has not been replaced, and a standby only if the `standbySafe` conditions are met.
 */
export function buildStopStep(
  server: PostgresServerSnapshot,
  preconditions: readonly Condition[],
  standbySafe: readonly Condition[] = [],
): Step {
  const { member, node, memberState } = server;
  const isPrimary = memberState.kind === "primary";
  return {
    title: createMessage("postgresql/step.stop", { member }),
    node,
    effect: buildPostgresStopCommand(server),
    stops: member,
    changes: true,
    deadlineMs: stopTimeoutMs,
    // Do not stop a primary unless it could be started as a primary again.
    preconditions: [...preconditions, ...(isPrimary ? getPrimaryRestartConditions(server).atOnce : [])],
    postconditions: [conditions.stopped(member)],
    rollsBackOnFailure: true,
    undo: {
      kind: "by",
      title: createMessage("postgresql/step.start", { member }),
      node,
      effect: buildPostgresStartCommand(server.memberConfig, startTimeoutMs),
      deadlineMs: startTimeoutMs,
      ...(isPrimary
        ? getPrimaryRestartConditions(server)
        : { preconditions: standbySafe, awaited: [conditions.stopped(member)] }),
      postconditions: isPrimary
        ? [conditions.solePrimary(member)]
        : buildRolesUnchangedConditions("postgresql", [server]),
    },
  };
}

/** The role in which a server is started. `upstream` is the running server that a standby will follow, if there is one. */
type StartRole = "primary" | { readonly upstream: PostgresServerSnapshot | null; readonly isFailover?: boolean };

export function buildStartStep(
  server: PostgresServerSnapshot,
  role: StartRole,
  preconditions: readonly Condition[],
  postconditions: readonly Condition[],
  withinMs = startTimeoutMs,
): Step {
  const { member, memberConfig } = server;
  const command = buildPgCtlCommand(memberConfig, "stop", "-m", "fast", "-w", "-t", "60");
  const stop = buildWrongRoleStop(server, conditions.stopped(member), { kind: "run", command });
  const step: Step = {
    title: createMessage("postgresql/step.start", { member }),
    node: server.node,
    effect: buildPostgresStartCommand(memberConfig, withinMs),
    starts: member,
    ...(role !== "primary" && { wrongRole: { when: [conditions.primary(member)], stop } }),
    undo: { kind: "none", reason: createMessage("postgresql/no-undo.started", { member }), isReversible: true },
    changes: true,
    deadlineMs: withinMs,
    preconditions: [conditions.stopped(member), ...preconditions],
    postconditions,
  };
  return addPrerequisites(step, [
    createRoleCheck(server, {
      occasion: role !== "primary" && role.isFailover === true ? "failover" : "start",
      dataDirectory: memberConfig.settings.dataDirectory,
      ...(role === "primary" ? { role: "leader" } : { role: "follower", leaderHosts: role.upstream?.setup.addresses }),
    }),
  ]);
}

/**
 * Builds a step that runs CHECKPOINT on the primary. This is needed after a promotion: until the first checkpoint,
 * pg_control has the old timeline, and a joining standby would use it (seen on 15 and 18).
 */
export function buildCheckpointStep(server: PostgresServerSnapshot): Step {
  const { member } = server;
  return {
    title: createMessage("postgresql/step.checkpoint", { member }),
    node: server.node,
    effect: buildSqlCall(server, "CHECKPOINT"),
    undo: { kind: "needless", reason: createMessage("postgresql/no-undo.checkpoint", { member }) },
    changes: true,
    deadlineMs: statementTimeoutMs,
    preconditions: [conditions.solePrimary(member)],
    // Afterwards, check only that the server is still the primary, because there is no way to verify that this
    // particular checkpoint ran. If it did not run, the later step that attaches a standby may need a second attempt.
    postconditions: [conditions.primary(member)],
  };
}

/**
 * Builds a step that runs CHECKPOINT before the primary is stopped. Flushing dirty buffers in advance shortens the
 * shutdown and therefore the outage.
 */
export function buildPreStopCheckpointStep(primary: PostgresServerSnapshot): Step {
  return { ...buildCheckpointStep(primary), deadlineMs: longCheckpointTimeoutMs };
}

/** The name of the slot a server uses, or will use, on its primary. */
export function getSlotName(server: PostgresServerSnapshot): string {
  const configured =
    server.state.kind === "value" ? server.state.value.primarySlotName : (getConfiguredSlot(server) ?? "");
  return configured !== "" ? configured : `slot_${server.member.toLowerCase().replace(/[^a-z0-9_]/g, "_")}`;
}

/**
 * Builds the steps that ensure the primary has a usable slot with this name. An invalidated slot is dropped and
 * recreated.
 */
export function planCreateSlotIfNeeded(primary: PostgresServerSnapshot, slot: string): readonly Step[] {
  if (slot === "") return [];
  const existingSlot = findSlot(primary, slot);
  if (existingSlot === null) return [buildCreateSlotStep(primary, slot)];
  return existingSlot.walStatus === "lost" ? [dropLostSlot(primary, slot), buildCreateSlotStep(primary, slot)] : [];
}

/**
 * Builds the steps that create the standby's configured slot on the primary if it is missing or invalidated. Returns no
 * steps if the standby uses no slot, because an unused slot would retain WAL indefinitely.
 */
export function planStandbySlotCreation(
  primary: PostgresServerSnapshot,
  standby: PostgresServerSnapshot,
): readonly Step[] {
  return planCreateSlotIfNeeded(primary, getConfiguredSlot(standby) ?? "");
}

function buildCreateSlotStep(primary: PostgresServerSnapshot, slot: string): Step {
  const { member, node } = primary;
  return {
    title: createMessage("postgresql/step.createSlot", { member, slot } satisfies SlotStepFacts),
    node,
    effect: buildSqlCall(primary, `SELECT pg_create_physical_replication_slot(${quoteSqlLiteral(slot)}, true)`),
    changes: true,
    deadlineMs: statementTimeoutMs,
    preconditions: [conditions.solePrimary(member), conditions.noSlot({ member, slot })],
    postconditions: [conditions.slot({ member, slot })],
    undo: {
      kind: "by",
      title: createMessage("postgresql/step.dropSlot", { member, slot }),
      node,
      effect: buildSqlCall(primary, `SELECT pg_drop_replication_slot(${quoteSqlLiteral(slot)})`),
      deadlineMs: statementTimeoutMs,
      preconditions: [conditions.primary(member), conditions.slotIdle({ member, slot })],
      postconditions: [conditions.noSlot({ member, slot })],
    },
  };
}

export function buildDropSlotStep(primary: PostgresServerSnapshot, slot: string): Step {
  const { member, node } = primary;
  return {
    title: createMessage("postgresql/step.dropSlot", { member, slot }),
    node,
    effect: buildSqlCall(primary, `SELECT pg_drop_replication_slot(${quoteSqlLiteral(slot)})`),
    changes: true,
    deadlineMs: statementTimeoutMs,
    preconditions: [
      conditions.solePrimary(member),
      conditions.slot({ member, slot }),
      conditions.slotIdle({ member, slot }),
    ],
    postconditions: [conditions.noSlot({ member, slot })],
    // Dropping a slot cannot be undone, because recreating it would not restore the WAL that it retained.
    undo: { kind: "none", reason: createMessage("postgresql/no-undo.slot-dropped", { slot }) },
  };
}

function dropLostSlot(primary: PostgresServerSnapshot, slot: string): Step {
  const reason = createMessage("postgresql/no-undo.lost-slot-dropped", { slot });
  return { ...buildDropSlotStep(primary, slot), undo: { kind: "needless", reason } };
}

/**
 * Builds the steps that drop the standbys' slots on the old primary. After that server becomes a standby, nothing uses
 * those slots and they would retain WAL indefinitely.
 */
export function planDropLeftoverSlots(snapshot: PostgresClusterSnapshot, old: PostgresServerSnapshot): readonly Step[] {
  // A standby that missed the failover still points at the stopped server, and uses its slot again once that server runs.
  const willReconnect = ({ memberState }: PostgresServerSnapshot): boolean =>
    old.memberState.kind === "stopped" &&
    memberState.kind === "standby" &&
    findUpstreamServer(memberState.state, snapshot.servers) === old;
  // Collect the slot names of all other servers. Include the new primary's, because it used a slot on the old primary
  // while it was a standby.
  const used = new Set(
    snapshot.servers
      .filter((server) => server !== old && !willReconnect(server))
      .flatMap((server) => [getConfiguredSlot(server), getSlotName(server)]),
  );
  return listPhysicalSlots(old)
    .filter((name) => used.has(name))
    .map((name) => buildDropInactiveSlotStep(old, name));
}

function listPhysicalSlots({ slots, liveness }: PostgresServerSnapshot): readonly string[] {
  if (slots.kind === "value") return slots.value.filter(({ kind }) => kind === "physical").map(({ name }) => name);
  return liveness.kind === "value" && liveness.value.kind === "not-running" ? liveness.value.storedSlots : [];
}

export function buildDropInactiveSlotStep(server: PostgresServerSnapshot, slot: string): Step {
  const { member, node } = server;
  return {
    title: createMessage("postgresql/step.dropSlot", { member, slot }),
    node,
    // Drop the slot only if it still exists, because pg_rewind removes slots.
    effect: buildSqlCall(
      server,
      `SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = ${quoteSqlLiteral(slot)}`,
    ),
    changes: true,
    deadlineMs: statementTimeoutMs,
    preconditions: [conditions.standby(member), conditions.slotIdle({ member, slot })],
    postconditions: [conditions.noSlot({ member, slot })],
    undo: { kind: "needless", reason: createMessage("postgresql/no-undo.left-slot-dropped", { slot }) },
  };
}

export function quoteSqlLiteral(text: string): string {
  const quoted = text.replaceAll("'", "''");
  // Use PostgreSQL's E'…' syntax for text with backslashes, because its meaning does not depend on
  // standard_conforming_strings.
  return text.includes("\\") ? `E'${quoted.replaceAll("\\", "\\\\")}'` : `'${quoted}'`;
}
