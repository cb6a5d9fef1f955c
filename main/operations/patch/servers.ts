// Reads from an engine's declarations what patching needs to know about its servers.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { hasRecoveryTrait, hasRoleTrait } from "../../../contract/logic/traits";
import type { RecoveryTrait } from "../../../contract/model/traits";
import type { RecoveryAction } from "../../engines/api/recovery";
import { addRoleTraits } from "../../engines/api/traits";
import { memoizeByObject } from "../../engines/shared/memoize";
import type { PatchedEngine } from "./deps";

export interface Server {
  readonly member: string;
  readonly node: string;
  readonly state: "running" | "stopped" | "unknown";
  readonly leads: boolean;
  /** True if clients wait for this server until the cluster has replaced it. */
  readonly isAwaited: boolean;
}

export function listServers<S>(engine: PatchedEngine<S>, snapshot: S): readonly Server[] {
  return engine.views.members(snapshot).map((one) => {
    const own = addRoleTraits(engine.traits, one);
    const server = {
      member: one.member,
      node: one.node,
      leads: hasRoleTrait(own, "leads"),
      isAwaited: one.isAwaited === true,
    };
    if (one.role.state !== "known" || hasRoleTrait(own, "hung")) return { ...server, state: "unknown" };
    return { ...server, state: hasRoleTrait(own, "stopped") ? "stopped" : "running" };
  });
}

export function describeAbsence({ member, state }: Server): Message {
  return createMessage(state === "stopped" ? "patch/server-stopped" : "patch/server-unread", { member });
}

/** Returns why no server may be stopped now, by the rule of the engine's own rolling restart. */
export function checkInSync<S>(engine: PatchedEngine<S>, snapshot: S): Message | null {
  const absent = listServers(engine, snapshot).find(({ state }) => state !== "running");
  if (absent !== undefined) return describeAbsence(absent);
  const conditions = engine.recovery.actions.flatMap((one) => one.listSyncConditions?.(snapshot) ?? []);
  return (
    conditions.map((one) => engine.recovery.evaluateCondition(snapshot, one)).find((reason) => reason !== null) ?? null
  );
}

export interface Offer<S> {
  readonly recovery: RecoveryAction<S>;
  readonly blockers: readonly Message[];
}

/** A plan asks the same snapshot once for each host, and a large cluster has as many targets. */
const offersBySnapshot = memoizeByObject(() => new Map<RecoveryTrait, unknown>());

/** Returns, for each target, the first recovery with this trait that lists it. */
export function listOffers<S>(
  engine: PatchedEngine<S>,
  snapshot: S,
  trait: RecoveryTrait,
): ReadonlyMap<string, Offer<S>> {
  const known = offersBySnapshot(snapshot as object);
  if (!known.has(trait)) known.set(trait, collectOffers(engine, snapshot, trait));
  return known.get(trait) as ReadonlyMap<string, Offer<S>>;
}

function collectOffers<S>(engine: PatchedEngine<S>, snapshot: S, trait: RecoveryTrait): ReadonlyMap<string, Offer<S>> {
  const offers = new Map<string, Offer<S>>();
  for (const recovery of engine.recovery.actions.filter((one) => hasRecoveryTrait(one, trait))) {
    const general = recovery.blockers(snapshot);
    for (const { target, blockers } of recovery.targets(snapshot))
      if (!offers.has(target)) offers.set(target, { recovery, blockers: [...general, ...blockers] });
  }
  return offers;
}

/** Returns the action for each target on which a recovery with this trait could run now. */
export function listOpenActions<S>(
  engine: PatchedEngine<S>,
  snapshot: S,
  trait: RecoveryTrait,
): ReadonlyMap<string, string> {
  const open = [...listOffers(engine, snapshot, trait)].filter(([, { blockers }]) => blockers.length === 0);
  return new Map(open.map(([target, { recovery }]) => [target, recovery.action]));
}
