import { sentence, type Code } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import type { PreparedTransaction } from "../../shared/postgresql-server/probes";
import { loginOf } from "../settings";
import { solePrimary, type Server, type ServersSnapshot } from "../snapshot";
import { holds, layoutOf } from "./judges";
import { literal } from "./steps";
import { nothingToDo } from "../../shared/member-process";

/**
 * Applies the transaction manager's decision manually when the manager is unavailable. The wrong choice leaves the
 * participating systems inconsistent.
 */
export const commitPrepared = settle("postgresql/commit-prepared", "COMMIT PREPARED", "postgresql/warning.commits");
export const rollBackPrepared = settle(
  "postgresql/roll-back-prepared",
  "ROLLBACK PREPARED",
  "postgresql/warning.rolls-back",
);

/**
 * The minimum age before a prepared transaction can be resolved manually. A younger one may still be resolved by its
 * transaction manager.
 */
const managersOwnMs = 60_000;

type Settling = "postgresql/commit-prepared" | "postgresql/roll-back-prepared";

function settle(action: Settling, words: string, warning: Code): RecoveryAction<ServersSnapshot> {
  return {
    action,
    risk: "R3",
    answers: ["postgresql/PreparedTransactionOld"],
    verifyWithinMs: 30_000,

    objections: (snapshot) => (solePrimary(snapshot) === null ? [sentence("postgresql/no-sole-primary")] : []),
    targets: (snapshot) =>
      preparedOf(snapshot).map(({ gid, ageMs }) => ({
        target: gid,
        objections: ageMs < managersOwnMs ? [sentence("postgresql/prepared-young", { gid, ageMs, managersOwnMs })] : [],
      })),

    plan: (snapshot, target) => {
      const primary = solePrimary(snapshot);
      const transaction = preparedOf(snapshot).find(({ gid }) => gid === target);
      if (primary === null || transaction === undefined) return nothingToDo;
      const { gid, owner, database, lockedCount } = transaction;
      const isThere = holds.thisPrepared({ ...namedIn(primary, transaction), database });
      return {
        steps: [settleStep(action, words, primary, transaction)],
        warnings: [sentence(warning, { gid, owner, database, lockedCount })],
        assumptions: [...layoutOf(snapshot), isThere],
        goal: [holds.solePrimary(primary.member), holds.thisNotPrepared(namedIn(primary, transaction))],
      };
    },
  };
}

/** A prepared transaction can be committed or rolled back only from a session in its own database. */
function settleStep(action: Settling, words: string, primary: Server, transaction: PreparedTransaction): Step {
  const { gid, database } = transaction;
  const { member, node, site } = primary;
  return {
    title: sentence(`${action}.step`, { gid, database, member }),
    node,
    effect: {
      kind: "postgres",
      login: { ...loginOf(site), database },
      statement: `${words} ${literal(gid)}`,
      endsSession: true,
    },
    undo: { kind: "none", reason: sentence("postgresql/no-undo.settled", { gid }) },
    changes: true,
    deadlineMs: 30_000,
    preconditions: [holds.solePrimary(member), holds.thisPrepared({ ...namedIn(primary, transaction), database })],
    postconditions: [holds.thisNotPrepared(namedIn(primary, transaction))],
  };
}

/** Returns the fields that distinguish this transaction from a later one with the same name. */
function namedIn(
  { member }: Server,
  { gid, transactionId, preparedAt }: PreparedTransaction,
): { readonly member: string; readonly gid: string; readonly transactionId: string; readonly preparedAt: number } {
  return { member, gid, transactionId, preparedAt };
}

function preparedOf(snapshot: ServersSnapshot): readonly PreparedTransaction[] {
  const prepared = solePrimary(snapshot)?.prepared;
  return prepared?.kind === "value" ? prepared.value : [];
}
