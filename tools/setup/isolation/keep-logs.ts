// Runs before each lab test file. Its labs save their logs when they stop, and the reporter deletes those of a file that passed.
import { rmSync } from "node:fs";
import { afterEach, expect } from "vitest";
import { getLogDirectory, ownLabs, saveServerLogs } from "../../lab/hosts/server-logs";

process.env.EVENKEEL_LAB_LOGS = getLogDirectory(expect.getState().testPath ?? "");
rmSync(process.env.EVENKEEL_LAB_LOGS, { recursive: true, force: true });

// Later scenarios on a shared cluster would push the relevant lines out of the copied tail.
afterEach(async ({ task }) => {
  if (task.result?.state === "fail") for (const lab of ownLabs) await saveServerLogs(lab, `failed ${task.name}`);
});
