import { createMessage } from "../../../../../contract/i18n/message";
import { ParseError } from "../../../../remote/probe/probe";
import { uniqueIdPlaceholder, type PlanLookup, type Step } from "../../../api/recovery";
import type { MemberData } from "../../../api/safety";
import type { BootstrapGroup, BootstrapPosition } from "../../../shared/start/cold-start/bootstrap";
import { getMembership } from "../../model/groups";
import { countTransactions, hasReachedGtids, type Gtids } from "../../model/gtid";
import { findDataFiles } from "../history";
import { buildSqlEffect } from "../sql";
import { buildSqlStep } from "../steps";
import { isRunning, type MysqlServer } from "../../snapshot";
import { clusterConditions } from "./conditions";
import { groupStartStatement, parseGroupStart } from "./group-start";
import {
  buildJoinAttemptWait,
  buildJoinGroupSteps,
  buildLeaveGroupStep,
  buildMemberStartStep,
  groupDeadlineMs,
  listStartBlockers,
} from "./join";

const renameStatement = `SET PERSIST group_replication_group_name = BIN_TO_UUID(UNHEX('${uniqueIdPlaceholder}'))`;
const endBootstrapStatement = "SET GLOBAL group_replication_bootstrap_group = OFF";

/**
 * With `isForced`, the members have been stopped, and the group gets a new name. It would otherwise reuse the GTIDs of
 * writes that only the lost members have, and let those members back in with different data.
 */
export function describeGroupBootstrap(
  members: readonly MysqlServer[],
  isForced: boolean,
  lookUp: PlanLookup,
): BootstrapGroup<MysqlServer> {
  const isEmpty = (server: MysqlServer): boolean => !isRunning(server) && findDataFiles(server)?.absence != null;
  const stopped = members.filter((server) => (isForced || server.memberState.kind === "stopped") && !isEmpty(server));
  const prelude = isForced ? [renameStatement] : [];
  return {
    members,
    preparation: {
      blockers: stopped.flatMap((server) => listStartBlockers(server, lookUp)),
      steps: stopped.map((server) => buildMemberStartStep(server, [clusterConditions.noQuorum()])),
    },
    readPosition: (server) =>
      (isEmpty(server) ? findDataFiles(server)?.absence : null) ?? readPosition(server, stopped.includes(server)),
    compare: compareGtidSets,
    planFounding: (server) => ({ steps: [buildBootstrapStep(server, prelude)] }),
    planJoin: (server) =>
      isEmpty(server)
        ? { blockers: listStartBlockers(server, lookUp) }
        : { steps: buildJoinGroupSteps(server, prelude), goal: [clusterConditions.synced(server.member)] },
    expectFounded: (member, position) => clusterConditions.syncedUpTo({ member, position }),
  };
}

/** GTID sets have an order only if one of them contains all others. */
export function compareGtidSets(sets: readonly Gtids[]): readonly MemberData[] {
  const whole = sets.find((one) => sets.every((other) => hasReachedGtids(one, other)));
  return sets.map((gtids) =>
    gtids === ""
      ? { kind: "empty" }
      : { kind: "present", clusterId: whole ?? gtids, end: [Number(countTransactions(gtids))] },
  );
}

function readPosition(server: MysqlServer, isStarted: boolean): BootstrapPosition {
  const { member, groupStart, lastState } = server;
  if (!isStarted) {
    if (groupStart.kind !== "value") return { kind: "unread", reason: groupStart.reason };
    const membership = getMembership(server);
    if (membership === null) return { kind: "unread", reason: createMessage("mysql/not-read", { member }) };
    if (membership.state === "OFFLINE" && !groupStart.value.isJoining && lastState?.isSuperReadOnly === true)
      return { kind: "known", text: groupStart.value.held };
  }
  const read = buildSqlStep(server, createMessage("mysql/step.read-transactions", { member }), [groupStartStatement], {
    preconditions: [clusterConditions.outsideGroup(member)],
    postconditions: [],
    undo: { kind: "needless", reason: createMessage("outage/no-undo.waited") },
  });
  return {
    kind: "later",
    steps: [
      buildJoinAttemptWait(server),
      buildLeaveGroupStep(server, [clusterConditions.noQuorum()]),
      { ...read, changes: false },
    ],
    parse: parseHeldGtids,
  };
}

/** Returns null for the output of a statement that failed, which the step then shows. */
function parseHeldGtids(output: string): Gtids | null {
  try {
    return parseGroupStart(output).held;
  } catch (error) {
    if (error instanceof ParseError) return null;
    throw error;
  }
}

function buildBootstrapStep(server: MysqlServer, prelude: readonly string[]): Step {
  const { member, node } = server;
  const statements = [
    ...prelude,
    "SET GLOBAL group_replication_bootstrap_group = ON",
    "START GROUP_REPLICATION",
    endBootstrapStatement,
  ];
  const step = buildSqlStep(server, createMessage("mysql/step.bootstrap-group", { member }), statements, {
    preconditions: [clusterConditions.noQuorum(), clusterConditions.outsideGroup(member)],
    postconditions: [clusterConditions.inCluster(member), clusterConditions.bootstrapOff(member)],
    rollsBackOnFailure: true,
    undo: {
      kind: "by",
      title: createMessage("mysql/step.withdraw-bootstrap", { member }),
      node,
      effect: buildSqlEffect(server, [endBootstrapStatement]),
      deadlineMs: 30_000,
      preconditions: [],
      postconditions: [clusterConditions.bootstrapOff(member)],
    },
  });
  return { ...step, effect: { ...step.effect, usesUniqueId: true }, deadlineMs: groupDeadlineMs };
}
