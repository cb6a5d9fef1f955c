// Checks what was asked for, and builds the record of a patch.
import { randomUUID } from "node:crypto";
import { createMessage } from "../../../contract/i18n/message";
import { findCommandPassword } from "../../../contract/logic/command-passwords";
import { defaultRebootTimeoutMs, type PatchPlan, type PatchWork } from "../../../contract/model/patch";
import { createSharedHandlerFunctions } from "../../fleet/inventory/request-helpers";
import { getOperatorName } from "../../base/ipc/caller";
import { RequestError } from "../../base/ipc/request-error";
import { refuse } from "../shared/controller";
import { createRecord } from "../shared/record";
import type { LossScene } from "../readiness/loss";
import { hasMisplacedReboot, splitOffReboot } from "./command-steps";
import type { PatchDeps } from "./deps";
import { digestSetup, listFaults } from "./gates";
import type { ApprovedLimits } from "./plan";
import { listClustersOn } from "./read";
import type { StoredPatch } from "./record";

export function requireServersOn({ inventory }: PatchDeps, nodes: readonly string[]): void {
  const known = new Set(inventory.read().flatMap(({ members }) => members.map(({ node }) => node)));
  const node = nodes.find((one) => !known.has(one));
  if (node !== undefined) throw new RequestError("not-found", createMessage("request/node-unknown", { node }));
}

/** A reboot on the command's last line is the same as asking for one. */
export function checkWork(asked: PatchWork): PatchWork {
  const command = asked.command.replaceAll("\r\n", "\n").trim();
  const password = findCommandPassword(command);
  if (password !== null) refuse(password);
  if (hasMisplacedReboot(command)) refuse(createMessage("recovery/reboot-not-last"));
  if (command === "" && !asked.reboots) refuse(createMessage("patch/no-work"));
  const { before, reboot } = splitOffReboot(command);
  return { ...asked, command: before, reboots: asked.reboots || reboot !== "" };
}

export function buildTakeOut(outForMs: number): PatchWork {
  return {
    command: "",
    reboots: false,
    rebootTimeoutMs: defaultRebootTimeoutMs,
    returnsRoles: true,
    lastStartAt: null,
    outForMs,
  };
}

export function buildPatch(
  deps: PatchDeps,
  { work, waves, leftOut }: Pick<PatchPlan, "work" | "waves" | "leftOut">,
  limits: ApprovedLimits,
  scene: LossScene,
): StoredPatch {
  const nodes = waves.flatMap(({ hosts }) => hosts.map(({ node }) => node));
  const clusters = listClustersOn(deps.inventory.read(), nodes);
  const known = listFaults(scene).filter(({ downOn = "" }) => !nodes.includes(downOn));
  return {
    ...createRecord({
      operationId: randomUUID(),
      clusterIds: clusters.map(({ clusterId }) => clusterId),
      operator: getOperatorName(deps.operator),
      reason: "",
      approvedAt: deps.clock.nowMs(),
    }),
    work,
    waves,
    hosts: nodes.map((node) => ({ node, state: "waiting", before: null, after: null })),
    leftOut,
    interruptions: [],
    remains: [],
    limits,
    knownFaults: known.map(({ key }) => key),
    setup: digestSetup(clusters),
    stopped: [],
    draining: [],
    formerLeaders: [],
    windows: [],
    isReturning: false,
  };
}

export function audit(deps: PatchDeps, { operationId, hosts }: StoredPatch, after: string): void {
  const { note } = createSharedHandlerFunctions(deps);
  for (const { name } of listClustersOn(
    deps.inventory.read(),
    hosts.map(({ node }) => node),
  ))
    note(name, name, [{ name: `patch ${operationId.slice(0, 8)}`, before: null, after }]);
}
