import { expect, it } from "vitest";
import { createConnectionListener } from "../../../../main/app/core/connection-listener";

it("losing a host speeds up polling of its clusters, and its return triggers one check of their in-doubt runs", () => {
  const reported: string[] = [];
  const changed = createConnectionListener({
    fleet: () => [
      { clusterId: "orders", nodes: ["a"] },
      { clusterId: "users", nodes: ["b"] },
    ],
    monitor: { expeditePoll: (clusterId) => void reported.push(`read ${clusterId}`) },
    runner: { hostIsBack: (clusterId) => Promise.resolve(void reported.push(`settle ${clusterId}`)) },
  });
  for (const state of ["connecting", "ready", "broken", "broken", "ready", "ready"] as const) changed("a", { state });
  expect(reported).toEqual(["read orders", "settle orders"]);
});
