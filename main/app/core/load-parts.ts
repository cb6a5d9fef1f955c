// Loads the parts of the program that are imported on demand.
import { systemClock } from "../../base/clock";
import { loadEngines } from "../../engines/registry";
import { readSavedClusters } from "./saved-clusters";

/** A process that may run for long calls this at its start, because an upgrade may later replace the files. */
export async function loadAllParts(): Promise<void> {
  await Promise.all([
    loadEngines(),
    import("../../fleet/import/read-hosts"),
    import("../../reporting/report/html"),
    import("../../reporting/report/scheduled/service-report"),
    import("../../reporting/incidents/html"),
    import("mysql2"),
    import("nodemailer"),
  ]);
}

export async function loadSavedEngines(directory: string): Promise<void> {
  await loadEngines(readSavedClusters(directory, systemClock).map(({ engine }) => engine));
}
