import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import { ParseError } from "../../../../remote/probe/probe";
import type { RecoveryStepCommand, Step, StepResult } from "../../../api/recovery";
import { parseMemberStatus } from "../reading/parsers";
import { buildPostgresLogin, buildRestRequest } from "../settings";
import { findMember, findSoleLeader, getWalPosition, type PatroniMember, type PatroniSnapshot } from "../snapshot";

/** Stands in a plan for the leader's WAL position in bytes, which the step of `buildReplicationTestStep` reads. */
export const walPositionPlaceholder = "<wal-position>";

/**
 * Assigning a transaction ID makes the statement write a commit record, so even an idle leader has new WAL to send. The
 * record starts at or after the insert position. A commit that changed nothing does not wait for a synchronous replica.
 */
const writeMarkerSql = "SELECT txid_current(), pg_current_wal_insert_lsn() - '0/0' + 1 AS position";

/**
 * Builds the step that finds a WAL position which the candidate must reach before a switchover. A connection that
 * stalled a moment ago still shows as streaming, and Patroni would promote the candidate without the last commits.
 * Without a SQL login nothing can be written, so the step takes the leader's current position from Patroni.
 */
export function buildReplicationTestStep(leader: PatroniMember, candidate: PatroniMember): Step {
  const hasSqlLogin = leader.server.kind === "value";
  const call: RecoveryStepCommand = hasSqlLogin
    ? { kind: "postgres", login: buildPostgresLogin(leader.memberConfig), statement: writeMarkerSql }
    : buildRestRequest(leader.memberConfig, "GET", "/patroni");
  const parsePosition = hasSqlLogin ? parseMarkerPosition : parseReportedPosition;
  return {
    title: createMessage("patroni/step.testReplication", { leader: leader.member, member: candidate.member }),
    node: leader.node,
    effect: {
      ...call,
      readResult: (output) => readPosition(leader.member, parsePosition, output),
      yields: walPositionPlaceholder,
    },
    changes: false,
    deadlineMs: 15_000,
    preconditions: [],
    postconditions: [],
    undo: { kind: "needless", reason: createMessage("patroni/no-undo.tested") },
  };
}

const parseMarkerPosition = (output: string): number | null =>
  parseSqlRows("the WAL position", output)[0]?.number("position") ?? null;
const parseReportedPosition = (output: string): number | null => parseMemberStatus(output).writtenBytes;

function readPosition(leader: string, parse: (output: string) => number | null, output: string): StepResult | null {
  try {
    const position = parse(output)?.toString();
    return position === undefined
      ? null
      : { value: position, description: createMessage("patroni/wal-position", { leader, position }) };
  } catch (error) {
    // The output of a failed call is not a result. The runner then reports the call's own error.
    if (error instanceof ParseError) return null;
    throw error;
  }
}

/**
 * Passes once the member has received WAL up to `position`, and the leader has its acknowledgement. A connection that
 * has stalled only towards the leader still delivers a few packets. A placeholder that was never filled in does not pass.
 */
export function checkHasReceived(now: PatroniSnapshot, member: string, position: string): Message | null {
  const replica = findMember(now, member);
  const receivedBytes = replica?.status.kind === "value" ? getWalPosition(replica.status.value) : null;
  if (replica === null || receivedBytes === null) return createMessage("patroni/lag-unknown", { member });
  const leader = findSoleLeader(now)?.server;
  const acknowledgedBytes = leader?.kind === "value" ? leader.value.acknowledgedBytes.get(replica.name) : undefined;
  return Math.min(receivedBytes, acknowledgedBytes ?? receivedBytes) >= Number(position)
    ? null
    : createMessage("patroni/replication-stalled", { member });
}
