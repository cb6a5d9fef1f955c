import { createMessage, type MessageCode } from "../../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../../api/recovery";
import type { PreparedTransaction } from "../../server/reading/probes";
import { buildPostgresLogin } from "../settings";
import { findSolePrimary, type PostgresServerSnapshot, type PostgresClusterSnapshot } from "../snapshot";
import { conditions, listUnchangedTopologyPreconditions } from "./conditions";
import { quoteSqlLiteral } from "./steps";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import { stateEffect } from "../../../api/plan-parts";

/**
 * The recovery action that commits a prepared transaction manually, for use when its transaction manager is
 * unavailable. Committing against the manager's decision leaves the participating systems inconsistent.
 */
export const commitPreparedAction = createResolveAction(
  "postgresql/commit-prepared",
  "COMMIT PREPARED",
  "postgresql/warning.commits",
);
export const rollbackPreparedAction = createResolveAction(
  "postgresql/roll-back-prepared",
  "ROLLBACK PREPARED",
  "postgresql/warning.rolls-back",
);

/**
 * The minimum age before a prepared transaction can be resolved manually. A younger one may still be resolved by its
 * transaction manager.
 */
const managersOwnMs = 60_000;

type ResolveActionId = "postgresql/commit-prepared" | "postgresql/roll-back-prepared";

function createResolveAction(
  action: ResolveActionId,
  sqlCommand: string,
  warning: MessageCode,
): RecoveryAction<PostgresClusterSnapshot> {
  return {
    action,
    baseEffect: "possible-loss",
    answers: ["postgresql/PreparedTransactionOld"],
    verifyWithinMs: 30_000,

    blockers: (snapshot) => (findSolePrimary(snapshot) === null ? [createMessage("postgresql/no-sole-primary")] : []),
    targets: (snapshot) =>
      listPreparedTransactions(snapshot).map(({ gid, ageMs }) => ({
        target: gid,
        blockers:
          ageMs < managersOwnMs ? [createMessage("postgresql/prepared-young", { gid, ageMs, managersOwnMs })] : [],
      })),

    plan: (snapshot, target) => {
      const primary = findSolePrimary(snapshot);
      const transaction = listPreparedTransactions(snapshot).find(({ gid }) => gid === target);
      if (primary === null || transaction === undefined) return emptyRecoveryPlan;
      const { gid, owner, database, lockedCount } = transaction;
      const stillPrepared = conditions.thisPrepared({ ...identifyTransaction(primary, transaction), database });
      return {
        steps: [buildResolveStep(action, sqlCommand, primary, transaction)],
        ...stateEffect("possible-loss", createMessage(warning, { gid, owner, database, lockedCount })),
        assumptions: [...listUnchangedTopologyPreconditions(snapshot), stillPrepared],
        goal: [
          conditions.solePrimary(primary.member),
          conditions.thisNotPrepared(identifyTransaction(primary, transaction)),
        ],
      };
    },
  };
}

/**
 * Builds the step that runs COMMIT PREPARED or ROLLBACK PREPARED. It connects to the transaction's own database, as
 * PostgreSQL requires.
 */
function buildResolveStep(
  action: ResolveActionId,
  sqlCommand: string,
  primary: PostgresServerSnapshot,
  transaction: PreparedTransaction,
): Step {
  const { gid, database } = transaction;
  const { member, node, memberConfig } = primary;
  return {
    title: createMessage(`${action}.step`, { gid, database, member }),
    node,
    effect: {
      kind: "postgres",
      login: { ...buildPostgresLogin(memberConfig), database },
      statement: `${sqlCommand} ${quoteSqlLiteral(gid)}`,
      endsSession: true,
    },
    undo: { kind: "none", reason: createMessage("postgresql/no-undo.settled", { gid }) },
    changes: true,
    deadlineMs: 30_000,
    preconditions: [
      conditions.solePrimary(member),
      conditions.thisPrepared({ ...identifyTransaction(primary, transaction), database }),
    ],
    postconditions: [conditions.thisNotPrepared(identifyTransaction(primary, transaction))],
  };
}

/** Returns the fields that distinguish this transaction from a later one with the same name. */
function identifyTransaction(
  { member }: PostgresServerSnapshot,
  { gid, transactionId, preparedAt }: PreparedTransaction,
): { readonly member: string; readonly gid: string; readonly transactionId: string; readonly preparedAt: number } {
  return { member, gid, transactionId, preparedAt };
}

function listPreparedTransactions(snapshot: PostgresClusterSnapshot): readonly PreparedTransaction[] {
  const prepared = findSolePrimary(snapshot)?.prepared;
  return prepared?.kind === "value" ? prepared.value : [];
}
