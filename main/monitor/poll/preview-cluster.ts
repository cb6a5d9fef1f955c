import type { Assessment } from "../../../contract/model/assessment";
import type { Cluster, DiscoveredCluster } from "../../../contract/model/inventory";
import { assessPoll } from "../assess/assess";
import { hostMonitoringEngine } from "../../engines/registry";
import { pollClusterMembers } from "../../fleet/inventory/gather";
import { createProbeRunner } from "../../remote/probe/run-probes";
import { buildProblemsAlone } from "../problems/build";
import type { Services } from "../../services";

/** Assesses a cluster that is not saved, over the connections that its discovery left open. Stores and alerts nothing. */
export function previewCluster(deps: Services, discovered: DiscoveredCluster): Promise<Assessment> {
  const { suggestedName: name, nodes, members } = discovered;
  const startedAt = deps.clock.nowMs();
  const cluster: Cluster = { clusterId: "", name, engine: discovered.engine, nodes, members, addedAt: startedAt };
  const reader = { access: deps.access, take: createProbeRunner(deps) };
  return deps.getEngineForCluster(cluster).open(async (engine) => {
    const polled = await pollClusterMembers(reader, engine, members, null);
    const takenAt = deps.clock.nowMs();
    const poll = hostMonitoringEngine.open((host) =>
      assessPoll({
        cluster,
        engine,
        members: polled.members,
        host,
        hosts: [],
        transports: new Map(),
        evidence: [...polled.taken.values()].map(({ reading }) => reading.evidence),
        previous: null,
        cycle: 1,
        takenAt,
        tookMs: takenAt - startedAt,
        staleAfter: () => 0,
      }),
    );
    return buildProblemsAlone(poll);
  });
}
