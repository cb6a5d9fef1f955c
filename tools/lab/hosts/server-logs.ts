// A lab's disks are in memory and vanish with it, so its logs are copied out before it stops.
import { appendFileSync, mkdirSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { runInLabNamespaces } from "./lab-supervisor";
import type { LabRecord } from "./labs";

const script = join(dirname(fileURLToPath(import.meta.url)), "save-logs.sh");
const copyDeadlineSeconds = 20;

/** The labs that this process has started and not yet stopped. */
export const ownLabs = new Set<LabRecord>();

/** Returns the directory for the logs of the labs that a test file starts. */
export function getLogDirectory(testFile: string): string {
  return join("artifacts/lab-logs", relative("test", testFile).replace(/\.ts$/, ""));
}

/**
 * Copies the logs of every host to `$EVENKEEL_LAB_LOGS/TIME-OCCASION/HOST`, if that variable is set. A failed copy is
 * noted there and not thrown, because it must not hide the test's own error.
 */
export async function saveServerLogs(lab: LabRecord, occasion: string): Promise<void> {
  const parent = process.env.EVENKEEL_LAB_LOGS ?? "";
  if (parent === "") return;
  const time = new Date().toISOString().slice(11, 19).replaceAll(":", "");
  const directory = resolve(parent, `${time}-${occasion.replaceAll(/\W+/g, "-").slice(0, 60)}`);
  mkdirSync(directory, { recursive: true });
  await Promise.all(
    lab.hosts.map(async ({ name }) => {
      const copy = ["unshare", "--mount", "bash", script, lab.directory, name, join(directory, name)];
      await runInLabNamespaces(lab.inside, "timeout", ["--signal=KILL", String(copyDeadlineSeconds), ...copy]).catch(
        (error: unknown) => appendFileSync(join(directory, "not-copied.txt"), `${name}: ${String(error)}\n`),
      );
    }),
  );
}
