import { expect, it } from "vitest";
import { checkLossClaims, type LossClaim } from "../../../tools/drill/sequences/loss-claims";

const write = (id: number, host: string) => ({ id, host, sentAt: id, acknowledgedAt: id });
const none = { answer: "none", amount: null } as const;
const lost = (count: number, isLowerBound = false) =>
  ({ answer: "lost", amount: { count, unit: "transactions", isLowerBound } }) as const;

/** `a` acknowledges the writes 1 to 5 and does not answer write 6. Then `b` takes over with the first `keptCount`. */
function check(said: Pick<LossClaim, "answer" | "amount">, keptCount: number) {
  const ids = new Set([1, 2, 3, 4, 5, 6].slice(0, keptCount));
  const [checked] = checkLossClaims([{ ...said, successor: "b", atMs: 10, endedAtMs: 20 }], {
    writes: [...[1, 2, 3, 4, 5].map((id) => write(id, "a")), write(30, "b")],
    unanswered: [write(6, "a")],
    surveys: [{ atMs: 21, servers: new Map([["b", { ids, isLeader: true }]]), impaired: new Set() }],
  });
  return checked;
}

it.each([
  ["nothing, with three writes missing", none, 2],
  ["a loss, with no write missing", lost(1), 6],
  ["a loss without an amount, with no write missing", { answer: "lost", amount: null } as const, 6],
  ["too small an amount", lost(2), 2],
  ["too large an amount", lost(5), 2],
  ["too large a lower bound", lost(5, true), 2],
])("fails on a claim of %s", (_what, said, keptCount) => {
  expect(check(said, keptCount)?.violation?.invariant).toBe("claims of loss are true");
});

it.each([
  ["nothing", none, 5],
  ["exact amount", lost(3), 2],
  ["exact amount", lost(4), 2],
  ["lower bound", lost(1, true), 2],
  ["not known", { answer: "unknown", amount: null } as const, 2],
])("accepts a true claim: %s", (kind, said, keptCount) => {
  expect(check(said, keptCount)).toEqual({ kind, lostCount: 5 - keptCount, violation: null });
});

it("charges a lost write only to the change of leader that lost it", () => {
  const survey = (atMs: number, host: string, ids: number[]) => ({
    atMs,
    servers: new Map([[host, { ids: new Set(ids), isLeader: true }]]),
    impaired: new Set<string>(),
  });
  const claims = [
    { ...lost(1), successor: "b", atMs: 10, endedAtMs: 20 },
    { ...none, successor: "c", atMs: 40, endedAtMs: 50 },
  ];
  const checked = checkLossClaims(claims, {
    writes: [write(1, "a"), write(2, "a"), write(30, "b")],
    unanswered: [],
    surveys: [survey(21, "b", [1]), survey(51, "c", [1, 30])],
  });
  expect(checked).toMatchObject([
    { lostCount: 1, violation: null },
    { lostCount: 0, violation: null },
  ]);
});
