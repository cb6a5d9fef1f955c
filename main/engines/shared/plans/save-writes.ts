import { createMessage } from "../../../../contract/i18n/message";
import { strandedWritesCode } from "../../../../contract/logic/findings";
import { writesSavedCode } from "../../../../contract/logic/saved-writes";
import { toWarnings } from "../../../../contract/model/warning";
import { loadScript } from "../../../remote/ssh/script";
import { createSharedDirectoryArgs } from "../control/shared-directory";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { Condition, PlanLookup, RecoveryAction, Step, StepResult } from "../../api/recovery";
import type { FailedComparison, StrandedWrites, WritesCopy } from "../../api/safety";
import { type ArchivePlace, earlierArchiveFunctions, findArchivePlace } from "./archive-place";
import { defineMemberAction } from "./member-action";

const script = `${earlierArchiveFunctions}\n${loadScript(new URL("./save-writes.sh", import.meta.url))}`;
/** The files may be a whole data directory. */
const saveDeadlineMs = 12 * 60 * 60_000;

interface ReplacedPrimary {
  readonly member: string;
  readonly node: string;
}

interface SaveWritesEngine<S, M> {
  readonly engine: "postgresql" | "mysql";
  /** Lists the stopped servers that were primaries and have a successor. */
  readonly listReplaced: (snapshot: S) => readonly M[];
  readonly compare: (snapshot: S, member: string, lookUp: PlanLookup) => StrandedWrites | FailedComparison | null;
  readonly listCopies: (snapshot: S, server: M, lookUp: PlanLookup) => readonly WritesCopy[];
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
      const copies = writes === null ? [] : adapter.listCopies(snapshot, server, lookUp);
      const place = findArchivePlace(server, copies, lookUp);
      if (place.kind !== "found") return { blockers: [place.reason] };
      const isStopped = adapter.isStopped(member);
      return mergePartialRecoveryPlans(planSave(server, place, isStopped), {
        assumptions: [isStopped],
        warnings: toWarnings([], ...(writes?.doubts ?? [])),
      });
    },
  });
}

export function planSave(
  { member, node }: ReplacedPrimary,
  { copy, path, isMissing }: Extract<ArchivePlace, { kind: "found" }>,
  isOutOfService: Condition,
): PartialRecoveryPlan {
  const { account, directory, files, form, doubt, unwritten } = copy;
  const save: Step = {
    title: createMessage("team/save.pack", { member, path }),
    node,
    effect: {
      kind: "run",
      command: { argv: ["/bin/sh", "-c", script, "sh", path, directory, ...files], runAs: account },
      essence: `tar -czf ${path}/evenkeel-saved.XXXXXX/lost-commits.tar.gz -C ${directory} ${files.join(" ")}`,
      yields: "<archive-path>",
      readResult: (output) => readArchivePath({ member, node }, output),
    },
    // No poll shows the archive, so the command tests it before it prints the path.
    changes: false,
    deadlineMs: saveDeadlineMs,
    preconditions: [isOutOfService],
    postconditions: [],
    undo: { kind: "needless", reason: createMessage("team/save.no-undo") },
  };
  const create: Step = {
    ...save,
    title: createMessage("team/save.create", { path }),
    effect: { kind: "run", command: { argv: createSharedDirectoryArgs, runAs: "root" } },
  };
  return {
    steps: [...(unwritten === undefined ? [] : [unwritten.step]), ...(isMissing ? [create] : []), save],
    warnings: toWarnings([], form, doubt ?? null),
  };
}

/** `saved /var/lib/postgresql/evenkeel-saved.h3Xk2a/lost-commits.tar.gz` */
function readArchivePath({ member, node }: ReplacedPrimary, output: string): StepResult | null {
  const path = /^saved (.+)$/m.exec(output)?.[1];
  return path === undefined
    ? null
    : { value: path, description: createMessage(writesSavedCode, { member, node, path }) };
}
