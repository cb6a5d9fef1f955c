import { getNamedMember } from "../../../contract/i18n/facts";
import { createMessage } from "../../../contract/i18n/message";
import { isActive, isUnfinished } from "../../../contract/logic/operation";
import { findTakeOut } from "../../../contract/logic/patch";
import type { PatchRun } from "../../../contract/model/patch";
import { refuse } from "../shared/controller";
import { reopenRecord } from "../shared/record";
import type { LossScene } from "../readiness/loss";
import { audit, buildPatch, buildTakeOut, requireServersOn } from "./build";
import type { PatchDeps } from "./deps";
import { listNodes } from "./execution";
import { listFaults, type Fault } from "./gates";
import { listAffectedClusters, listClustersOn, readScene } from "./read";
import type { StoredPatch } from "./record";

/** The ways in which a patch that is not running goes on. */
export interface Reopening {
  resume(patchId: string, change: { lastStartAt?: number | undefined; forMs?: number | undefined }): Promise<PatchRun>;
  returnHost(node: string, returnsRoles: boolean): Promise<PatchRun>;
  abandon(patchId: string, returnsRoles: boolean): Promise<PatchRun>;
}

interface PatchStarter {
  list(): readonly StoredPatch[];
  toRun(patch: StoredPatch): PatchRun;
  start(patch: StoredPatch): Promise<PatchRun>;
}

export function createReopening(deps: PatchDeps, controller: PatchStarter): Reopening {
  const readAffected = (nodes: readonly string[]): Promise<LossScene> =>
    readScene(deps, listAffectedClusters(deps.inventory.read(), nodes));
  const find = (patchId: string): StoredPatch =>
    controller.list().find((one) => one.operationId === patchId) ??
    refuse(createMessage("patch/unknown", { id: patchId }));
  /** A boot may have ended the take-out, which then still has its window and its roles. */
  const findToReturn = (node: string): StoredPatch | undefined =>
    findTakeOut(controller.list(), node) ??
    controller
      .list()
      .findLast(({ endedBy, isOwing, hosts }) => endedBy === "start" && isOwing && hosts[0]?.node === node);
  return {
    resume: async (patchId, { lastStartAt, forMs }) => {
      const scene = await readAffected(listNodes(find(patchId)));
      const patch = find(patchId);
      if (patch.isReturning) refuse(createMessage("patch/returning"));
      if (isActive(patch)) return controller.toRun(patch);
      if (!isUnfinished(patch)) refuse(createMessage("patch/ended"));
      const { work } = patch;
      const approved = (work.lastStartAt ?? 0) > deps.clock.nowMs() ? work.lastStartAt : null;
      const outForMs = work.outForMs === null ? null : (forMs ?? work.outForMs);
      audit(deps, patch, "continued");
      return controller.start({
        ...reopen(patch, scene),
        work: { ...work, outForMs, lastStartAt: lastStartAt ?? approved },
      });
    },
    returnHost: async (node, returnsRoles) => {
      requireServersOn(deps, [node]);
      const scene = await readAffected([node]);
      const earlier = findToReturn(node);
      if (earlier?.isReturning === true && isActive(earlier)) return controller.toRun(earlier);
      const patch = earlier ?? buildWait(deps, node, scene);
      audit(deps, patch, "returned");
      return controller.start({
        ...reopen(patch, scene),
        isReturning: true,
        hosts: patch.hosts.map((host) => ({ ...host, state: "out" })),
        work: { ...patch.work, returnsRoles },
      });
    },
    abandon: async (patchId, returnsRoles) => {
      const scene = await readAffected(listNodes(find(patchId)));
      const patch = find(patchId);
      const work = { ...patch.work, returnsRoles: returnsRoles && patch.work.returnsRoles };
      audit(deps, patch, "abandoned");
      return controller.start({ ...reopen(patch, scene), work, endedBy: "abandonment" });
    },
  };
}

/** The return of a host that was not taken out has nothing to start. */
function buildWait(deps: PatchDeps, node: string, scene: LossScene): StoredPatch {
  const clusters = listClustersOn(deps.inventory.read(), [node]).map(({ name }) => name);
  const plan = { work: buildTakeOut(0), waves: [{ hosts: [{ node, clusters }], moves: [] }], leftOut: [] };
  return buildPatch(deps, plan, { harms: [], outages: [], stayingLeaders: [] }, scene);
}

/**
 * Whoever continues has seen the findings that stopped it, but no plan of a changed set-up. A server whose absence
 * stopped it is reported as a past crash once it is back.
 */
function reopen(patch: StoredPatch, scene: LossScene): StoredPatch {
  const wasSeen = ({ name, message, crashed }: Fault): boolean =>
    patch.problems
      .filter((one) => one.name === name)
      .some(({ message: { code, facts } }) => code === message.code || (crashed && getNamedMember(facts) === crashed));
  const seen = listFaults(scene).filter((one) => one.downOn === undefined && wasSeen(one));
  const knownFaults = [...patch.knownFaults, ...seen.map(({ key }) => key)];
  return { ...reopenRecord(patch), isOwing: undefined, knownFaults };
}
