import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import { ParseError, type PostgresLogin, type Probe, type Reading } from "../../../../remote/probe/probe";
import type { Condition, RecoveryAction, Step } from "../../../api/recovery";
import { defineMemberAction } from "../../../shared/plans/member-action";
import type { PostgresqlEngineId } from "../messages";
import { type ServerParameters, listWeakerSettings, standbyLimitSettings } from "../reading/parameters";
import { createSqlProbeFactory } from "../reading/probes";

export interface PausedStandby {
  readonly member: string;
  readonly node: string;
  readonly login: PostgresLogin;
  readonly parameters: Reading<ServerParameters>;
  /** Null if there is no single primary. */
  readonly primaryParameters: Reading<ServerParameters> | null;
}

interface PauseState {
  /** The recovery target setting in use. Resuming at that target promotes the standby. */
  readonly target: string | null;
  readonly mayResume: boolean;
}

const targetSql =
  "SELECT min(name) FROM pg_settings WHERE setting <> '' AND name ~ '^recovery_target(_lsn|_name|_time|_xid)?$'";
/** Before version 12, the recovery target is in recovery.conf, which SQL does not show. */
const pauseStateSql = `SELECT (${targetSql}) AS target, has_function_privilege('pg_wal_replay_resume()', 'EXECUTE')
 AND current_setting('server_version_num')::int >= 120000 AS may_resume`;

export function createPauseStateProbe(login: PostgresLogin): Probe<PauseState> {
  return createSqlProbeFactory(login)(pauseStateSql, (text) => {
    const [row] = parseSqlRows("the recovery target", text);
    if (row === undefined) throw new ParseError("the recovery target", text);
    return { target: row.textOrNull("target"), mayResume: row.flag("may_resume") };
  });
}

/**
 * Lists the primary's limits that the standby lacks, as `max_connections = 200`, or returns null if they could not be
 * compared. A standby pauses when it replays such a limit, and shuts down if it is resumed.
 */
export function listMissingLimits({ parameters, primaryParameters }: PausedStandby): readonly string[] | null {
  if (parameters.kind !== "value" || primaryParameters?.kind !== "value") return null;
  return listWeakerSettings(parameters.value, primaryParameters.value)
    .filter((name) => standbyLimitSettings.includes(name))
    .map((name) => `${name} = ${primaryParameters.value[name] ?? ""}`);
}

export function createResumeReplayAction<S>(
  engine: PostgresqlEngineId,
  listPaused: (snapshot: S) => readonly PausedStandby[],
  replays: (member: string) => Condition,
): RecoveryAction<S> {
  return defineMemberAction<S, PausedStandby>({
    action: `${engine}/resume-replay`,
    baseEffect: "change",
    answers: [`${engine}/ReplayPaused`],
    verifyWithinMs: 30_000,
    listMembers: listPaused,
    listMemberBlockers: (_snapshot, standby) => [checkLimits(engine, standby)],
    plan: (_snapshot, { member, node, login }, _options, lookUp) => {
      const state = lookUp?.(node, createPauseStateProbe(login)) ?? null;
      const step: Step = {
        title: createMessage(`${engine}/step.resumeReplay`, { member }),
        node,
        effect: { kind: "postgres", login, statement: `SELECT pg_wal_replay_resume() WHERE (${targetSql}) IS NULL` },
        changes: true,
        deadlineMs: 30_000,
        preconditions: [],
        postconditions: [replays(member)],
        undo: { kind: "none", reason: createMessage(`${engine}/no-undo.replayed`, { member }) },
      };
      return {
        steps: [step],
        goal: step.postconditions,
        warnings: [createWarning(`${engine}/warning.replays-all`, [], { member })],
        blockers: state === null ? [] : listPauseBlockers(engine, member, state),
      };
    },
  });
}

function checkLimits(engine: PostgresqlEngineId, standby: PausedStandby): Message | null {
  const { member } = standby;
  const limits = listMissingLimits(standby);
  if (limits === null) return createMessage(`${engine}/replay.limits-unread`, { member });
  return limits.length === 0 ? null : createMessage(`${engine}/cause.limits`, { member, limits: limits.join(", ") });
}

function listPauseBlockers(engine: PostgresqlEngineId, member: string, state: Reading<PauseState>): readonly Message[] {
  if (state.kind !== "value") return [state.reason];
  const { target, mayResume } = state.value;
  if (target !== null) return [createMessage(`${engine}/replay.at-target`, { target })];
  return mayResume ? [] : [createMessage(`${engine}/replay.may-not-resume`, { member })];
}
