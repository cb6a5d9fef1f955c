// What a patch owes, how that is settled by others, and how a later patch takes it over.
import { isActive, isUnfinished } from "../../../contract/logic/operation";
import type { Debt } from "../shared/debts";
import { restorationPart, type SecondHalf } from "./stop-servers";
import type { StoredPatch } from "./record";

type Ledger = Pick<StoredPatch, "stopped" | "draining" | "formerLeaders">;

export function hasSettingToReset({ afterStart }: SecondHalf): boolean {
  return afterStart.some(({ independentPart }) => independentPart === restorationPart);
}

export function omitRestoration(half: SecondHalf): SecondHalf {
  return { ...half, afterStart: half.afterStart.filter(({ independentPart }) => independentPart !== restorationPart) };
}

export function listDebts(patch: StoredPatch): readonly Debt[] {
  if (!isActive(patch) && !isUnfinished(patch) && !patch.isOwing) return [];
  const ofStops = patch.stopped.flatMap(({ clusterId, halves, haveRun }) =>
    halves.flatMap((half): Debt[] => [
      ...(haveRun ? [] : [{ kind: "server", clusterId, member: half.member } as const]),
      ...(hasSettingToReset(half) ? [{ kind: "setting", clusterId, member: half.member } as const] : []),
    ]),
  );
  const roles = patch.work.returnsRoles ? patch.formerLeaders.filter(({ isElected }) => !isElected) : [];
  return [
    ...ofStops,
    ...patch.draining.map(({ clusterId, member }): Debt => ({ kind: "setting", clusterId, member })),
    ...roles.map(({ clusterId, member }): Debt => ({ kind: "role", clusterId, member })),
  ];
}

/** Removes what others have put back from a patch that is not running. A take-out ends when its servers run again. */
export function settleDebts(patch: StoredPatch, isSettled: (debt: Debt) => boolean): StoredPatch {
  if (isActive(patch) || listDebts(patch).length === 0) return patch;
  const stopped = patch.stopped.map((entry) => {
    const { clusterId, halves } = entry;
    const areRunning = halves.every(({ member }) => isSettled({ kind: "server", clusterId, member }));
    return areRunning ? { ...entry, haveRun: true as const } : entry;
  });
  const formerLeaders = patch.formerLeaders.filter((one) => !isSettled({ kind: "role", ...one }));
  const settled = { ...patch, stopped, formerLeaders };
  if (patch.state !== "out" || !stopped.every(({ haveRun }) => haveRun)) return settled;
  const hosts = patch.hosts.map((host) => ({ ...host, state: "done" as const }));
  return { ...settled, hosts, state: "done", endedBy: "start", isOwing: true };
}

function selectEntries({ stopped, draining, formerLeaders }: Ledger, keeps: (clusterId: string) => boolean): Ledger {
  const select = <T extends { readonly clusterId: string }>(all: readonly T[]): T[] =>
    all.filter(({ clusterId }) => keeps(clusterId));
  return { stopped: select(stopped), draining: select(draining), formerLeaders: select(formerLeaders) };
}

/** Collects what earlier patches owe to these clusters. Where two moved one role, the older knows its first holder. */
export function inheritDebts(earlier: readonly StoredPatch[], clusterIds: readonly string[]): Ledger {
  const ledgers = earlier
    .filter((one) => !isActive(one) && listDebts(one).length > 0)
    .map((one) => ({ ...one, formerLeaders: one.work.returnsRoles ? one.formerLeaders : [] }))
    .map((one) => selectEntries(one, (id) => clusterIds.includes(id)));
  return {
    stopped: ledgers
      .flatMap(({ stopped }) => stopped)
      .filter(({ haveRun, halves }) => !haveRun || halves.some(hasSettingToReset))
      .map((one) => ({ ...one, isInherited: true })),
    draining: ledgers.flatMap(({ draining }) => draining),
    formerLeaders: ledgers.flatMap(({ formerLeaders }) => formerLeaders).filter(({ isElected }) => !isElected),
  };
}

/** Ends a patch whose debts to these clusters a later one has inherited. It goes on owing the rest. */
export function replacePatch(patch: StoredPatch, clusterIds: readonly string[]): StoredPatch {
  const state = isUnfinished(patch) ? "replaced" : patch.state;
  const owing: StoredPatch = {
    ...patch,
    ...selectEntries(patch, (id) => !clusterIds.includes(id)),
    state,
    isOwing: true,
  };
  return listDebts(owing).length > 0 ? owing : { ...owing, isOwing: undefined };
}
