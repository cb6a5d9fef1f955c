import type { IfGone } from "../../../contract/model/tolerance";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { MemberEngine } from "./messages";

/** A leader and its replicas, some of which could replace it. */
export interface Succession {
  readonly leader: string;
  readonly copies: readonly string[];
  /** The replicas that could take over now, best first. */
  readonly heirs: readonly string[];
  /** True if an unreadable replica might also be a candidate, so the absence of candidates cannot be confirmed. */
  readonly mayMiss: boolean;
  /** Returns a candidate's replication lag, or null if it is unknown. Omitted if a failover cannot lose data. */
  readonly lagBytesOf?: (heir: string) => number | null;
  /** How long the other members are configured to wait for an unresponsive leader. */
  readonly waitedMs?: number | undefined;
}

/**
 * Predicts the impact of losing the leader or any replica. Omit `ofLeader` if failover is automatic; otherwise it
 * describes what happens when the leader fails and a candidate exists.
 */
export function successionIfGone(
  engine: MemberEngine,
  { leader, copies, heirs, mayMiss, lagBytesOf, waitedMs }: Succession,
  ofLeader: Omit<IfGone, "member"> | null = null,
): readonly IfGone[] {
  const followers = copies.flatMap((member): readonly IfGone[] => {
    if (heirs.some((heir) => heir !== member))
      return [{ member, level: "ok", outcome: sentence(`${engine}/gone.others`) }];
    return mayMiss ? [] : [{ member, level: "ok", outcome: sentence(`${engine}/gone.no-successor`, { leader }) }];
  });
  const [heir] = heirs;
  if (heir === undefined)
    return mayMiss
      ? followers
      : [{ member: leader, level: "critical", outcome: sentence(`${engine}/gone.nobody`) }, ...followers];
  const byItself =
    heirs.length > 1
      ? sentence(`${engine}/gone.one-of`, { heirs: heirs.join(", ") })
      : sentence(`${engine}/gone.heir`, { heir });
  const notes = ofLeader?.notes ?? [
    ...(ofLeader === null && waitedMs !== undefined ? [sentence(`${engine}/gone.after`, { waitedMs })] : []),
    ...(lagBytesOf === undefined || ofLeader?.level === "critical" ? [] : [lossOf(engine, heirs.map(lagBytesOf))]),
  ];
  return [{ member: leader, ...(ofLeader ?? { level: "ok", outcome: byItself }), notes }, ...followers];
}

/**
 * Describes the potential data loss, using the candidate with the largest lag. Zero lag now does not guarantee that
 * later writes are safe.
 */
export function lossOf(engine: MemberEngine, lagsBytes: readonly (number | null)[]): Sentence {
  const told = lagsBytes.filter((one) => one !== null);
  if (told.length < lagsBytes.length) return sentence(`${engine}/gone.loss-unknown`);
  const bytes = Math.max(0, ...told);
  return bytes === 0 ? sentence(`${engine}/gone.caught-up`) : sentence(`${engine}/gone.behind`, { bytes });
}
