import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { MemberConditionParams } from "../../../shared/plans/conditions";
import type { PreparedTransaction } from "../../server/reading/probes";
import type { PostgresClusterSnapshot } from "../snapshot";
import { findServer } from "../model/server-lookup";

export interface PreparedNameParams extends MemberConditionParams {
  readonly gid: string;
}

/**
 * Identifies a prepared transaction uniquely. The name alone is not enough, because it can be reused after a commit or
 * rollback.
 */
export interface PreparedTransactionParams extends PreparedNameParams {
  readonly transactionId: string;
  readonly preparedAt: number;
}

export function checkIsPrepared(
  now: PostgresClusterSnapshot,
  params: (PreparedNameParams | PreparedTransactionParams) & { readonly database: string },
): Message | null {
  const { member, gid, database } = params;
  const prepared = findServer(now, member)?.prepared;
  if (prepared?.kind !== "value") return createMessage("postgresql/prepared-not-read", { member });
  return prepared.value.some((one) => one.database === database && isSameTransaction(one, params))
    ? null
    : createMessage("postgresql/not-prepared", { member, gid });
}

export function checkNotPrepared(
  now: PostgresClusterSnapshot,
  params: PreparedNameParams | PreparedTransactionParams,
): Message | null {
  const { member, gid } = params;
  const prepared = findServer(now, member)?.prepared;
  if (prepared?.kind !== "value") return createMessage("postgresql/prepared-not-read", { member });
  return prepared.value.some((one) => isSameTransaction(one, params))
    ? createMessage("postgresql/still-prepared", { member, gid })
    : null;
}

function isSameTransaction(
  { gid, transactionId, preparedAt }: PreparedTransaction,
  params: PreparedNameParams | PreparedTransactionParams,
): boolean {
  if (gid !== params.gid || !("transactionId" in params)) return gid === params.gid;
  return transactionId === params.transactionId && preparedAt === params.preparedAt;
}
