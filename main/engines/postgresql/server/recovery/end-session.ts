import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { PostgresLogin, Reading } from "../../../../remote/probe/probe";
import { mergePartialRecoveryPlans } from "../../../api/plan-parts";
import type { Condition, RecoveryAction, Step } from "../../../api/recovery";
import type { ProcessConditionParams } from "../../../shared/plans/conditions";
import { type LockQueue, transactionStartSql } from "../reading/lock-queues";
import type { PostgresqlEngineId } from "../messages";

interface ServerWithLocks {
  readonly member: string;
  readonly node: string;
  readonly lockQueues: Reading<readonly LockQueue[]>;
}

/** The queues are read only while a session waits, so `state` must show that none does. */
export function checkBlocksNobody(
  engine: PostgresqlEngineId,
  params: ProcessConditionParams,
  state: Reading<{ readonly activity: { readonly lockWaitCount: number } | null }> | undefined,
  queues: Reading<readonly LockQueue[]> | undefined,
): Message | null {
  const isFree =
    queues?.kind === "value"
      ? queues.value.every(({ pid }) => pid !== params.pid)
      : state?.kind === "value" && state.value.activity?.lockWaitCount === 0;
  return isFree ? null : createMessage(`${engine}/lock.still-held`, { ...params });
}

/** Creates the recovery that ends the session at the head of a lock queue. */
export function createEndSessionAction<S, M extends ServerWithLocks>(
  engine: PostgresqlEngineId,
  listServers: (snapshot: S) => readonly M[],
  buildLogin: (server: M) => PostgresLogin,
  blocksNobody: (params: ProcessConditionParams) => Condition,
): RecoveryAction<S> {
  const listSessions = (snapshot: S) =>
    listServers(snapshot).flatMap((server) =>
      (server.lockQueues.kind === "value" ? server.lockQueues.value : [])
        .filter(({ transactionStartedAt }) => transactionStartedAt !== null)
        .map((queue) => ({ target: `${queue.pid} (${server.member})`, server, queue })),
    );
  return {
    action: `${engine}/end-session`,
    baseEffect: "interruption",
    answers: [`${engine}/QueuedBehindLock`],
    verifyWithinMs: 30_000,
    blockers: () => [],
    targets: (snapshot) =>
      listSessions(snapshot).map(({ target, queue: { pid, mayEnd } }) => ({
        target,
        blockers: mayEnd ? [] : [createMessage(`${engine}/lock.may-not-end`, { pid })],
      })),
    plan: (snapshot, target) => {
      const found = listSessions(snapshot).find((one) => one.target === target);
      if (found === undefined) return mergePartialRecoveryPlans();
      const { pid, session, transactionStartedAt } = found.queue;
      const params = { member: found.server.member, pid };
      // A pooled session may have begun another client's transaction since.
      const statement = `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid = ${pid} AND ${transactionStartSql} = ${transactionStartedAt}`;
      const step: Step = {
        title: createMessage(`${engine}/step.endSession`, params),
        node: found.server.node,
        effect: { kind: "postgres", login: buildLogin(found.server), statement },
        changes: true,
        deadlineMs: 30_000,
        preconditions: [],
        postconditions: [blocksNobody(params)],
        undo: { kind: "none", reason: createMessage(`${engine}/no-undo.session-ended`) },
      };
      return mergePartialRecoveryPlans(
        { steps: [step], goal: step.postconditions },
        { warnings: [createWarning(`${engine}/warning.ends-session`, ["work-ended now"], { pid, session })] },
      );
    },
  };
}
