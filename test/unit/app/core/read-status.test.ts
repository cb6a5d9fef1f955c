import { expect, it } from "vitest";
import { sampleClusters } from "../../../../main/app/core/handlers/read-status";

/** Each cluster has one host of its own name, whose login ends during the given round of polls. */
async function countSamples(loginRounds, isEverRead = true) {
  const counts = Object.fromEntries(Object.keys(loginRounds).map((name) => [name, 0]));
  const states = new Map();
  let round = 0;
  const monitor = {
    sample: async (name) => {
      const startRound = round;
      counts[name] += 1;
      states.set(name, isEverRead && loginRounds[name] <= startRound ? "reachable" : "connecting");
      await Promise.resolve();
      round = startRound + 1;
    },
    latest: (name) => ({ nodes: [{ node: name, reachability: { state: states.get(name) } }] }),
  };
  const access = {
    node: (name) => ({ state: () => ({ state: loginRounds[name] <= round ? "ready" : "connecting" }) }),
  };
  const follower = { catchUp: () => Promise.resolve(false) };
  await sampleClusters({ core: { watch: false }, monitor, access, follower }, Object.keys(loginRounds));
  return counts;
}

it("polls a cluster again whose login waited for its turn, and no other", async () => {
  expect(await countSamples({ first: 0, queued: 1, last: 2, down: Infinity })).toEqual({
    first: 1,
    queued: 2,
    last: 2,
    down: 1,
  });
});

it("ends although a host loses its connection in every poll", async () => {
  expect(await countSamples({ flapping: 0 }, false)).toEqual({ flapping: 2 });
});
