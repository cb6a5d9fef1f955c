// Shows a patch as an operation.
import { createMessage } from "../../../contract/i18n/message";
import { describePatchPlan } from "../../../contract/logic/patch";
import type { Operation } from "../../../contract/model/operation";
import type { HostProgress } from "../../../contract/model/patch";
import type { Outline } from "../shared/record";
import { listDebts } from "./debts";
import type { StoredPatch } from "./record";

/** A patch that is paused after its last wave has yet to return the roles. */
export function outlinePatch(patch: StoredPatch, nowMs: number): Outline {
  const { state, hosts, expiresAt } = patch;
  return {
    title: describePatchPlan(patch),
    parts: hosts.map(describeHost),
    debts: listDebts(patch),
    isComplete: state === "running" && hosts.every((host) => host.state === "done"),
    isOut: hosts.some((host) => host.state === "out"),
    canContinue: nowMs <= expiresAt,
  };
}

function describeHost({ node, state }: HostProgress): Operation["parts"][number] {
  const stage = state === "waiting" || state === "done" ? state : "begun";
  return { name: node, stage, state: createMessage(`patch/host.${state}`) };
}
