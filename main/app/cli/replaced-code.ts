// Only `check` reports a `watch` that was not restarted after an upgrade. It still works, so nobody is alerted.
import { createMessage } from "../../../contract/i18n/message";
import { createFaultNotice } from "../../../contract/logic/own-faults";
import type { CorruptFile } from "../../../contract/model/corrupt-file";
import { isProgramReplaced } from "../../base/files/program-file";
import { formatBuild } from "../../base/ipc/build";
import { isJournalInUse, readControlInfo } from "../../base/ipc/control-client";
import type { RunningService } from "../../base/ipc/port";
import type { CommandContext } from "./context";

export function findReplacedCode({ core, directory, isAttached }: CommandContext): CorruptFile | null {
  const service = isAttached === true ? core.describeService?.() : readLocalService(directory);
  if (service?.isReplaced !== true) return null;
  const sentence = createMessage("store/code-replaced", { build: formatBuild(service.build) });
  return createFaultNotice("code-replaced", "", sentence);
}

/** Reads the file instead of asking, because `check --fresh` must not wait for a `watch` that hangs. */
function readLocalService(directory: string): RunningService | null {
  try {
    const info = isJournalInUse(directory) ? readControlInfo(directory) : null;
    if (info?.isService !== true) return null;
    return { build: info.build, isReplaced: isProgramReplaced(info.program) };
  } catch (error) {
    // The `watch` is just starting, or belongs to another account.
    if (error instanceof Error && "syscall" in error) return null;
    throw error;
  }
}
