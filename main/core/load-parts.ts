// Loads the parts of the program that are imported on demand.
import { systemClock } from "../clock";
import { loadEngines } from "../engine/registry";
import { readSavedClusters } from "./stores";

/** A process that may run for long calls this at its start, because an upgrade may later replace the files. */
export async function loadAllParts(): Promise<void> {
  await Promise.all([
    loadEngines(),
    import("../import/read-hosts"),
    import("../report/html"),
    import("../report/scheduled/service-report"),
    import("../incidents/html"),
    import("mysql2"),
    import("nodemailer"),
  ]);
}

export async function loadSavedEngines(directory: string): Promise<void> {
  await loadEngines(readSavedClusters(directory, systemClock).map(({ engine }) => engine));
}
