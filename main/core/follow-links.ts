import type { ClusterSummary } from "../../contract/assessment";
import type { Monitor } from "../monitor/monitor";
import type { Runner } from "../recovery/runner";
import type { LinkState } from "../ssh/access";

interface LinkParts {
  readonly fleet: () => Iterable<Pick<ClusterSummary, "clusterId" | "nodes">>;
  readonly monitor: Pick<Monitor, "hasten">;
  readonly runner: Pick<Runner, "hostIsBack">;
}

/** A host that is lost has its clusters read soon; one that is back may settle what its loss left in doubt. */
export function followLinks({
  fleet,
  monitor,
  runner,
}: LinkParts): (node: string, link: Pick<LinkState, "state">) => void {
  const lost = new Set<string>();
  const clustersOn = (node: string): readonly string[] =>
    [...fleet()].filter(({ nodes }) => nodes.includes(node)).map(({ clusterId }) => clusterId);
  return (node, { state }) => {
    if (state === "broken" && !lost.has(node)) {
      lost.add(node);
      for (const clusterId of clustersOn(node)) monitor.hasten(clusterId);
    }
    if (state === "ready" && lost.delete(node))
      // The run stays in doubt then, with its button.
      for (const clusterId of clustersOn(node)) runner.hostIsBack(clusterId).catch(console.error);
  };
}
