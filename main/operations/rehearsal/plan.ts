import { createHash } from "node:crypto";
import { createMessage, type Message, type MessageParam } from "../../../contract/i18n/message";
import { createWarning } from "../../../contract/model/warning";
import { isSharedMessage } from "../../../contract/logic/traits";
import type { Cluster } from "../../../contract/model/inventory";
import type { Plan } from "../../../contract/model/recovery";
import type { RehearsalPlan } from "../../../contract/model/rehearsal";
import { mergePartialRecoveryPlans, removeDuplicates } from "../../engines/api/plan-parts";
import type { PlannedSteps } from "../../engines/api/recovery";
import { findClientAddress } from "../../engines/shared/client-routing/client-address";
import { assessConnections } from "../../engines/shared/connections/rule";
import { tryOccasion } from "../../engines/shared/connections/try";
import { createSnapshotConditionChecker } from "../../recovery/runner/execute/observe";
import type { ComposedRecovery } from "../../recovery/runner/plan/composed";
import type { RehearsalDeps } from "./deps";
import { listEndedWork, listHarmObjections } from "./harm";
import { chooseRoute, type Route, type TrialRestart } from "./route";
import { findCriticalFinding } from "../../recovery/client-check/interruption/sample";

export interface RehearsalDraft {
  readonly plan: RehearsalPlan;
  readonly cluster: Cluster;
  readonly route: Route;
}

type Refusal = { readonly objections: readonly Message[] };

/** Plans the first half, and checks all that can be known of the second. `target` is that of the engine's switchover. */
export async function draftRehearsal(
  deps: RehearsalDeps,
  cluster: Cluster,
  target?: string,
): Promise<RehearsalDraft | Refusal> {
  const { snapshot, route, fault, leaders } = await deps.getEngineForCluster(cluster).open(async (engine) => {
    const seen = (await deps.observer.observe(engine, cluster)).snapshot;
    const observation = createSnapshotConditionChecker(engine, seen);
    return {
      snapshot: seen as unknown,
      route: chooseRoute(engine, seen, target),
      fault: findCriticalFinding(observation.describeSuccess()),
      leaders: observation.listLeaders(),
    };
  });
  if (fault !== null) return { objections: [createMessage("rehearsal/cluster-critical"), fault] };
  if ("objections" in route) return route;
  // A switchover can end a pair of writable masters, but none brings it back.
  if (route.group.some((member) => member !== route.from && leaders.includes(member)))
    return { objections: [createMessage("rehearsal/no-leader")] };
  const response = await deps.runner.plan(cluster, route.action, route.target);
  if (response.state === "refused") return response;
  const harms = listHarmObjections(response.plan);
  if (harms.length > 0) return { objections: harms };
  const back = await tryWayBack(deps, cluster, route, snapshot);
  const unconnected = back.blockers ?? [];
  const obstacles = removeDuplicates([
    ...route.wayBack.blockers,
    // A trial restart would name the same connections again.
    ...(unconnected.length > 0 ? unconnected : await listRestartObstacles(deps, cluster, route, snapshot)),
  ]);
  if (obstacles.length > 0)
    return { objections: [createMessage("rehearsal/no-way-back", { from: route.from }), ...obstacles] };
  const out = { ...response.plan, warnings: [...removeDuplicates([...response.plan.warnings, ...back.warnings])] };
  return { plan: buildPlan(cluster, route, out, findClientAddress(snapshot)), cluster, route };
}

/** Tries the connections to the leader that its return would make. The runner only serves the lookups of this empty plan. */
async function tryWayBack(
  { runner, getEngineForCluster }: RehearsalDeps,
  cluster: Cluster,
  { action, from }: Route,
  snapshot: unknown,
): Promise<PlannedSteps> {
  let assessed = mergePartialRecoveryPlans();
  if (getEngineForCluster(cluster).open(({ recovery }) => recovery.safety?.listConnections === undefined))
    return assessed;
  const trial: ComposedRecovery = {
    action,
    baseEffect: "none",
    plan: ({ recovery: { safety } }, now, lookUp = () => null) => {
      const needs = tryOccasion(safety ?? {}, now, { kind: "promotion", member: from }, lookUp);
      assessed = mergePartialRecoveryPlans(assessConnections(needs, false));
      return assessed;
    },
  };
  await runner.rehearse(cluster, trial, from, snapshot);
  return assessed;
}

