// The two plans that switch a canary on and off. An engine supplies their steps.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Engine } from "../../../engines/api/engine";
import type { SettingFields } from "../../../engines/api/member";
import { mergePartialRecoveryPlans } from "../../../engines/api/plan-parts";
import type { PlanLookup } from "../../../engines/api/recovery";
import { cannotConnect, createConnectionProbe } from "../../../remote/probe/parse/connection-outcomes";
import type { Probes } from "../../../remote/probe/probe";
import type { ComposedRecovery } from "../../runner/plan/composed";
import { listOtherHosts } from "../connect/schedule";

const withoutCanary = mergePartialRecoveryPlans({ blockers: [createMessage("access/canary.none")] });

export const canaryInstallation: ComposedRecovery = {
  action: "access/install-canary",
  traits: ["installs-canary"],
  baseEffect: "change",
  plan: (engine, snapshot, lookUp = () => null) => {
    if (engine.clients?.canary === undefined) return withoutCanary;
    const planned = engine.clients.canary.planInstallation(snapshot, lookUp);
    const obstacle = (planned.blockers ?? []).length === 0 ? findClosedWay(engine, snapshot, lookUp) : null;
    return mergePartialRecoveryPlans(planned, { blockers: obstacle === null ? [] : [obstacle] });
  },
};

export const canaryRemoval: ComposedRecovery = {
  action: "access/remove-canary",
  traits: ["removes-canary"],
  baseEffect: "change",
  plan: ({ clients }, snapshot, lookUp = () => null) =>
    clients?.canary === undefined
      ? withoutCanary
      : mergePartialRecoveryPlans(clients.canary.planRemoval(snapshot, lookUp)),
};

/** A port may be closed to the members on purpose, and the canary could then never write. */
function findClosedWay<F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  snapshot: S,
  lookUp: PlanLookup,
): Message | null {
  const route = engine.clients?.canary?.createRouter()(snapshot);
  const lane = route?.kind === "open" ? route.lanes[0] : undefined;
  const server = lane?.clientAddress ?? lane?.writers[0];
  const [, host, port] = /^\[?(.+?)\]?:(\d+)$/.exec(server?.address ?? "") ?? [];
  if (server === undefined || host === undefined) return null;
  const nodes = [...new Set(engine.views.members(snapshot).map(({ node }) => node))];
  const testers = nodes.length === 1 ? nodes : listOtherHosts(server.node, { nodes }).slice(0, 2);
  const probe = createConnectionProbe({ host, port: Number(port) }, engine.clients?.greeting);
  const isClosedTo = (tester: string): boolean => {
    const tried = lookUp(tester, probe);
    return tried?.kind === "value" && cannotConnect(tried.value);
  };
  const facts = { address: server.address, testers: testers.join(", ") };
  return testers.every(isClosedTo) ? createMessage("access/canary.no-way", facts) : null;
}
