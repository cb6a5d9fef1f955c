import type { AnyEngine } from "../../main/engines/api/engine";
import { shouldRecordCase, openRecorder, type RecordOptions } from "../../tools/record/recorder";
import type { Lab } from "../../tools/lab/start-lab";
import type { LabConsole } from "../../tools/lab/console";

/** Saves a lab cluster's current responses as a named test case, if `npm run record` requests that case. */
export type RecordCase = (
  name: string,
  /** A sentence that describes what was done to the cluster. */
  what: string,
  /** If set, the cluster is polled twice and this function runs between the polls. */
  betweenLooks?: () => Promise<void>,
) => Promise<void>;

export function createCaseRecorder(
  engine: AnyEngine,
  version: string,
  seat: () => { readonly lab: Lab; readonly console: LabConsole },
  purpose: RecordOptions["purpose"] = "cycle",
  databasePassword: string | null = null,
): RecordCase {
  return async (name, what, betweenLooks) => {
    if (!shouldRecordCase(engine.id, name)) return;
    const { lab, console } = seat();
    await openRecorder(lab.sshConfigPath, databasePassword).record(engine, console.cluster(), name, {
      what,
      version,
      purpose,
      origin: `${console.cluster().nodes.length} Debian 12 hosts of the lab`,
      withPrevious: name === "healthy" || betweenLooks !== undefined,
      ...(betweenLooks !== undefined && { betweenLooks }),
    });
  };
}
