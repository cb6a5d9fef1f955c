import { createMessage } from "../../../contract/i18n/message";
import { rankBy } from "../../../contract/logic/activity";
import type { ActivityMarker } from "../../../contract/model/activity";
import type { ActivityChange } from "../../../contract/model/activity-report";
import type { EventHistory } from "../../../contract/model/history/event-history";
import type { RunRecord } from "../../../contract/model/recovery";

const maxChanges = 100;
/** These recur with every scheduled job, so they give way first. */
const routineKinds: readonly ActivityMarker["kind"][] = ["new-client", "batch"];

/** Lists the server's markers with the cluster's runs and changes of configuration, oldest first. */
export function listChanges(
  markers: readonly ActivityMarker[],
  history: EventHistory,
  runs: readonly RunRecord[],
): ActivityChange[] {
  const ofRuns = runs
    .filter(({ state }) => state !== "refused")
    .map(({ approvedAt, action, target }) => ({
      atMs: approvedAt,
      text: createMessage("load/run", { action, target }),
    }));
  const ofConfiguration = history.episodes.flatMap(({ told, fromMs }) =>
    told.kind === "configuration" ? [{ atMs: fromMs, text: told.message }] : [],
  );
  const ofServer = rankBy(markers.toReversed(), ({ kind }) => Number(!routineKinds.includes(kind)));
  return [...ofRuns, ...ofServer.map(({ atMs, text, definition }) => ({ atMs, text, definition })), ...ofConfiguration]
    .filter(({ atMs }) => atMs >= history.fromMs && atMs < history.untilMs)
    .slice(0, maxChanges)
    .sort((one, other) => one.atMs - other.atMs);
}
