// Keeps a canary's requests out of the load that the servers report.
import type { Evidence } from "../../../../contract/model/metric";
import type { ServerActivity } from "../../../engines/api/activity";

export interface RequestCounts {
  count(this: void, member: string): void;
  /** Adds the canary's requests to those that the activity counts as Evenkeel's own. */
  addTo(server: ServerActivity): ServerActivity;
}

export function createRequestCounts(): RequestCounts {
  const counts = new Map<string, number>();
  /** A reading serves several polls, and must keep the count of its own time. */
  const countsAtReading = new WeakMap<Evidence, Evidence>();

  function addCount({ member, countsOwnRequests, counters: { evidence } }: ServerActivity): Evidence {
    const { ownRequests = 0, ownFailures = 0 } = countsOwnRequests ? evidence : {};
    return { ...evidence, ownRequests: ownRequests + (counts.get(member) ?? 0), ownFailures };
  }

  return {
    count: (member) => void counts.set(member, (counts.get(member) ?? 0) + 1),
    addTo: (server) => {
      if (!counts.has(server.member)) return server;
      const evidence = countsAtReading.get(server.counters.evidence) ?? addCount(server);
      countsAtReading.set(server.counters.evidence, evidence);
      return { ...server, countsOwnRequests: true, counters: { ...server.counters, evidence } };
    },
  };
}
