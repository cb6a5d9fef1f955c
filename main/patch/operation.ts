// Shows a patch as an operation.
import { createMessage } from "../../contract/i18n/message";
import { isActive, isUnfinished } from "../../contract/logic/operation";
import { describePatchPlan, getApprovalEnd } from "../../contract/logic/patch";
import type { Note, Operation } from "../../contract/model/operation";
import type { HostProgress } from "../../contract/model/patch";
import type { StoredPatch } from "./store";

interface Circumstances {
  readonly clusterIds: string[];
  readonly owes: Note[];
  readonly nowMs: number;
}

export function describeOperation(patch: StoredPatch, { clusterIds, owes, nowMs }: Circumstances): Operation {
  const { operator, approvedAt, waitsFor, problems } = patch;
  return {
    operationId: patch.patchId,
    kind: "patch",
    title: describePatchPlan(patch),
    clusterIds,
    state: patch.endedBy === "abandonment" && !isActive(patch) ? "abandoned" : patch.state,
    operator,
    approvedAt,
    expiresAt: getApprovalEnd(patch),
    parts: patch.hosts.map(describeHost),
    waitsFor,
    problems,
    owes: isActive(patch) ? [] : owes,
    actions: listActions(patch, owes.length > 0, nowMs),
  };
}

function describeHost({ node, state }: HostProgress): Operation["parts"][number] {
  const stage = state === "waiting" || state === "done" ? state : "begun";
  return { name: node, stage, state: createMessage(`patch/host.${state}`) };
}

/** To continue a take-out is to return its host. */
function listActions(patch: StoredPatch, isOwing: boolean, nowMs: number): Operation["actions"] {
  if (isActive(patch)) return patch.state === "running" && patch.endedBy === undefined ? ["pause"] : [];
  if (!isUnfinished(patch) && !isOwing) return [];
  if (patch.state === "out") return ["continue"];
  const hasWork = isUnfinished(patch) || patch.endedBy === "start";
  return hasWork && nowMs <= getApprovalEnd(patch) ? ["continue", "abandon"] : ["abandon"];
}
