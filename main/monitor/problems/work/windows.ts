// The maintenance windows that are open, and the findings that show them.
import { findSubjectHost } from "../../../../contract/logic/subjects";
import { findOpenInterval } from "../../../../contract/logic/windows";
import type { Assessment } from "../../../../contract/model/assessment";
import type { MaintenanceFacts } from "../../../../contract/model/finding-facts";
import type { Finding } from "../../../../contract/model/health";
import type { Cluster } from "../../../../contract/model/inventory";
import type { Maintenance } from "../../../../contract/model/maintenance";

export interface OpenWindow extends Pick<Maintenance, "node" | "sinceMs" | "untilMs" | "reason"> {
  /** Set if the window covers the whole cluster. `node` is then the cluster's name. */
  readonly isForCluster?: boolean;
  /** Such a window is also open on nights when nobody works. */
  readonly isRecurring?: boolean;
}

/** The active maintenance windows by host. */
export type MaintenanceByHost = ReadonlyMap<string, OpenWindow>;

/** Returns the windows that are open at `nowMs`, with those of a cluster. A host in several gets the one that began first. */
export function getActiveMaintenance(
  all: readonly Maintenance[],
  nowMs: number,
  cluster: Cluster | null = null,
): MaintenanceByHost {
  const ofHosts = all.filter(({ untilMs }) => untilMs > nowMs).map((one) => [one.node, one] as const);
  const open = [...ofHosts, ...(cluster === null ? [] : listSavedWindows(cluster, nowMs))];
  return new Map(open.toSorted(([, one], [, other]) => other.sinceMs - one.sinceMs));
}

function listSavedWindows({ name, nodes, windows = [] }: Cluster, nowMs: number): (readonly [string, OpenWindow])[] {
  return windows.flatMap((window) => {
    const interval = findOpenInterval(window, nowMs);
    if (interval === null) return [];
    const { node, reason } = window;
    const open = {
      node: node ?? name,
      isForCluster: node === null,
      isRecurring: window.recurrence !== null,
      sinceMs: interval.fromMs,
      untilMs: interval.untilMs,
      reason,
    };
    return nodes.filter((one) => node === null || one.node === node).map((one) => [one.node, open] as const);
  });
}

/** Selects the windows of the hosts that run the cluster's servers. */
export function selectOwnWindows({ members }: Pick<Assessment, "members">, all: MaintenanceByHost): MaintenanceByHost {
  return all.size === 0 ? all : new Map([...all].filter(([node]) => members.some((one) => one.node === node)));
}

export function describeWindows(
  windows: MaintenanceByHost,
  setAside: readonly Finding[],
  assessment: Assessment,
): Finding[] {
  return [...new Set(windows.values())].map(({ node, untilMs, sinceMs, reason, isForCluster }) => {
    const own = setAside.filter(
      ({ subject }) => isForCluster === true || findSubjectHost(subject, assessment) === node,
    );
    return {
      code: "assess/InMaintenance",
      level: "watch",
      subject: isForCluster ? { kind: "cluster" } : { kind: "node", node },
      facts: { node, untilMs, reason, count: own.length } satisfies MaintenanceFacts,
      evidence: [],
      firstSeenAt: sinceMs,
      causedBy: null,
      explainedBy: null,
    };
  });
}
