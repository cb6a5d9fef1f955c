import { expect, it } from "vitest";
import { planPlatform } from "../../../../main/operations/platform/plan";
import { buildCaseAssessment } from "../../../../tools/gallery/recorded-fleet";

it.each([
  [1, false],
  [3, true],
])("after %d failed polls, a start leaves the cluster out: %s", async (failedCount, isLeftOut) => {
  const read = buildCaseAssessment("zookeeper/healthy", 0);
  const unread = {
    ...read,
    members: read.members.map((one) => ({ ...one, role: { state: "missing" } })),
    nodes: read.nodes.map((one) => ({ ...one, reachability: { state: "unreachable" } })),
  };
  const polls = [...Array(failedCount).fill(unread), read];
  const deps = {
    poll: () => Promise.resolve(polls.shift()),
    pause: () => Promise.resolve(),
    plannedStops: { find: () => undefined },
    newId: () => "plan",
    nowMs: () => 0,
  };
  const graph = { clusters: [{ clusterId: "z", name: "z" }], listRequired: () => [] };
  expect((await planPlatform(deps, graph, "start")).stages).toMatchObject([{ isLeftOut }]);
});
