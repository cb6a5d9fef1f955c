import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { longStatementMs } from "../../../api/activity";
import { mergePartialRecoveryPlans } from "../../../api/plan-parts";
import type { Condition, RecoveryAction, Step } from "../../../api/recovery";
import type { PostgresLogin } from "../../../../remote/probe/probe";
import type { PostgresqlEngineId } from "../messages";
import type { ActivityReadings } from "./record";
import { clientNameSql, isClientSql, type PostgresSessions } from "./sessions";

export type ClientConditionParams = { readonly member: string; readonly client: string };

/** A client may send new statements at once, so the condition asks only that its long ones have ended. */
export function checkNoLongStatement(
  engine: PostgresqlEngineId,
  params: ClientConditionParams,
  server: ActivityReadings | null | undefined,
): Message | null {
  const hasEnded =
    server?.sessions.kind === "value" &&
    server.sessions.value.longRunners.every(({ client }) => client !== params.client);
  return hasEnded ? null : createMessage(`${engine}/cancel.still-running`, params);
}

/** Creates the recovery that cancels the running statements of one client, and leaves its sessions connected. */
export function createCancelAction<S, M extends ActivityReadings & { readonly member: string; readonly node: string }>(
  engine: PostgresqlEngineId,
  listServers: (snapshot: S) => readonly M[],
  buildLogin: (server: M) => PostgresLogin,
  noLongStatement: (params: ClientConditionParams) => Condition,
): RecoveryAction<S> {
  const listClients = (snapshot: S) =>
    listServers(snapshot).flatMap((server) => {
      const { sessions, member } = server;
      if (sessions.kind !== "value") return [];
      return sessions.value.longRunners.map((one) => ({
        server,
        client: one.client,
        target: `${one.client} (${member})`,
        blockers: listBlockers(engine, one, sessions.value),
      }));
    });
  return {
    action: `${engine}/cancel-statements`,
    baseEffect: "interruption",
    answers: ["assess/RequestsSlow"],
    verifyWithinMs: 30_000,
    blockers: () => [],
    targets: (snapshot) => listClients(snapshot).map(({ target, blockers }) => ({ target, blockers })),
    plan: (snapshot, target) => {
      const found = listClients(snapshot).find((one) => one.target === target);
      if (found === undefined) return mergePartialRecoveryPlans();
      const params = { member: found.server.member, client: found.client };
      const step: Step = {
        title: createMessage(`${engine}/step.cancelStatements`, params),
        node: found.server.node,
        effect: { kind: "postgres", login: buildLogin(found.server), statement: buildCancelSql(found.client) },
        changes: true,
        deadlineMs: 30_000,
        preconditions: [],
        postconditions: [noLongStatement(params)],
        undo: { kind: "none", reason: createMessage(`${engine}/no-undo.statements-cancelled`) },
      };
      return mergePartialRecoveryPlans(
        { steps: [step], goal: step.postconditions },
        { warnings: [createWarning(`${engine}/warning.cancels-statements`, ["work-ended now"], params)] },
      );
    },
  };
}

function listBlockers(
  engine: PostgresqlEngineId,
  { client, mayCancel }: PostgresSessions["longRunners"][number],
  { active }: PostgresSessions,
): Message[] {
  if (!mayCancel) return [createMessage(`${engine}/cancel.not-permitted`, { client })];
  const isCommitting = active.some(
    (one) => one.client === client && one.wait === "commit" && (one.longestMs ?? 0) >= longStatementMs,
  );
  return isCommitting ? [createMessage(`${engine}/cancel.committing`, { client })] : [];
}

/** Cancelling a wait for a synchronous standby would confirm a commit that no standby has. */
export function buildCancelSql(client: string): string {
  const literal = `E'${client.replaceAll(/['\\]/g, "$&$&")}'`;
  return `SELECT count(pg_cancel_backend(pid)) FROM pg_stat_activity
WHERE ${clientNameSql} = ${literal}
 AND state = 'active' AND query_start < now() - interval '1 s' AND wait_event IS DISTINCT FROM 'SyncRep' AND ${isClientSql}`;
}
