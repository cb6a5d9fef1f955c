// Gives each long operation its record. Patches and platforms had files of their own, and the others only their runs.
import { z } from "zod";
import { findRehearsal } from "../../../../contract/logic/leader-changes";
import { groupBy } from "../../../../contract/logic/lists";
import { defaultApprovalMs } from "../../../../contract/logic/operation";
import { hasRecoveryTrait } from "../../../../contract/logic/traits";
import type { Cluster } from "../../../../contract/model/inventory";
import type { OperationState } from "../../../../contract/model/operation";
import { patchRunSchema } from "../../../../contract/model/patch";
import { plannedStopSchema, platformRunSchema, type PlatformRun } from "../../../../contract/model/platform";
import type { RunRecord } from "../../../../contract/model/recovery";
import type { JournalledRun } from "./journal-runs";
import type { ImportedRecord, JsonFiles } from "./json-files";
import { toRecords } from "./records";

const patchSchema = patchRunSchema.extend({ approvalMs: z.number().default(defaultApprovalMs) }).loose();
const platformSchema = z.object({ stops: z.array(plannedStopSchema), runs: z.array(platformRunSchema) });

type Runs = readonly [JournalledRun, ...JournalledRun[]];

const emptyLists = { waitsFor: [], problems: [], settled: [] };
const abandoned = { state: "replaced", endedBy: "abandonment" } as const;

export function importOperations(
  files: JsonFiles,
  clusters: readonly Cluster[],
  journal: readonly JournalledRun[],
): readonly ImportedRecord[] {
  const platform = files.read("platform.json", platformSchema);
  const operations = groupBy(
    journal.filter(({ run }) => run.operationId !== undefined),
    ({ run }) => run.operationId ?? "",
  );
  const selectLast = (isKind: (run: RunRecord) => boolean): readonly Runs[] => {
    const own = operations.filter(([{ run }]) => isKind(run));
    return [...new Map(own.map((runs) => [runs[0].run.clusterId, runs])).values()];
  };
  return [
    ...toRecords(files.read("patches.json", z.array(patchSchema)), "operation/patch", (all) =>
      all.map((patch) => [patch.patchId, upgradePatch(patch, clusters, journal)]),
    ),
    ...toRecords(platform, "planned-stop", ({ stops }) => stops.map((stop) => [stop.clusterId, stop])),
    ...toRecords(platform, "operation/platform", ({ runs }) =>
      runs.map((run) => [run.platformRunId, upgradePlatformRun(run)]),
    ),
    ...importRollingRestarts(operations),
    ...selectLast((run) => run.rehearsal !== undefined).map(importRehearsal),
    ...selectLast((run) => hasRecoveryTrait(run, "rebuilds-from-backup")).map(importRebuild),
  ];
}

function upgradePatch(
  { patchId, approvalMs, ...patch }: z.infer<typeof patchSchema>,
  clusters: readonly Cluster[],
  journal: readonly JournalledRun[],
): object {
  const nodes = patch.hosts.map(({ node }) => node);
  const affected = clusters.filter(({ members }) => members.some(({ node }) => nodes.includes(node)));
  // The filter for secrets may have removed the mark from a reason, so a run on one of its hosts counts too.
  const isOwn = ({ operationId, approvedAt, reason, clusterId, steps }: RunRecord): boolean =>
    operationId === undefined &&
    approvedAt >= patch.approvedAt &&
    (reason.includes(`patch ${patchId.slice(0, 8)}`) ||
      (clusterId.startsWith("host-") && steps.some(({ step }) => nodes.includes(step.node))));
  return {
    ...patch,
    operationId: patchId,
    clusterIds: affected.map(({ clusterId }) => clusterId),
    expiresAt: patch.approvedAt + approvalMs,
    settled: [],
    adoptedRunIds: journal.flatMap(({ run }) => (isOwn(run) ? run.runId : [])),
  };
}

function upgradePlatformRun({ platformRunId, isAbandoned, state, ...run }: PlatformRun): object {
  const hasFailed = run.stages.some((stage) => stage.state === "failed" || stage.state === "partly");
  const unfinished = hasFailed ? "stopped" : "paused";
  return {
    ...run,
    ...emptyLists,
    operationId: platformRunId,
    clusterIds: run.stages.map(({ clusterId }) => clusterId),
    reason: "",
    expiresAt: run.approvedAt + defaultApprovalMs,
    updatedAt: run.approvedAt,
    ...(isAbandoned ? abandoned : { state: state === "incomplete" ? unfinished : state }),
  };
}

