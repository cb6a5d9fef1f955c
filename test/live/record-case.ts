import type { AnyEngine } from "../../main/engine/engine";
import { isWanted, openRecorder, type RecordOptions } from "../../tools/record/recorder";
import type { Lab } from "../../tools/lab/start-lab";
import type { Console } from "../../tools/lab/console";

/** Records what a cluster of the lab answers now as the case of that name, where `npm run record` wants it. */
export type RecordCase = (
  name: string,
  /** What was done to the cluster, in a sentence. */
  what: string,
  /** Looks twice, with this in between. */
  betweenLooks?: () => Promise<void>,
) => Promise<void>;

export function recordCaseOf(
  engine: AnyEngine,
  version: string,
  seat: () => { readonly lab: Lab; readonly console: Console },
  purpose: RecordOptions["purpose"] = "cycle",
): RecordCase {
  return async (name, what, betweenLooks) => {
    if (!isWanted(engine.id, name)) return;
    const { lab, console } = seat();
    await openRecorder(lab.sshConfigPath).record(engine, console.cluster(), name, {
      what,
      version,
      purpose,
      origin: `${console.cluster().nodes.length} Debian 12 hosts of the lab`,
      withPrevious: name === "healthy" || betweenLooks !== undefined,
      ...(betweenLooks !== undefined && { betweenLooks }),
    });
  };
}
