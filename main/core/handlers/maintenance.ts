import type { Assessment } from "../../../contract/model/assessment";
import type { EventPayload } from "../../../contract/ipc/channels";
import type { Cluster } from "../../../contract/model/inventory";
import type { HostPlan, Maintenance } from "../../../contract/model/maintenance";
import { sentence } from "../../../contract/i18n/message";
import type { ClusterChange } from "../../../contract/model/settings";
import type { Document } from "../../store/durable-file";
import { RequestError, type Handlers } from "../ipc/dispatch";
import { actsAway, actsBack, neededBy, planAll, runAll, whyStillNeeded, type HostPlanParts } from "./host-plan";

export interface MaintenanceParts extends HostPlanParts {
  readonly operator: string;
  readonly document: Document<Maintenance[]>;
  readonly clusters: () => readonly Cluster[];
  readonly latest: (clusterId: string) => Assessment | null;
  /** Writes a change to the audit log before it is applied. Throws if the write fails. */
  readonly note: (cluster: string, subject: string, changes: ClusterChange["changes"]) => void;
  /** Triggers a new assessment of the given clusters. */
  readonly changed: (clusters: readonly Cluster[]) => void;
  readonly announce: (all: EventPayload<"maintenance:changed">) => void;
}

type Requests = `maintenance:${"list" | "begin" | "end" | "plan" | "approve"}`;

const rolesKeptMs = 3_600_000;

/** Creates the request handlers for host maintenance windows, each of which has an end time and a reason. */
export function createMaintenanceDesk(parts: MaintenanceParts): Pick<Handlers, Requests> {
  const { document, clock } = parts;
  const concerned = (node: string): readonly Cluster[] =>
    parts.clusters().filter(({ nodes }) => nodes.some((one) => one.node === node));
  const textOf = (one: Maintenance | undefined): string | null =>
    one === undefined ? null : `until ${new Date(one.untilMs).toISOString()}: ${one.reason}`;

  async function change(node: string, to: Maintenance | null): Promise<Maintenance[]> {
    const clusters = concerned(node);
    const all = await document.update((now) => {
      const before = now.find((one) => one.node === node);
      for (const { name } of clusters)
        parts.note(name, node, [{ name: "maintenance", before: textOf(before), after: textOf(to ?? undefined) }]);
      return [...now.filter((one) => one.node !== node), ...(to === null ? [] : [to])];
    });
    parts.changed(clusters);
    parts.announce(all);
    return all;
  }

  /**
   * The roles that each host's servers had before the host was drained. They are recorded even if the drain did not
   * finish.
   */
  const handedOver = new Map<string, Pick<Maintenance, "sinceMs" | "roles">>();

  function rolesBefore(node: string): Pick<Maintenance, "sinceMs" | "roles"> {
    const [clusters, nowMs, kept] = [concerned(node), clock.nowMs(), handedOver.get(node)];
    if (clusters.length === 0) throw new RequestError("not-found", sentence("request/node-unknown", { node }));
    // Extending a maintenance window preserves its original start time and recorded roles.
    const going = document.read().find((one) => one.node === node && one.untilMs > nowMs);
    const lately = kept !== undefined && nowMs - kept.sinceMs < rolesKeptMs ? kept : undefined;
    return going ?? lately ?? { sinceMs: nowMs, roles: rolesOn(node, clusters, parts.latest) };
  }

  const begin: Handlers["maintenance:begin"] = ({ node, forMs, reason }) => {
    const { sinceMs, roles } = rolesBefore(node);
    handedOver.delete(node);
    return change(node, { node, sinceMs, untilMs: clock.nowMs() + forMs, reason, operator: parts.operator, roles });
  };

  const planned = new Map<string, { readonly plan: HostPlan; readonly isAway: boolean }>();

  return {
    "maintenance:list": () => Promise.resolve([...document.read()]),
    "maintenance:begin": begin,
    "maintenance:end": ({ node }) => change(node, null),
    "maintenance:plan": async ({ node, way }) => {
      const seen = await parts.readNow(concerned(node));
      const known = document.read().filter((one) => one.node === node);
      const acts = way === "away" ? actsAway(seen, node, clock.nowMs()) : known.flatMap((one) => actsBack(seen, one));
      const plan = await planAll(parts, concerned(node), acts);
      if (way === "away") plan.objections.push(...neededBy(seen, node, clock.nowMs()));
      planned.set(node, { plan, isAway: way === "away" });
      return plan;
    },
    "maintenance:approve": async ({ hostPlanId, typed, ...wish }) => {
      const { node, reason } = wish;
      const kept = planned.get(node);
      if (kept?.plan.hostPlanId !== hostPlanId) throw new RequestError("not-found", sentence("recovery/plan-gone"));
      const refusal = typed === node ? kept.plan.objections[0]?.reason : sentence("recovery/not-confirmed");
      if (refusal !== undefined) throw new RequestError("refused", refusal);
      planned.delete(node);
      if (!kept.isAway) return runAll(parts, kept.plan, reason);
      handedOver.set(node, rolesBefore(node));
      const problem = (await runAll(parts, kept.plan, reason)) ?? (await whyStillNeeded(parts, concerned(node), node));
      if (problem === null) await begin(wish);
      return problem;
    },
  };
}

function rolesOn(node: string, clusters: readonly Cluster[], latest: MaintenanceParts["latest"]): Maintenance["roles"] {
  return clusters.flatMap(({ clusterId }) =>
    (latest(clusterId)?.members ?? []).flatMap(({ member, node: at, role }) =>
      at === node && role.state === "known" ? [{ clusterId, member, role: String(role.value) }] : [],
    ),
  );
}
