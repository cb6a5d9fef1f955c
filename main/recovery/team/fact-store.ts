import type { Cluster } from "../../../contract/model/inventory";
import type { Clock } from "../../base/clock";
import { hasZeroExitCode } from "../../engines/shared/control/host-access";
import { settlesWithin } from "../../base/settles-within";
import type { SshConnectionPool } from "../../remote/ssh/access";
import { SshError } from "../../remote/ssh/ssh-error";
import { buildListFactsScript, buildReadOthersCommand, buildWriteFactsCommand, parseFactListing } from "./fact-files";
import { type ClusterFacts, type HostFact, hostFactSchema, maxFactAgeDays, mergeFacts } from "./fact-model";
import { type MachineIdentities, getFactScope } from "./references";

export interface FactDraft extends Pick<HostFact, "key" | "content"> {
  readonly isClosed?: boolean;
  readonly operator?: string;
}

/** Reads and writes the facts on a cluster's hosts, and remembers what it has read. */
export interface HostFactStore {
  readonly machines: MachineIdentities;
  recall(clusterId: string): ClusterFacts;
  /** The clusters for which a maintenance window has ever been read or written. */
  readonly maintainedClusterIds: ReadonlySet<string>;
  /** Resolves to true if at least half of the hosts that keep facts answered. */
  refresh(cluster: Cluster): Promise<boolean>;
  /** Resolves to true if a host stored the facts. Later refreshes write them to the hosts that lack them. */
  publish(cluster: Cluster, drafts: readonly FactDraft[]): Promise<boolean>;
}

interface FactStoreDeps {
  readonly access: Pick<SshConnectionPool, "node">;
  readonly clock: Clock;
  readonly computer: string;
  readonly getOperator: () => string;
}

const limits = { deadlineMs: 10_000, maxBytes: 256 << 10 };
const maxCopyCount = 5;
/** How long the other hosts may take once enough have answered, so that a lost host does not delay its failover. */
const graceMs = 500;
const repairEveryMs = 60_000;
const noFacts: ClusterFacts = { trusted: [], all: [] };

export function createHostFactStore({ access, clock, computer, getOperator }: FactStoreDeps): HostFactStore {
  const machines = new Map<string, string>();
  const known = new Map<string, ClusterFacts>();
  const maintainedClusterIds = new Set<string>();
  const published = new Map<string, readonly HostFact[]>();
  const otherFilesByPlace = new Map<string, string>();
  const writtenAtByPlace = new Map<string, number>();
  const recall = (clusterId: string): ClusterFacts => known.get(clusterId) ?? noFacts;
  const isCurrent = ({ at }: HostFact): boolean => clock.nowMs() - at < maxFactAgeDays * 86_400_000;

  function remember(clusterId: string, added: ClusterFacts): void {
    const merge = (part: keyof ClusterFacts) =>
      mergeFacts([...recall(clusterId)[part], ...added[part]]).filter(isCurrent);
    known.set(clusterId, { trusted: merge("trusted"), all: merge("all") });
    if (added.trusted.some(({ content }) => content.kind === "maintenance")) maintainedClusterIds.add(clusterId);
  }

  /** Every installation sorts the hosts alike. A host that has not been identified is included until it is. */
  function chooseHosts({ nodes }: Cluster): readonly string[] {
    const usable = nodes.map(({ node }) => node).filter((node) => access.node(node).state().state !== "broken");
    const identified = usable
      .filter((node) => machines.has(node))
      .toSorted((one, other) => ((machines.get(one) ?? "") < (machines.get(other) ?? "") ? -1 : 1));
    return [...identified.slice(0, maxCopyCount), ...usable.filter((node) => !machines.has(node))];
  }

  async function write(cluster: Cluster, node: string, facts: readonly HostFact[]): Promise<boolean> {
    writtenAtByPlace.set(`${cluster.clusterId} ${node}`, clock.monotonicMs());
    return hasZeroExitCode(
      await access.node(node).run(buildWriteFactsCommand(getFactScope(cluster, node), facts), limits),
    );
  }

  async function read(cluster: Cluster, node: string): Promise<boolean> {
    const { clusterId } = cluster;
    const [host, scope, place] = [access.node(node), getFactScope(cluster, node), `${clusterId} ${node}`];
    const own = parseFactListing((await host.read(buildListFactsScript(scope), limits)).stdout);
    if (own === null) return false;
    machines.set(node, own.machine);
    remember(clusterId, own);
    const { otherFiles } = own;
    if (otherFiles !== (otherFilesByPlace.get(place) ?? "")) {
      const others = parseFactListing((await host.run(buildReadOthersCommand(scope), limits)).stdout);
      if (others === null) return false;
      otherFilesByPlace.set(place, otherFiles);
      remember(clusterId, others);
    }
    const lacking = (published.get(clusterId) ?? []).filter(
      (fact) =>
        isCurrent(fact) && !own.trusted.some(({ key, revision }) => key === fact.key && revision >= fact.revision),
    );
    if (lacking.length > 0 && clock.monotonicMs() - (writtenAtByPlace.get(place) ?? -Infinity) > repairEveryMs)
      await write(cluster, node, lacking);
    return true;
  }

  return {
    machines,
    recall,
    maintainedClusterIds,
    refresh: (cluster) =>
      waitForHosts(
        chooseHosts(cluster).map((node) => read(cluster, node)),
        Math.min(cluster.nodes.length, maxCopyCount) / 2,
      ),
    publish: (cluster, drafts) => {
      if (drafts.length === 0) return Promise.resolve(true);
      const { clusterId } = cluster;
      const at = Math.round(clock.nowMs());
      const facts = drafts.map(({ key, content, isClosed = false, operator = getOperator() }): HostFact => {
        // The revision rises even if this computer's clock is behind the last writer's.
        const last = recall(clusterId).trusted.find((fact) => fact.key === key)?.revision ?? 0;
        const revision = Math.max(at, last + 1);
        return hostFactSchema.parse({ key, revision, at, operator, computer, isClosed, content });
      });
      published.set(clusterId, mergeFacts([...(published.get(clusterId) ?? []), ...facts]));
      remember(clusterId, { trusted: facts, all: facts });
      return waitForHosts(
        chooseHosts(cluster).map((node) => write(cluster, node, facts)),
        1,
      );
    },
  };
}

/** Resolves to whether enough requests succeeded. A host that SSH cannot reach counts as a failure. */
async function waitForHosts(requests: readonly Promise<boolean>[], neededCount: number): Promise<boolean> {
  let count = 0;
  let markEnough = (): void => undefined;
  const enough = new Promise<void>((resolve) => (markEnough = resolve));
  const all = Promise.all(
    requests.map(async (request) => {
      try {
        if ((await request) && (count += 1) >= neededCount) markEnough();
      } catch (error) {
        if (!(error instanceof SshError)) throw error;
      }
    }),
  );
  await Promise.race([all, enough.then(() => settlesWithin(all, graceMs))]);
  return count >= neededCount;
}
