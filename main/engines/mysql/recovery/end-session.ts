import { createMessage } from "../../../../contract/i18n/message";
import { toWarnings } from "../../../../contract/model/warning";
import { type PartialRecoveryPlan } from "../../api/plan-parts";
import { defineMemberAction } from "../../shared/plans/member-action";
import { type MysqlSnapshot, type RunningServer, listRunningServers } from "../snapshot";
import { describeBackupLock, formatSessions, listBackupSessions, listBlockingSessions } from "../model/locks";
import { buildSqlStep, declareIrreversible } from "./steps";
import { conditions } from "./conditions";
import { disconnectClientsStatement } from "./sql";

function listTargets(snapshot: MysqlSnapshot) {
  return listRunningServers(snapshot).flatMap((server) =>
    listBlockingSessions(server).map((holder) => ({ member: `${server.member}/${holder.id}`, server, holder })),
  );
}

/** Ends a session that the server shows at the head of a lock queue. */
export const endSession = defineMemberAction({
  action: "mysql/end-session",
  baseEffect: "interruption",
  answers: ["mysql/LockQueue", "mysql/WritesLocked"],
  verifyWithinMs: 60_000,
  blockers: (snapshot: MysqlSnapshot) =>
    listTargets(snapshot).length > 0 ? [] : [createMessage("mysql/no-blocking-session")],
  listMembers: listTargets,
  describeTarget: (_snapshot, { server }) => ({ objectId: server.member }),
  plan: (_snapshot, { server, holder }) => {
    const { member } = server;
    const params = { member, session: String(holder.id) };
    const goal = [conditions.sessionReleased(params)];
    const step = buildSqlStep(
      server,
      createMessage("mysql/step.end-session", params),
      [`KILL CONNECTION ${holder.id}`],
      {
        preconditions: [conditions.sessionBlocks(params)],
        postconditions: goal,
        undo: declareIrreversible("mysql/no-undo.session-ended", member),
      },
    );
    return {
      steps: [step],
      goal,
      warnings: toWarnings(
        ["work-ended now"],
        createMessage("mysql/warning.ends-session", { member, sessions: formatSessions([holder]) }),
      ),
    };
  },
});

/** In an outage, a backup gives way to the promotion. */
export function planEndBackup(server: RunningServer): PartialRecoveryPlan {
  const { member, memberState } = server;
  const lock = describeBackupLock(server);
  if (lock === null) return {};
  const kills = listBackupSessions(server).map(({ id }) => `KILL CONNECTION ${id}`);
  if (kills.length === 0 && memberState.state.flavor === "mysql") return { blockers: [lock] };
  const step = buildSqlStep(
    server,
    createMessage("mysql/step.end-backup", { member }),
    kills.length > 0 ? kills : [disconnectClientsStatement],
    {
      preconditions: [conditions.noWritablePrimary()],
      postconditions: [conditions.noBackupLock(member)],
      undo: { kind: "needless", reason: createMessage("mysql/no-undo.session-ended", { member }) },
    },
  );
  return {
    steps: [step],
    warnings: toWarnings(
      ["work-ended now"],
      createMessage(kills.length > 0 ? "mysql/warning.ends-backup" : "mysql/warning.ends-all-sessions", { member }),
    ),
  };
}
