import { createEventHistoryStore } from "../../../../main/base/store/events";
import { buildBareFindingAssessment } from "./bare-assessments";
import { openHistoryStore } from "../../../support/stores";

/**
 * Records a finding that appears and clears repeatedly, and prints a line after each change is on disk, until the
 * process is killed.
 */
const [path = ""] = process.argv.slice(2);
const past = openHistoryStore(createEventHistoryStore, { path, nowMs: Date.now, maxBytes: 2 ** 26 });
for (let step = 0; ; step += 1) {
  past.note(buildBareFindingAssessment(step * 10_000, step % 2 === 0 ? "watch" : null));
  await past.flush();
  process.stdout.write(`${step}\n`);
}
