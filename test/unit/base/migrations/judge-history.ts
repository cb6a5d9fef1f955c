import { addEventTraits, isUnjudged, judgeEvents } from "../../../../main/base/migrations/format-4/judge-events";
import { listStoredTraits } from "../../../../main/base/migrations/format-4/stored-names";

export function addRunTraits(run) {
  return run.traits ? run : { traits: listStoredTraits(run.action, "recovery"), areEffectsUnknown: true, ...run };
}

/** Returns a history without the polls' verdicts as the migration leaves it. */
export function judgeHistory(history, runs) {
  const stored = history.episodes.map((one) => ({ ...one, told: addEventTraits(one.told), stored: one.told }));
  const judge = judgeEvents(stored, runs.map(addRunTraits));
  const episodes = stored.map((one) => (isUnjudged(one) ? judge(one) : one));
  return { ...history, episodes: episodes.map(({ stored: _stored, ...one }) => one) };
}
