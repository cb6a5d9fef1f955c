import { createMessage, type Message } from "../../../../contract/i18n/message";
import { strandedWritesCode } from "../../../../contract/logic/findings";
import { writesSavedCode } from "../../../../contract/logic/saved-writes";
import { createWarning, toWarnings } from "../../../../contract/model/warning";
import { loadScript } from "../../../ssh/script";
import type { Condition, PlanLookup, RecoveryAction, Step, StepResult } from "../../api/recovery";
import type { FailedComparison, StrandedWrites } from "../../api/safety";
import { defineMemberAction } from "./member-action";

const script = loadScript(new URL("./save-writes.sh", import.meta.url));

/** The files that hold a replaced primary's own commits, as its host sees them. */
export interface StrandedLogs {
  readonly account: string;
  readonly directory: string;
  readonly files: readonly string[];
  /** Why the files may not hold all of those commits. */
  readonly doubt?: Message;
}

interface ReplacedPrimary {
  readonly member: string;
  readonly node: string;
}

interface SaveWritesEngine<S, M> {
  readonly engine: "postgresql" | "mysql";
  /** Lists the stopped servers that were primaries and have a successor. */
  readonly listReplaced: (snapshot: S) => readonly M[];
  readonly compare: (snapshot: S, member: string, lookUp: PlanLookup) => StrandedWrites | FailedComparison | null;
  readonly locateLogs: (snapshot: S, server: M, lookUp: PlanLookup) => StrandedLogs | null;
  readonly isStopped: (member: string) => Condition;
}

/** Defines the recovery that copies the commits which a failover left behind, before a rewind or rebuild removes them. */
export function defineSaveWritesAction<S, M extends ReplacedPrimary>(
  adapter: SaveWritesEngine<S, M>,
): RecoveryAction<S> {
  return defineMemberAction<S, M>({
    action: `${adapter.engine}/save-lost-commits`,
    traits: ["saves-writes"],
    baseEffect: "change",
    isSetup: true,
    answers: [strandedWritesCode],
    verifyWithinMs: 30_000,
    listMembers: adapter.listReplaced,
    plan: (snapshot, server, _options, lookUp = () => null) => {
      const { member } = server;
      const writes = adapter.compare(snapshot, member, lookUp);
      if (writes !== null && "problem" in writes) return { blockers: [writes.problem] };
      if (writes?.lostCount === 0)
        return { blockers: [createMessage("team/save.nothing", { member }), ...writes.doubts] };
      const logs = adapter.locateLogs(snapshot, server, lookUp);
      if (writes === null || logs === null) return { blockers: [createMessage("team/save.no-logs", { member })] };
      return {
        steps: [buildSaveStep(server, logs, adapter.isStopped(member))],
        assumptions: [adapter.isStopped(member)],
        warnings: [
          createWarning(`${adapter.engine}/warning.saved-form`, [], { member }),
          ...toWarnings([], ...writes.doubts, logs.doubt ?? null),
        ],
      };
    },
  });
}

export function buildSaveStep(
  { member, node }: ReplacedPrimary,
  { account, directory, files }: StrandedLogs,
  isOutOfService: Condition,
): Step {
  return {
    title: createMessage("team/save.step", { member, count: files.length }),
    node,
    effect: {
      kind: "run",
      command: { argv: ["/bin/sh", "-c", script, "sh", directory, ...files], runAs: account },
      yields: "<archive-path>",
      readResult: (output) => readArchivePath(node, output),
    },
    // No poll shows the archive, so the command tests it before it prints the path.
    changes: false,
    deadlineMs: 15 * 60_000,
    preconditions: [isOutOfService],
    postconditions: [],
    undo: { kind: "needless", reason: createMessage("team/save.no-undo") },
  };
}

/** `saved /var/tmp/evenkeel-saved.h3Xk2a/lost-commits.tar.gz` */
function readArchivePath(node: string, output: string): StepResult | null {
  const path = /^saved (\S+)$/m.exec(output)?.[1];
  return path === undefined ? null : { value: path, description: createMessage(writesSavedCode, { node, path }) };
}
