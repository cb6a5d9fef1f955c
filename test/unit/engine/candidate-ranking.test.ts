import { expect, it } from "vitest";
import { rankPromotionCandidates } from "../../../main/engine/shared/safety/candidate-ranking";

it("ranks candidates by whether they can be promoted, then by data, then by penalties in order", () => {
  const replicas = [
    { name: "paused", isPaused: true, position: 9, penalties: [0, 0] },
    { name: "behind", isPaused: false, position: 1, penalties: [0, 0] },
    { name: "first penalty", isPaused: false, position: 5, penalties: [1, 0] },
    { name: "second penalty", isPaused: false, position: 5, penalties: [0, 7] },
  ];
  const ranked = rankPromotionCandidates(replicas, {
    isPromotable: ({ isPaused }) => !isPaused,
    compareData: (one, other) => one.position - other.position,
    listPenalties: ({ penalties }) => penalties,
  });
  expect(ranked.map(({ name }) => name)).toEqual(["second penalty", "first penalty", "behind", "paused"]);
});
