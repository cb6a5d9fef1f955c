// The wording of a patch's plan and report, for the window and the terminal.
import { createMessage, type Message } from "../i18n/message";
import type { HostProgress, LeaderMove, PatchPlan, PatchRun, PatchWork } from "../model/patch";
import { groupBy } from "./lists";
import { defaultApprovalMs, isActive, isUnfinished } from "./operation";
import type { PlanFact } from "./plan-facts";

const lastWaveMs = 3 * 3_600_000;

/** A last start, or the end of a take-out, is part of the plan. The work that follows it needs its time too. */
export function computeApprovalMs({ lastStartAt, outForMs }: PatchWork, approvedAt: number): number {
  const plannedMs = outForMs ?? (lastStartAt ?? approvedAt) - approvedAt;
  return Math.max(defaultApprovalMs, plannedMs + lastWaveMs);
}

/** A step that may lose data is never part of a patch. What a command does is not known, so it cannot be undone. */
export function listPatchFacts({ waves, outages, work }: PatchPlan): readonly PlanFact[] {
  const moves = waves.some((wave) => wave.moves.length > 0);
  const pause = createMessage(moves ? "patch/fact.pauses" : "patch/fact.reconnections");
  const interruption: Pick<PlanFact, "level" | "answer"> =
    outages.length > 0
      ? { level: "critical", answer: createMessage("patch/fact.outage") }
      : { level: moves ? "degraded" : "ok", answer: pause };
  const undo: Pick<PlanFact, "level" | "answer"> =
    work.command === ""
      ? {
          level: "ok",
          answer: createMessage(work.outForMs === null ? "recovery/fact.nothing-to-undo" : "patch/fact.return"),
        }
      : { level: "degraded", answer: createMessage("patch/fact.command-stays") };
  return [
    { name: "data", level: "ok", answer: createMessage("recovery/fact.none"), detail: null },
    { name: "interruption", ...interruption, detail: null },
    { name: "undo", ...undo, detail: null },
  ];
}

/** Finds the unfinished work that took this host out of service. `runs` has the oldest first. */
export function findTakeOut<R extends Pick<PatchRun, "work" | "hosts" | "state">>(
  runs: readonly R[],
  node: string,
): R | undefined {
  return runs.findLast(
    (run) => run.work.outForMs !== null && run.hosts[0]?.node === node && (isActive(run) || isUnfinished(run)),
  );
}

export function describePatchPlan({ waves, work }: Pick<PatchPlan, "waves" | "work">): Message {
  const nodes = waves.flatMap(({ hosts }) => hosts.map(({ node }) => node));
  if (nodes.length === 0) return createMessage("patch/plan.empty");
  if (work.outForMs !== null) return createMessage("patch/plan.take-out", { node: nodes.join() });
  if (work.rebootsIfNeeded)
    return createMessage("patch/plan.if-needed", { count: nodes.length, waveCount: waves.length });
  const withCommand = work.reboots ? "both" : "command";
  const kind = work.command === "" ? "reboot" : withCommand;
  return createMessage("patch/plan", { kind, count: nodes.length, waveCount: waves.length });
}

export function describePatchRun({
  state,
  hosts,
  leftOut,
  work,
  endedBy,
}: Omit<PatchRun, "patchId" | "approvalMs">): Message {
  const node = hosts[0]?.node ?? "";
  if (endedBy === "start") return createMessage("patch/take-out-over", { node });
  const doneCount = hosts.filter((one) => one.state === "done").length;
  const counts = { doneCount, count: hosts.length + leftOut.length };
  if (endedBy === "abandonment" && !isActive({ state })) return createMessage("patch/abandoned", counts);
  return work.outForMs === null
    ? createMessage("patch/run", { state, ...counts })
    : createMessage("patch/take-out", { state, node });
}

export function describeMove({ from, to }: Pick<LeaderMove, "from" | "to">): Message {
  if (to === null)
    return from === null ? createMessage("patch/move.preferred") : createMessage("patch/move.elected", { from });
  return from === null ? createMessage("patch/move.back", { to }) : createMessage("patch/move", { from, to });
}

/** Returns texts such as `Linux 6.1.0-17 → Linux 6.1.0-18` and, for an unchanged version, `Redis 7.0.15`. */
export function listVersionChanges({ before, after }: HostProgress): readonly string[] {
  if (before === null) return [];
  const later = after ?? before;
  const compare = (one: string, other: string): string => (one === other ? one : `${one || "?"} → ${other || "?"}`);
  const kept = before.servers.filter((one) => later.servers.includes(one));
  const joinChanged = (all: readonly string[]): string => all.filter((one) => !kept.includes(one)).join(" + ");
  const changed = compare(joinChanged(before.servers), joinChanged(later.servers));
  return [`Linux ${compare(before.kernel ?? "?", later.kernel ?? "?")}`, changed, ...kept].filter((one) => one !== "");
}

/** Hosts that are left out for the same reasons are named together. */
export function groupLeftOut(
  leftOut: PatchPlan["leftOut"],
): readonly (PatchPlan["leftOut"][number] & { readonly nodes: string[] })[] {
  return groupBy(leftOut, ({ reasons }) => JSON.stringify(reasons)).map((group) => ({
    ...group[0],
    nodes: group.map(({ node }) => node),
  }));
}

/** Returns the next moment at which this computer's clock shows a time such as `4:30`, or null for any other text. */
export function findNextTimeOfDay(text: string, nowMs: number): number | null {
  const [, hours, minutes] = /^([01]?\d|2[0-3]):([0-5]\d)$/.exec(text) ?? [];
  if (hours === undefined) return null;
  const next = new Date(nowMs);
  next.setHours(Number(hours), Number(minutes), 0, 0);
  if (next.getTime() <= nowMs) next.setDate(next.getDate() + 1);
  return next.getTime();
}
