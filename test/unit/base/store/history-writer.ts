import { createMetricHistoryStore } from "../../../../main/base/store/metrics";
import { buildLagAssessment } from "./bare-assessments";
import { openHistoryStore } from "../../../support/stores";

/** Records one assessment per step and prints a line after each is on disk, until the process is killed. */
const [path = ""] = process.argv.slice(2);
const history = openHistoryStore(createMetricHistoryStore, { path, nowMs: Date.now, maxBytes: 2 ** 26 });
for (let step = 0; ; step += 1) {
  history.note(buildLagAssessment(step * 10_000, step));
  await history.flush();
  process.stdout.write(`${step}\n`);
}
