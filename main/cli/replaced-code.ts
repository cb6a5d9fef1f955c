// Only `check` reports a `watch` that was not restarted after an upgrade. It still works, so nobody is alerted.
import { createMessage } from "../../contract/i18n/message";
import { createFaultNotice } from "../../contract/logic/own-faults";
import type { CorruptFile } from "../../contract/model/corrupt-file";
import { isProgramReplaced } from "../files/program-file";
import { currentBuild, earliestBuild, formatBuild, isNewerBuild } from "../ipc/build";
import { isJournalInUse, readControlInfo } from "../ipc/control-client";
import type { RunningService } from "../ipc/port";
import type { CommandContext } from "./context";

export function findReplacedCode({ core, directory, isAttached }: CommandContext): CorruptFile | null {
  const service = isAttached === true ? core.describeService?.() : readLocalService(directory);
  if (service == null) return null;
  // A `watch` before 0.2.0 does not know its files, but a newer command on its machine shows the upgrade.
  const isReplaced = service.isReplaced ?? (service.isLocal && isNewerBuild(currentBuild, service.build));
  const sentence = createMessage("store/code-replaced", { build: formatBuild(service.build) });
  return isReplaced ? createFaultNotice("code-replaced", "", sentence) : null;
}

/** Reads the file instead of asking, because `check --fresh` must not wait for a `watch` that hangs. */
function readLocalService(directory: string): RunningService | null {
  try {
    const info = isJournalInUse(directory) ? readControlInfo(directory) : null;
    if (info?.isService !== true) return null;
    const { build = earliestBuild, program } = info;
    return { build, isLocal: true, isReplaced: program && isProgramReplaced(program) };
  } catch (error) {
    // The `watch` is just starting, or belongs to another account.
    if (error instanceof Error && "syscall" in error) return null;
    throw error;
  }
}
