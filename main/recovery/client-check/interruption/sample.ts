// Reads whether clients can write, many times a second. A sample is a poll that reuses every slow reading.
import { readFacts } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Cluster } from "../../../../contract/model/inventory";
import type { QuotedFindingFacts } from "../../../../contract/model/message-facts";
import type { Clock } from "../../../base/clock";
import type { AnyEngine } from "../../../engines/api/engine";
import { findClientAddressFault } from "../../../engines/shared/client-routing/client-address";
import { pollClusterMembers, type ClusterPollResults } from "../../../fleet/inventory/gather";
import type { ProbeRunner } from "../../../remote/probe/run-probes";
import { createSnapshotConditionChecker } from "../../runner/execute/observe";
import type { SshConnectionPool } from "../../../remote/ssh/access";
import { judgeClients } from "./clients";
import type { ServiceSampler } from "./measure";

interface SamplerDeps {
  readonly clock: Clock;
  readonly access: SshConnectionPool;
  readonly take: ProbeRunner;
}

/** `group` has the members of which one must lead. It is empty if the service has no single leader. */
export function createServiceSampler(
  deps: SamplerDeps,
  anyEngine: AnyEngine,
  cluster: Cluster,
  group: readonly string[],
): ServiceSampler {
  let previous: ClusterPollResults<never, never> | null = null;
  let changedAt = -Infinity;
  return () =>
    anyEngine.open(async (engine) => {
      const startedAt = deps.clock.nowMs();
      const seen = await pollClusterMembers(deps, engine, cluster.members, previous as never, "cycle", changedAt);
      const endedAt = deps.clock.nowMs();
      previous = seen as never;
      const snapshot = engine.reading.snapshot(seen.members);
      const observation = createSnapshotConditionChecker(engine, snapshot);
      const leaders = observation.listLeaders().filter((member) => group.includes(member));
      const leader = leaders.length === 1 ? (leaders[0] ?? null) : null;
      const fault =
        leader === null && group.length > 0
          ? createMessage("rehearsal/no-leader")
          : (findCriticalFinding(observation.describeSuccess()) ?? findClientAddressFault(snapshot, engine.id));
      // A cached reading must not prolong a fault.
      if (fault !== null) changedAt = endedAt;
      return { startedAt, endedAt, leader, fault, leaders, clients: judgeClients(engine, snapshot, group) };
    });
}

/** Returns the confirmed critical finding that a run's verdict would name. */
export function findCriticalFinding({ code, facts }: Message): Message | null {
  return code === "recovery/done-still-critical"
    ? { code: readFacts<QuotedFindingFacts>(facts).finding ?? "", facts }
    : null;
}
