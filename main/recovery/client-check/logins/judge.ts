// The one rule for a server that answers Evenkeel, but refuses its clients' logins.
import { groupBy } from "../../../../contract/logic/lists";
import type { ClientAccess, LoginRefusal } from "../../../../contract/model/client-access";
import type { Finding } from "../../../../contract/model/health";
import type { Loss, Traffic } from "../clientele";

export type AccessProblem = Pick<Finding, "code" | "level" | "facts" | "consequences" | "traits">;

export interface LoginSigns {
  readonly now: Traffic;
  readonly loss: Loss;
  /** The recent refusals. Null if the server only counts them. */
  readonly refusals: readonly LoginRefusal[] | null;
  /** Whether its counter has grown much faster since the loss than before. */
  readonly hasCountRisen: boolean;
  /** If set, a refused account may be that of the replicas. */
  readonly isReplicationBroken: boolean;
  readonly advice: ClientAccess["refusalAdvice"];
}

export const minRefusals = 3;
/** An application that retries reaches this number. A person at the wrong computer does not. */
const minHostRefusals = 10;

/** Refused logins need a victim: an account or traffic that has gone, or an account that the server itself shuts out. */
export function judgeLogins(signs: LoginSigns): AccessProblem | null {
  const { now, refusals, loss, hasCountRisen } = signs;
  // Clients that still have their sessions are slow, not shut out.
  const hasTrafficLeft = loss.hasCollapsed && (now.accounts ?? []).length === 0;
  // Replicas that are refused raise the counter too, so only an account that has gone is a victim then.
  const haveClientsLeft = loss.lostAccounts.length > 0 || (hasTrafficLeft && !signs.isReplicationBroken);
  // An account that has gone may have finished its work, so it is named only if its refusal was seen.
  if (refusals === null) return hasCountRisen && haveClientsLeft ? describeLogins([], "unknown", signs) : null;
  const shutOut = groupBy(refusals, ({ account }) => account).filter((group) => isShutOut(group, signs));
  // An expired password is logged as a wrong one too.
  const reason = (shutOut[0]?.find((one) => one.reason === "expired") ?? shutOut[0]?.at(-1))?.reason;
  return reason === undefined
    ? null
    : describeLogins(
        shutOut.map(([{ account }]) => account),
        reason,
        signs,
      );
}

function isShutOut(
  refusals: readonly [LoginRefusal, ...LoginRefusal[]],
  { now, loss, hasCountRisen, isReplicationBroken }: LoginSigns,
): boolean {
  const [{ account }] = refusals;
  if (refusals.length < minRefusals) return false;
  if (loss.lostAccounts.includes(account)) return true;
  if (loss.isServing || now.requestsPerSecond === null) return false;
  if (refusals.some(({ reason }) => reason === "limit")) return true;
  if (now.accounts?.includes(account) === true) return false;
  if (refusals.filter(({ reason }) => reason === "host").length >= minHostRefusals) return true;
  // If other accounts have left, they explain the lost traffic.
  if (loss.hasCollapsed && hasCountRisen && loss.lostAccounts.length === 0) return true;
  if (isReplicationBroken) return false;
  return (
    refusals.some(({ reason }) => reason === "locked") || new Set(refusals.flatMap(({ host }) => host ?? [])).size > 1
  );
}

function describeLogins(
  accounts: readonly string[],
  reason: LoginRefusal["reason"] | "unknown",
  { loss: { isServing }, advice }: LoginSigns,
): AccessProblem {
  return {
    code: "access/LoginsRefused",
    level: "critical",
    facts: {
      accounts: accounts.toSorted().slice(0, 5).join(", "),
      whose: accounts.length === 0 ? "access/logins.unnamed" : "access/logins.named",
      why: `access/refusal.${reason}`,
      advice: advice ?? `access/refusal.${reason}.remedy`,
    },
    consequences: [isServing ? "some-clients-refused now" : "clients-refused now"],
    ...(reason !== "unknown" && { traits: ["states-cause"] }),
  };
}
