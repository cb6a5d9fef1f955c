// Names the important jobs that a plan may disturb.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Assessment } from "../../../contract/model/assessment";

const soonMs = 3_600_000;

export function listJobWarnings(
  assessments: readonly Pick<Assessment, "importantJobs" | "takenAt">[],
): readonly Message[] {
  const names = assessments.flatMap(({ importantJobs = [], takenAt }) =>
    importantJobs
      .filter(({ isActive, dueAt }) => isActive || Math.abs((dueAt ?? Infinity) - takenAt) <= soonMs)
      .map(({ name }) => name),
  );
  return names.length === 0 ? [] : [createMessage("jobs/plan-warning", { names: names.join(", ") })];
}