function buildRecord(kind: string, runs: Runs, fields: object): ImportedRecord {
  const { operationId = "", clusterId, operator, reason, approvedAt } = runs[0].run;
  const updatedAt = Math.max(...runs.map(({ run }) => run.endedAt ?? run.approvedAt));
  const value = {
    ...{ operationId, clusterIds: [clusterId], operator, reason, approvedAt, updatedAt },
    ...emptyLists,
    expiresAt: approvedAt + defaultApprovalMs,
    ...fields,
  };
  return { kind: `operation/${kind}`, key: operationId, value, changedMs: updatedAt, isRestored: false };
}

function getLast(runs: Runs): JournalledRun {
  return runs.at(-1) ?? runs[0];
}

/** One that the same action has replaced is kept only if it may still owe something. */
function importRollingRestarts(operations: readonly Runs[]): readonly ImportedRecord[] {
  const rolling = operations.flatMap((all): Runs[] => {
    const [first, ...later] = all.filter(({ run }) => run.rolling !== undefined && run.state !== "refused");
    return first === undefined ? [] : [[first, ...later]];
  });
  return groupBy(rolling, ([{ run }]) => `${run.clusterId} ${run.action}`).flatMap((repeats) =>
    repeats.flatMap((runs) => {
      const isReplaced = runs !== repeats.at(-1);
      const mayOwe = runs.some(({ run, isAbandoned, isRepaid }) => run.state !== "done" && !isAbandoned && !isRepaid);
      return isReplaced && !mayOwe ? [] : importRollingRestart(runs, isReplaced);
    }),
  );
}

function importRollingRestart(runs: Runs, isReplaced: boolean): ImportedRecord {
  const { run: last, isAbandoned } = getLast(runs);
  const closed = runs.filter((one) => one.isAbandoned || one.isRepaid);
  const members = new Set(closed.flatMap(({ run }) => run.steps.flatMap(({ step }) => step.turnOf ?? [])));
  const state = isReplaced ? "replaced" : findRollingState(last);
  return buildRecord("rolling-restart", runs, {
    action: last.action,
    name: last.clusterName,
    expiresAt: last.approvedAt + defaultApprovalMs,
    settled: [...members].flatMap((member) =>
      ["server", "setting"].map((kind) => ({ kind, clusterId: last.clusterId, member })),
    ),
    ...(isAbandoned && state !== "done" && state !== "running" ? abandoned : { state }),
  });
}

function findRollingState({ endedAt, state, acts }: RunRecord): OperationState {
  if (endedAt === null) return "running";
  if (state === "done") return "done";
  return acts.some(({ kind }) => kind === "stop-asked") ? "paused" : "stopped";
}

function importRehearsal(runs: Runs): ImportedRecord {
  const [{ run: out, isAbandoned, isRepaid }] = runs;
  const halves = runs.map(({ run }) => run);
  const { outcome = "running", from = null } = findRehearsal(halves, out.rehearsal?.rehearsalId ?? "") ?? {};
  const unfinished = outcome === "running" || outcome === "interrupted" ? "interrupted" : "stopped";
  const isOwed = from !== null && !isAbandoned && !isRepaid;
  return buildRecord("rehearsal", runs, {
    name: out.clusterName,
    state: outcome === "done" || outcome === "differs" ? "done" : unfinished,
    settled: isOwed || from === null ? [] : [{ kind: "role", clusterId: out.clusterId, member: from }],
  });
}

/** An interrupted rebuild is shown as done once all of its runs are. */
function importRebuild(runs: Runs): ImportedRecord {
  const { run, isAbandoned, isRepaid } = getLast(runs);
  if (isAbandoned && run.state !== "done") return buildRecord("rebuild", runs, abandoned);
  const unfinished = run.state === "failed" ? "stopped" : "interrupted";
  return buildRecord("rebuild", runs, { state: isRepaid ? "replaced" : unfinished });
}
