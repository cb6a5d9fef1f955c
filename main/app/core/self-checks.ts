// Looks for the ongoing faults of Evenkeel itself, and keeps the journal's reserve filled.
import { z } from "zod";
import { type Message, createMessage } from "../../../contract/i18n/message";
import { createFaultNotice } from "../../../contract/logic/own-faults";
import type { AlertChannelStatus } from "../../../contract/model/alerts";
import type { CorruptFile } from "../../../contract/model/corrupt-file";
import { readFileVersion } from "../../base/files/file-version";
import { fillReserve, measureReserveBytes } from "../../base/files/reserve";
import { getUserFacingMessage } from "../../base/ipc/user-facing-error";
import type { RecoveryRunner } from "../../recovery/runner/runner";
import { openAuditLog } from "../../base/store/audit-log";
import { type DiskState, classifyDiskSpace, findWriteDenial, readDiskSpace } from "../../base/store/disk-space";
import { historyFileName } from "../../base/store/history";
import { logStoreFailure } from "../../base/store/store-error";
import type { CoreContext } from "./context";

interface SelfCheckDeps {
  readonly runner: Pick<RecoveryRunner, "barred" | "recordAbandonedRuns">;
  readonly holdsJournal: boolean;
  readonly findJournalDamage: () => Message | null;
  readonly listChannels: () => readonly AlertChannelStatus[];
}

const checkEveryMs = 2_000;
/** A busy database or a receiver's restart is over sooner. */
const patienceMs = 120_000;
const auditLogs = ["by-itself.log", "changes.log", "certificates.log", "host-keys.log"];

/** A command checks once, and a core that watches goes on. Returns a function that stops it. */
export function startSelfChecks(context: CoreContext, deps: SelfCheckDeps): () => void {
  const { core, clock, ownFaults } = context;
  const directory = core.userDataDirectory;
  const auditResults = new Map<string, { readonly version: string; readonly problem: Message | null }>();
  let diskState: DiskState = "ok";
  let firstSeenMs = new Map<string, number>();

  function checkDirectory(): readonly CorruptFile[] {
    // A command that only reads may be run by an account that cannot write there.
    const problem = core.watch ? findWriteDenial(directory) : null;
    if (problem !== null) {
      const sentence = createMessage("store/directory-unwritable", { directory, problem });
      return [createFaultNotice("directory-unwritable", "", sentence)];
    }
    const space = readDiskSpace(directory);
    diskState = space === null ? "ok" : classifyDiskSpace(space, diskState);
    if (space === null || diskState === "ok") return [];
    if (diskState === "low")
      return [createFaultNotice("disk-low", "", createMessage("store/disk-low", { directory, free: space.freeBytes }))];
    const code = measureReserveBytes(directory) > 0 ? "store/disk-full.reserve" : "store/disk-full";
    return [createFaultNotice("disk-full", "", createMessage(code, { directory }))];
  }

  function checkJournal(): readonly CorruptFile[] {
    if (!deps.holdsJournal) return [];
    const blocker = deps.runner.barred();
    if (blocker !== null) return [createFaultNotice("journal-unusable", "journal.log", blocker)];
    const damage = deps.findJournalDamage();
    return damage === null ? [] : [createFaultNotice("journal-damaged", "journal.log", damage)];
  }

  /** A log is verified in full, so only after it has changed. */
  function checkAuditLog(file: string): readonly CorruptFile[] {
    const path = context.getDataPath(file);
    const version = readFileVersion(path);
    if (version === null) return [];
    if (auditResults.get(file)?.version !== version)
      auditResults.set(file, { version, problem: findAuditLogProblem(path) });
    const problem = auditResults.get(file)?.problem ?? null;
    return problem === null ? [] : [createFaultNotice("audit-log-unusable", file, problem)];
  }

  function listUnsavedHistories(): readonly CorruptFile[] {
    const { past, history, statusHistory, activity, logMemory, jobRuns } = context;
    const stores = [past, history, statusHistory, activity, logMemory, jobRuns];
    const [problem] = stores.flatMap((store) => store.findWriteProblem() ?? []);
    return problem === undefined ? [] : [createFaultNotice("history-unwritable", historyFileName, problem)];
  }

  function listFailingChannels(): readonly CorruptFile[] {
    return deps
      .listChannels()
      .flatMap(({ channel: { name }, failure, queuedCount }) =>
        failure === null || queuedCount === 0 ? [] : [createFaultNotice("channel-failing", name, failure.reason)],
      );
  }

  function selectLasting(faults: readonly CorruptFile[]): readonly CorruptFile[] {
    const nowMs = clock.monotonicMs();
    firstSeenMs = new Map(faults.map(({ damageId }) => [damageId, firstSeenMs.get(damageId) ?? nowMs]));
    return faults.filter(({ damageId }) => nowMs - (firstSeenMs.get(damageId) ?? nowMs) >= patienceMs);
  }

  function checkAll(): readonly CorruptFile[] {
    const ofDirectory = checkDirectory();
    // Such a fault already says that no history is saved.
    const isBlocked = ofDirectory.some(({ kind }) => kind !== "disk-low");
    return [
      ...ofDirectory,
      ...checkJournal(),
      ...auditLogs.flatMap(checkAuditLog),
      ...selectLasting([...(isBlocked ? [] : listUnsavedHistories()), ...listFailingChannels()]),
    ];
  }

  function tick(): void {
    try {
      ownFaults.update(checkAll());
      if (!deps.holdsJournal) return;
      deps.runner.recordAbandonedRuns();
      fillReserve(directory, readDiskSpace(directory)?.freeBytes ?? 0);
    } catch (error) {
      logStoreFailure("self-check", error);
    }
  }

  ownFaults.update([...checkDirectory(), ...(core.watch ? checkJournal() : [])]);
  const timer = core.watch ? setInterval(tick, checkEveryMs).unref() : undefined;
  return () => clearInterval(timer);
}

function findAuditLogProblem(path: string): Message | null {
  try {
    openAuditLog(path, z.unknown()).records();
    return null;
  } catch (error) {
    const problem = getUserFacingMessage(error);
    if (problem?.code === "store/audit-damaged") return createMessage("store/audit-blocks", problem.facts);
    return problem ?? createMessage("store/unwritable", { path, problem: (error as Error).message });
  }
}
