import { mergeSpans, rankBy } from "../../../contract/logic/activity";
import { findSufferingMember } from "../../../contract/logic/activity-text";
import { hasRoleTrait } from "../../../contract/logic/traits";
import type { ActivityReader, ActivitySource } from "../../../contract/model/activity";
import type { ActivityRequest } from "../../../contract/model/activity-report";
import type { EventHistory } from "../../../contract/model/history/event-history";
import { isCalm, minuteMs } from "./periods";

const comparedMs = 10 * minuteMs;
/** A leader counts as this many requests busier, so that stray ones do not decide in an idle cluster. */
const leaderHeadStart = 600;

/** Chooses the server that was asked for, or whose clients suffer, or suffered last, or else the busiest. */
export async function chooseSource(
  reader: ActivityReader,
  { clusterId, member, window, selection }: ActivityRequest,
  sources: readonly ActivitySource[],
  { episodes }: EventHistory,
): Promise<ActivitySource | null> {
  if (member !== undefined) return sources.find((one) => one.member === member) ?? null;
  const toMs = selection?.fromMs ?? window.untilMs;
  const recent = await Promise.all(
    sources.map(async (source) => {
      const minutes = await reader.readTotals({ clusterId, member: source.member, fromMs: toMs - comparedMs, toMs });
      return { source, span: mergeSpans(minutes), isSuffering: !minutes.slice(-1).every(isCalm) };
    }),
  );
  const events = rankBy(episodes, ({ untilMs }) => untilMs).map(({ told }) => told);
  const leaders = events.flatMap((one) => (one.kind === "role" && hasRoleTrait(one, "leads") ? one.member : []));
  const busiest = rankBy(
    recent,
    ({ source, span }) => (span.requests ?? 0) + (leaders.includes(source.member) ? leaderHeadStart : 0),
  );
  const reported = findSufferingMember(events.flatMap((one) => (one.kind === "finding" ? one.finding : [])));
  const chosen =
    busiest.find(({ isSuffering }) => isSuffering) ??
    busiest.find(({ source }) => source.member === reported) ??
    busiest[0];
  return chosen?.source ?? null;
}
