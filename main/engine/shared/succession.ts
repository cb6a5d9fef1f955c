import type { IfGone } from "../../../contract/model/tolerance";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { MemberEngine } from "./messages";

/** One member that takes the writes, and copies of which some could take its place. */
export interface Succession {
  readonly leader: string;
  readonly copies: readonly string[];
  /** Copies that could take over now, the best first. */
  readonly heirs: readonly string[];
  /** Whether a copy could not be read that may be an heir too: then nobody can say that there is none. */
  readonly mayMiss: boolean;
  /** How far an heir is behind, null where that is not told; left out where a takeover loses nothing. */
  readonly lagBytesOf?: (heir: string) => number | null;
  /** For so long the others wait for a leader that is silent, by their settings. */
  readonly waitedMs?: number | undefined;
}

/** Where one takes over by itself, `ofLeader` is left out; else it says what happens instead while there is an heir. */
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

/** By the one that is furthest behind of those who may take over. That it has everything now promises nothing of the next write. */
export function lossOf(engine: MemberEngine, lagsBytes: readonly (number | null)[]): Sentence {
  const told = lagsBytes.filter((one) => one !== null);
  if (told.length < lagsBytes.length) return sentence(`${engine}/gone.loss-unknown`);
  const bytes = Math.max(0, ...told);
  return bytes === 0 ? sentence(`${engine}/gone.caught-up`) : sentence(`${engine}/gone.behind`, { bytes });
}
