// Knows from the hosts which servers have the start check, and warns of a cluster that could have it and does not.
import { findReadOnlyScope } from "../../../contract/logic/read-only";
import { listInstallableMembers } from "../../../contract/logic/start-check";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { Finding } from "../../../contract/model/health";
import type { Cluster, Member } from "../../../contract/model/inventory";
import type { MemberStartCheck, StartCheckStatus } from "../../../contract/model/start-check";
import { createInstalledCheckProbe, findSystemUnit } from "../../engines/shared/start/peer-check/installed";
import type { ProbeRunner } from "../../remote/probe/run-probes";
import type { LocalServices } from "../../services";
import type { SshConnectionPool } from "../../remote/ssh/access";
import { quoteShellArgs } from "../../remote/ssh/quote";

export interface StartCheckTracker {
  /** Reads the hosts now. */
  readonly read: (cluster: Cluster) => Promise<StartCheckStatus>;
  /** For a poll that has shown that the check could be installed. */
  readonly listFindings: (cluster: Cluster) => Promise<readonly Finding[]>;
  /** Makes the next poll read the hosts, because a run may have changed them. */
  readonly expire: (clusterId: string) => void;
}

interface TrackerDeps extends Pick<LocalServices, "clock" | "preferences" | "findCluster" | "getEngineForCluster"> {
  readonly access: SshConnectionPool;
  readonly take: ProbeRunner;
}

const readEveryMs = 60_000;

export function createStartCheckTracker(deps: TrackerDeps): StartCheckTracker {
  const lastReads = new Map<string, { readonly atMs: number; readonly members: readonly MemberStartCheck[] }>();

  async function readMember({ member, node, settings }: Member): Promise<MemberStartCheck> {
    const unit = findSystemUnit(String(settings["control"] ?? ""));
    if (unit === null) return { member, state: "unsupported" };
    const probe = createInstalledCheckProbe(unit);
    const reading = (await deps.take(deps.access.node(node), member, { probe }, new Map()))["probe"]?.reading;
    return { member, state: reading?.kind === "value" ? (reading.value as MemberStartCheck["state"]) : "unread" };
  }

  async function read(cluster: Cluster): Promise<StartCheckStatus> {
    const engine = deps.getEngineForCluster(cluster);
    const hasCheck = engine.recoveries.some((action) => engine.listRecoveryTraits(action).includes("start-check"));
    const members = hasCheck && cluster.members.length > 1 ? await Promise.all(cluster.members.map(readMember)) : [];
    lastReads.set(cluster.clusterId, { atMs: deps.clock.monotonicMs(), members });
    return { isDeclined: cluster.declinesStartCheck === true, members };
  }

  /** A poll never waits for a host that is away, and the check cannot be installed until it is back. */
  async function readIfDue(cluster: Cluster): Promise<readonly MemberStartCheck[]> {
    const last = lastReads.get(cluster.clusterId);
    const isDue = last === undefined || deps.clock.monotonicMs() - last.atMs >= readEveryMs;
    const areAllConnected = cluster.nodes.every(({ node }) => deps.access.node(node).state().state === "ready");
    return isDue && areAllConnected ? (await read(cluster)).members : (last?.members ?? []);
  }

  return {
    read,
    listFindings: async (polled) => {
      const cluster = deps.findCluster(polled.clusterId) ?? polled;
      if (cluster.declinesStartCheck === true || findReadOnlyScope(deps.preferences.read(), cluster) !== null)
        return [];
      return listStartCheckFindings(cluster.name, await readIfDue(cluster));
    },
    expire: (clusterId) => void lastReads.delete(clusterId),
  };
}

/** One installation covers all members, so there is at most one finding. */
export function listStartCheckFindings(name: string, members: readonly MemberStartCheck[]): readonly Finding[] {
  const lacking = listInstallableMembers(members);
  if (lacking.length === 0) return [];
  const isOnlyOutdated = lacking.every(({ state }) => state === "outdated");
  return [
    {
      code: isOnlyOutdated ? "safety/StartCheckOutdated" : "safety/StartCheckMissing",
      level: "watch",
      kind: "other",
      subject: { kind: "cluster" },
      facts: { members: formatNameList(lacking.map(({ member }) => member)), cluster: quoteShellArgs([name]) },
      evidence: [],
      firstSeenAt: 0,
      explainedBy: null,
    },
  ];
}
