// Reads what the questions need from one cluster's hosts and from the other features. It changes nothing.
import type { Assessment } from "../../../contract/model/assessment";
import type { BackupDiscovery } from "../../../contract/model/backups";
import type { Cluster } from "../../../contract/model/inventory";
import type { HostLabel } from "../../../contract/model/readiness";
import { searchForBackups, type BackupServices } from "../../monitor/backups/handlers";
import { catalogues } from "../../catalogue";
import type { ConnectionsAndCredentials } from "../../fleet/credentials/connections";
import { listBlindSpots } from "../../monitor/investigate/blind-spots";
import { RequestError } from "../../base/ipc/request-error";
import { dryRunRecoveries } from "../../recovery/preflight/preflight";
import type { Comparisons } from "../../monitor/verify/start";
import type { ComparisonStore } from "../../monitor/verify/store";
import { checkedRecoveryTraits } from "./answers/recovery";
import type { Attempt, PlanFacts, ReadinessFacts } from "./facts";
import type { Survey } from "./survey";
import { runLossTrials } from "./predict";
import { listExpectedMembers, readBoot } from "./boot-state";
import { readDuties } from "./duties/read";
import { inspectNextBoots } from "./next-boot";
import { shareReads, type SharedReads } from "../../remote/ssh/shared-reads";

export interface ReadinessDeps extends BackupServices, Pick<ConnectionsAndCredentials, "prompts" | "resolve"> {
  readonly comparing: Comparisons;
  readonly comparisons: ComparisonStore;
}

export async function collectFacts(
  deps: ReadinessDeps,
  survey: Survey,
  cluster: Cluster,
  labels: readonly HostLabel[],
): Promise<ReadinessFacts> {
  const { clusterId } = cluster;
  // The dry runs come first, because they wait for the logins, which may need the operator.
  const plans = await attempt(() => readPlanFacts(deps, survey, cluster));
  const [seen, observed, domains] = await Promise.all([
    survey.observe(cluster),
    survey.observeRequired(cluster),
    survey.listDomains(cluster, labels),
  ]);
  const hosts = new Set(domains.flatMap(({ nodes }) => nodes));
  const [boots, backupSearch, verification, drift, duties, blindSpots] = await Promise.all([
    Promise.all(listExpectedMembers(cluster, seen.assessment).map((member) => readBoot(deps, member))),
    searchUnlessKnown(deps, cluster, seen.assessment),
    deps.comparing.requests["verify:read"]({ clusterId }),
    attempt(() => deps.comparing.readDrift(cluster)),
    readDuties(deps, [...hosts]),
    listBlindSpots(deps, cluster),
  ]);
  const required = [...observed.values()].filter((one) => one.cluster.clusterId !== clusterId);
  const trials = await runLossTrials(deps, required, hosts);
  return {
    ...seen,
    requiredFailoverBlockers: trials.failoverBlockers,
    requiredConnections: trials.connections,
    ...{ observed, domains, plans, boots, backupSearch, verification, drift, duties, blindSpots },
    runs: deps.runner.runs(clusterId),
    nowMs: deps.clock.nowMs(),
    hasMessage: (code) => Object.hasOwn(catalogues.en, code),
  };
}

/** A refusal, such as during a recovery, leaves the other questions answered. */
async function attempt<T>(read: () => Promise<T>): Promise<Attempt<T>> {
  try {
    return { value: await read() };
  } catch (error) {
    if (error instanceof RequestError) return { problem: error.sentence };
    throw error;
  }
}

async function readPlanFacts(deps: ReadinessDeps, survey: Survey, cluster: Cluster): Promise<PlanFacts> {
  const reads: SharedReads = new Map();
  const { preflight, readings, connections } = await dryRunRecoveries(deps, cluster, {
    reads,
    isWanted: ({ automatic, traits }) =>
      automatic?.kind === "start" || checkedRecoveryTraits.some((trait) => traits?.includes(trait)),
  });
  const expected = listExpectedMembers(cluster, (await survey.observe(cluster)).assessment).map(({ member }) => member);
  const running = readings.filter(({ memberConfig }) => expected.includes(memberConfig.member));
  return deps.getEngineForCluster(cluster).open(async (engine) => {
    const snapshot = engine.reading.snapshot(readings);
    return {
      preflight,
      connections,
      nextBoots: await inspectNextBoots({ ...deps, access: shareReads(deps.access, reads) }, engine, snapshot, running),
      clients: engine.clients?.describePath?.(snapshot) ?? { kind: "by-protocol" },
      failoverTools: engine.model.listFailoverTools?.(snapshot) ?? [],
      startingReadOnly: engine.model.listStartingReadOnly?.(snapshot) ?? [],
    };
  });
}

function searchUnlessKnown(
  deps: ReadinessDeps,
  cluster: Cluster,
  { backups }: Assessment,
): Promise<Attempt<BackupDiscovery>> | null {
  return backups?.sources.length === 0 ? attempt(() => searchForBackups(deps, cluster, [])) : null;
}