async function listRestartObstacles(
  { runner }: RehearsalDeps,
  cluster: Cluster,
  { restarts, disconnections }: Route,
  snapshot: unknown,
): Promise<readonly Message[]> {
  const planAll = (trials: readonly TrialRestart[]) =>
    Promise.all(
      trials.flatMap(({ action, member }) =>
        action === null ? [] : runner.rehearse(cluster, action, member, snapshot),
      ),
    );
  const restarted = await planAll(restarts);
  const interrupted = [...restarted, ...(await planAll(disconnections))];
  return [
    ...restarted.flatMap((one) => (one.state === "refused" ? one.objections : [])),
    ...interrupted.flatMap((one) => (one.state === "refused" ? [] : listEndedWork(one.plan))),
  ];
}

function buildPlan(cluster: Cluster, route: Route, out: Plan, clientAddress: string | null): RehearsalPlan {
  const { from, to, wayBack, restarts } = route;
  const isCertain = to !== null || wayBack.isSteered === true || route.group.length === 2;
  const unchecked = restarts
    .filter(({ action }) => action === null)
    .map(({ member }) => createWarning("rehearsal/warning.restart-unchecked", ["start-fails unchecked"], { member }));
  return {
    out: { ...out, warnings: [...out.warnings.map((one) => adaptWarning(one, from)), ...unchecked] },
    from,
    to,
    back: {
      summary: [describeWayBack(route, isCertain), ...(wayBack.notes ?? []), createMessage("rehearsal/back.checks")],
      steps: to === null ? [] : out.steps.map(({ title }) => exchangeMembers(cluster, title, from, to)),
      isCertain,
    },
    clientAddress,
    ...(cluster.canary !== undefined && { hasCanary: true }),
    fingerprint: createHash("sha256")
      .update(JSON.stringify(["rehearsal", out.fingerprint, from, isCertain]))
      .digest("hex"),
  };
}

/** A switchover's advice to move the applications would be wrong for a leader that is about to return. */
function adaptWarning(warning: Message, from: string): Message {
  if (isSharedMessage(warning, "warning.clients-not-moved"))
    return createWarning("rehearsal/warning.clients-not-moved", ["clients-refused during-run"], { from });
  if (isSharedMessage(warning, "warning.address-not-moved"))
    return createWarning("rehearsal/warning.address-not-moved", ["clients-refused unchecked"], warning.facts);
  if (isSharedMessage(warning, "warning.logical-slots-stay"))
    return createWarning("rehearsal/warning.logical-slots-wait", ["replication-stops during-run"], warning.facts);
  return warning;
}

function describeWayBack({ from, to }: Route, isCertain: boolean): Message {
  if (to !== null) return createMessage("rehearsal/back.named", { from, to });
  return createMessage(isCertain ? "rehearsal/back.steered" : "rehearsal/back.elected", { from });
}

function exchangeMembers({ members }: Cluster, { code, facts }: Message, one: string, other: string): Message {
  const findNode = (name: string): string => members.find(({ member }) => member === name)?.node ?? name;
  const counterparts = new Map<unknown, string>([
    [findNode(one), findNode(other)],
    [findNode(other), findNode(one)],
    [one, other],
    [other, one],
  ]);
  const simplify = (text: string): string => `_${text.toLowerCase().replace(/[^a-z\d]+/g, "_")}_`;
  // A name that is derived from a member's, such as a slot's, is known only when the way back is planned.
  const isDerived = (value: MessageParam): boolean =>
    typeof value === "string" && [one, other].some((name) => simplify(value).includes(simplify(name)));
  const exchange = (value: MessageParam): MessageParam => counterparts.get(value) ?? (isDerived(value) ? "…" : value);
  return { code, facts: Object.fromEntries(Object.entries(facts).map(([name, value]) => [name, exchange(value)])) };
}
