import { formatValueWithUnit } from "../../../../contract/i18n/format";
import { type Message, createMessage } from "../../../../contract/i18n/message";
import { listLeaderChanges } from "../../../../contract/logic/timeline";
import { activityRetentionMs } from "../../../../contract/model/activity";
import type { ActivityChange } from "../../../../contract/model/activity-report";
import type { EventHistory } from "../../../../contract/model/history/event-history";
import { type CommandContext, resolveClusterId, sendCoreRequest } from "../context";
import { parseDurationMs } from "../duration";
import { readRuns } from "../read-runs";
import { formatRunHeadline } from "../run-text";

export async function showChanges(context: CommandContext, cluster: string, since: string): Promise<number> {
  const { deps, translate, language } = context;
  const untilMs = Date.now();
  const fromMs = untilMs - parseDurationMs("since", since, activityRetentionMs / 86_400_000, "load/expected.period");
  const clusterId = await resolveClusterId(context, cluster);
  const history = await sendCoreRequest(context, "past:read", { clusterId, fromMs, untilMs });
  const activity = await sendCoreRequest(context, "activity:read", { clusterId, window: { fromMs, untilMs } });
  const runs = await readRuns(context, clusterId);

  // The activity report repeats the runs without their outcome, and the changes of configuration word for word.
  const noticed = [...listRecordedChanges(history), ...activity.changes.filter(({ text }) => text.code !== "load/run")];
  const changes = [
    ...noticed.map(({ atMs, text }) => ({ atMs, text: translate(text) })),
    ...runs.map((run) => ({ atMs: run.approvedAt, text: formatRunHeadline(translate, run) })),
  ];
  const lines = new Set(
    changes
      .filter(({ atMs }) => atMs >= fromMs)
      .toSorted((one, other) => other.atMs - one.atMs)
      .map(({ atMs, text }) => `${formatValueWithUnit(atMs, "instant", language)}  ${text}`),
  );
  for (const line of [...describeRecord(history, lines.size).map(translate), ...lines]) deps.out(line);
  return 0;
}

function listRecordedChanges(history: EventHistory): readonly ActivityChange[] {
  const ofLeaders = listLeaderChanges(history).map(({ fromMs, member, role, unwatchedFromMs }) => ({
    atMs: fromMs,
    text:
      unwatchedFromMs === undefined
        ? createMessage("cli/mcp.new-leader", { member, role })
        : createMessage("report/took-over-unwatched", { member, role, from: unwatchedFromMs, until: fromMs }),
  }));
  const ofConfiguration = history.episodes.flatMap(({ told, fromMs }) =>
    told.kind === "configuration" ? [{ atMs: fromMs, text: told.message }] : [],
  );
  return [...ofLeaders, ...ofConfiguration];
}

/** An empty list proves nothing about the time that has no record. */
function describeRecord(history: EventHistory, count: number): readonly Message[] {
  const { fromMs, untilMs, missingBeforeMs, watched, problem } = history;
  const recordedMs = watched
    .map((one) => Math.min(one.untilMs, untilMs) - Math.max(one.fromMs, missingBeforeMs ?? fromMs))
    .reduce((sum, ms) => sum + Math.max(0, ms), 0);
  const summary = createMessage("cli/mcp.changes", { count, recordedMs, periodMs: untilMs - fromMs });
  return problem === null ? [summary] : [summary, problem];
}
