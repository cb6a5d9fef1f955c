// Compares what Evenkeel says a change of leader lost with what the client knows.
import type { Message } from "../../../contract/i18n/message";
import type { DataLoss } from "../../../contract/logic/data-loss";
import type { Survey } from "./announcements";
import type { Violation } from "./invariants";
import type { AcknowledgedWrite, UnansweredWrite } from "../writes";

/** A run that made `successor` the leader, and Evenkeel's present answer about it. Times are by `performance.now()`. */
export interface LossClaim extends Pick<DataLoss, "answer" | "amount"> {
  /** The answer in full, for the record. */
  readonly said?: readonly Message[];
  readonly successor: string;
  readonly atMs: number;
  readonly endedAtMs: number;
}

export interface ClientRecord {
  readonly writes: readonly AcknowledgedWrite[];
  readonly unanswered: readonly UnansweredWrite[];
  readonly surveys: readonly Survey[];
}

export interface CheckedClaim extends Pick<LossClaim, "said"> {
  readonly kind: "nothing" | "exact amount" | "lower bound" | "no amount" | "not known";
  /** The acknowledged writes that the replaced leader held and its successor lacks. */
  readonly lostCount: number;
  readonly violation: Violation | null;
}

/** `claims` are in the order of their runs. One whose successor was never read as the leader is left out. */
export function checkLossClaims(claims: readonly LossClaim[], client: ClientRecord): readonly CheckedClaim[] {
  return claims.flatMap((claim) => {
    const counted = countMissingWrites(claim, claims, client);
    if (counted === null) return [];
    const { lostCount, unansweredCount } = counted;
    const kind = classifyClaim(claim);
    const detail = `the change to ${claim.successor} is said to have lost: ${kind} ${claim.amount?.count ?? ""}; the client lost ${lostCount}, and ${unansweredCount} more had no answer`;
    const violation = isConsistent(claim, counted) ? null : ({ invariant: "claims of loss are true", detail } as const);
    return [{ kind, lostCount, violation, ...(claim.said && { said: claim.said }) }];
  });
}

function classifyClaim({ answer, amount }: LossClaim): CheckedClaim["kind"] {
  if (answer !== "lost") return answer === "none" ? "nothing" : "not known";
  if (amount?.unit !== "transactions") return "no amount";
  return amount.isLowerBound ? "lower bound" : "exact amount";
}

interface MissingWrites {
  readonly lostCount: number;
  /** The server may have committed these too, without telling the client. */
  readonly unansweredCount: number;
}

function isConsistent(claim: LossClaim, { lostCount, unansweredCount }: MissingWrites): boolean {
  const [count, maxCount] = [claim.amount?.count ?? 0, lostCount + unansweredCount];
  switch (classifyClaim(claim)) {
    case "nothing":
      return lostCount === 0;
    case "exact amount":
      return count >= lostCount && count <= maxCount;
    case "lower bound":
      return count <= maxCount;
    case "no amount":
      return maxCount > 0;
    case "not known":
      return true;
  }
}

/** The replaced leader held what it was last seen with, and what it was sent between its promotion and its next one. */
function countMissingWrites(
  claim: LossClaim,
  claims: readonly LossClaim[],
  { writes, unanswered, surveys }: ClientRecord,
): MissingWrites | null {
  const { successor, atMs, endedAtMs } = claim;
  const previous = claims.findLast((one) => one.atMs < atMs);
  const old = previous?.successor ?? writes.findLast(({ sentAt }) => sentAt < atMs)?.host;
  const kept = surveys
    .find((one) => one.atMs > endedAtMs && one.servers.get(successor)?.isLeader === true)
    ?.servers.get(successor)?.ids;
  if (old === undefined || old === successor || kept === undefined) return null;
  const fromMs = previous?.atMs ?? 0;
  const untilMs = claims.find((one) => one.atMs > atMs && one.successor === old)?.atMs ?? Infinity;
  const seen = surveys.findLast((one) => one.atMs <= atMs && one.servers.has(old))?.servers.get(old)?.ids;
  const isMissing = ({ id, host, sentAt }: UnansweredWrite): boolean =>
    !kept.has(id) && (seen?.has(id) === true || (host === old && sentAt > fromMs && sentAt < untilMs));
  return { lostCount: writes.filter(isMissing).length, unansweredCount: unanswered.filter(isMissing).length };
}
