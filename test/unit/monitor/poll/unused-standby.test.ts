import { expect, it } from "vitest";
import { createActivityProbes } from "../../../../main/engines/postgresql/server/activity/record";
import { isReusable } from "../../../../main/remote/probe/reuse";

it.each([
  ["is kept while it has no client", {}, true],
  ["is read once it has a client", { clients: ["reports"] }, false],
  ["is read once it is promoted", { isInRecovery: false }, false],
  ["is read after five minutes", { ageMs: 300_000 }, false],
])("an unused standby's catalogue %s", (_name, { clients = [], isInRecovery = true, ageMs = 90_000 }, isKept) => {
  const toReading = (value, takenAt = ageMs) => ({ kind: "value", value, evidence: { takenAt } });
  const earlier = toReading({ isUnused: true, isCheap: true, interruption: null }, 0);
  const others = { state: toReading({ isInRecovery }), sessions: toReading({ clients }) };
  expect(isReusable(createActivityProbes("postgresql", {}).catalogue, earlier, ageMs, others, others)).toBe(isKept);
});
