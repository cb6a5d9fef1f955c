// Starts, prolongs and removes copies, each through the runner.
import { randomBytes } from "node:crypto";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { isCopyOnHost, isUnsavedId } from "../../../contract/logic/restore";
import type { Cluster } from "../../../contract/model/inventory";
import type { Plan, RunRecord } from "../../../contract/model/recovery";
import { maxKeepDays, type BackupCopy, type RestoreRequest } from "../../../contract/model/restore";
import { RequestError } from "../../base/ipc/request-error";
import { deriveUniqueId } from "../../recovery/runner/execute/placeholders";
import type { Services } from "../../services";
import { Refusal, type RestoreDeps } from "./deps";
import { planJob, runJob } from "./job";
import { draftCopy, type CopyDraft } from "./plan";
import { copyIdLength, stateDirectory } from "./program";
import { putCopy } from "./store";
import type { CopyTracker } from "./tracker";

export type RestoreServices = Services & RestoreDeps & { readonly copies: CopyTracker };

type Owner = Pick<Cluster, "clusterId">;

export interface PlannedCopy extends CopyDraft {
  readonly plan: Plan;
}

/** Reads the cluster and the sources afresh. Throws Refusal. */
export async function refreshSources(deps: RestoreServices, cluster: Cluster, sourceName?: string): Promise<void> {
  const blocker = deps.runner.barred() ?? deps.runner.explainReadOnly(cluster.clusterId);
  if (blocker !== null) throw new Refusal(blocker);
  deps.fleet.syncLogins();
  if (!isUnsavedId(cluster.clusterId)) await deps.monitor.refresh(cluster.clusterId);
  const backups = (cluster.backups ?? []).filter(({ name }) => name === (sourceName ?? name));
  await deps.backups.tracker.read({ ...cluster, backups }, { isForced: true, isHurried: false });
}

/** Throws Refusal. */
export async function planCopy(deps: RestoreServices, cluster: Cluster, request: RestoreRequest): Promise<PlannedCopy> {
  await refreshSources(deps, cluster, request.source);
  return planDraft(deps, await draftCopy(deps, cluster, request));
}

export async function planDraft(deps: RestoreServices, draft: CopyDraft): Promise<PlannedCopy> {
  return { ...draft, plan: await planJob(deps, draft.known.cluster.clusterId, draft.job) };
}

export function createCopy(
  facts: Pick<BackupCopy, "source" | "copyNode" | "isTest" | "title" | "startedAt">,
): BackupCopy {
  return {
    ...facts,
    copyId: randomBytes(copyIdLength / 2).toString("hex"),
    state: "restoring",
    phasesMs: {},
    checks: [],
    commands: [],
  };
}

/** The copy is recorded at the approval, so that it is found again if Evenkeel exits or the host's answer is lost. */
export async function startCopy(
  deps: RestoreServices,
  { known: { cluster, source }, plan, purpose, title, expected }: PlannedCopy,
  approval: Pick<RunRecord, "fingerprint" | "reason" | "isAutomatic">,
): Promise<BackupCopy> {
  const isTest = purpose.kind === "test";
  const base = createCopy({ source: source.name, copyNode: plan.target, isTest, title, startedAt: deps.clock.nowMs() });
  const getCopy = (runId: string): BackupCopy => ({
    ...base,
    ...(purpose.kind === "rebuild" && { isForRebuild: true }),
    copyId: deriveUniqueId(runId).slice(0, copyIdLength),
  });
  const save = (copy: BackupCopy): Promise<unknown> =>
    deps.copies
      .getStore()
      .update((stored) => putCopy(stored, { clusterId: cluster.clusterId, source, expected, copy }));
  const run = await runJob(deps, plan, approval, (runId) => save(getCopy(runId)));
  const problem = findJobProblem(run);
  if (problem === null || run.state === "in-doubt") return getCopy(run.runId);
  await save({ ...getCopy(run.runId), state: "not-run", endedAt: deps.clock.nowMs(), problem });
  throw new Refusal(problem);
}

function findJobProblem({ state, verdict }: RunRecord): Message | null {
  return state === "done" ? null : verdict;
}

async function requireCopy({ copies }: RestoreServices, { clusterId }: Owner, copyId: string): Promise<BackupCopy> {
  const found = (await copies.refresh(clusterId)).find(({ copy }) => copy.copyId === copyId);
  if (found === undefined) throw new RequestError("not-found", createMessage("restore/copy-unknown", { copyId }));
  return found.copy;
}

/** Neither script names a path to delete. The unit removes its own files when it stops. */
const changeScripts = {
  keep: `printf 'expires\\t%s\\n' $(($(date +%s) + $2)) >>"${stateDirectory}/$1/records"`,
  remove: `echo cancelled >>"${stateDirectory}/$1/records"; systemctl stop "evenkeel-copy-$1"`,
};

async function changeCopy(
  deps: RestoreServices,
  cluster: Owner,
  { copyId, copyNode }: BackupCopy,
  change: keyof typeof changeScripts,
  ...args: readonly string[]
): Promise<BackupCopy> {
  const plan = await planJob(deps, cluster.clusterId, {
    action: `restore/${change}`,
    title: createMessage(`restore/${change}`),
    node: copyNode,
    effect: {
      kind: "run",
      command: { argv: ["/bin/sh", "-c", changeScripts[change], "sh", copyId, ...args], runAs: "root" },
    },
    deadlineMs: 10 * 60_000,
    wayBack: createMessage("restore/plan.again"),
    warnings: [],
  });
  const problem = findJobProblem(await runJob(deps, plan, { fingerprint: plan.fingerprint, reason: "" }));
  const changed = await requireCopy(deps, cluster, copyId);
  if (problem !== null && isCopyOnHost(changed)) throw new Refusal(problem);
  return changed;
}

export async function removeCopy(deps: RestoreServices, cluster: Owner, copyId: string): Promise<BackupCopy> {
  const copy = await requireCopy(deps, cluster, copyId);
  return isCopyOnHost(copy) ? changeCopy(deps, cluster, copy, "remove") : copy;
}

export async function keepCopy(
  deps: RestoreServices,
  cluster: Owner,
  copyId: string,
  keepMs: number,
): Promise<BackupCopy> {
  const copy = await requireCopy(deps, cluster, copyId);
  if (copy.state !== "ready") throw new Refusal(createMessage("restore/not-ready", { copyId }));
  const leftMs = copy.startedAt + maxKeepDays * 86_400_000 - deps.clock.nowMs();
  if (keepMs > leftMs) throw new Refusal(createMessage("restore/kept-too-long", { leftMs: Math.max(0, leftMs) }));
  return changeCopy(deps, cluster, copy, "keep", String(Math.ceil(keepMs / 1_000)));
}
