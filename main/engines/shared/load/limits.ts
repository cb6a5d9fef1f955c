import type { LimitKind, LimitReading, MeasuredLimit, UnreadLimit } from "../../../../contract/model/limits";
import type { Reading } from "../../../remote/probe/probe";

type Source = "kind" | "member" | "evidence";
export type LimitEntry = Omit<MeasuredLimit, Source> | Omit<UnreadLimit, Source>;

/** The reasons of a probe that was not sent. */
const notAskedCodes = ["probe/not-told", "probe/asked-seldom", "probe/asked-when-needed"];

/** Lists the limits in a reading, or the reason why it has no value. */
export function listLimitsIn<T>(
  kind: LimitKind,
  member: string,
  reading: Reading<T> | undefined,
  list: (value: T) => readonly LimitEntry[],
): readonly LimitReading[] {
  if (reading === undefined) return [];
  const source = { kind, member, evidence: reading.evidence.id };
  if (reading.kind === "value") return list(reading.value).map((one) => ({ ...one, ...source }));
  return notAskedCodes.includes(reading.reason.code) ? [] : [{ ...source, reason: reading.reason }];
}
