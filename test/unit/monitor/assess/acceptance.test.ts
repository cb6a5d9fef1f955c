import { describe, expect, it } from "vitest";
import { identifyWarning } from "../../../../contract/logic/acceptance";
import {
  digestKey,
  findAcceptance,
  getFindingSubject,
  separateAccepted,
} from "../../../../main/monitor/assess/acceptance";

const subject = { kind: "member", member: "g1" };
const warning = {
  code: "x/NotDurable",
  kind: "other",
  level: "watch",
  subject,
  facts: { settings: "a = 0", ageMs: 1 },
};
const other = { ...warning, code: "x/Other" };
const accept = (finding, untilMs = null) => ({ key: identifyWarning(finding), untilMs });
const isAccepted = (finding, ...inForce) => separateAccepted([finding], inForce).open.length === 0;

describe("a warning's acceptance", () => {
  it("holds while only numbers change", () => {
    expect(isAccepted({ ...warning, facts: { ageMs: 2, settings: "a = 0" } }, accept(warning))).toBe(true);
  });

  it.each([
    { level: "degraded" },
    { facts: { settings: "a = 0, b = 0" } },
    { subject: { kind: "member", member: "g2" } },
  ])("lapses with %j", (change) => expect(isAccepted({ ...warning, ...change }, accept(warning))).toBe(false));
});

it("accepts an event of any level, but not the next one", () => {
  const event = (dismissalCode) => ({ ...warning, level: "critical", facts: { dismissalCode } });
  expect(["a@1", "a@2"].map((code) => isAccepted(event(code), { key: "event a@1", untilMs: null }))).toEqual([
    true,
    false,
  ]);
});

it("applies an earlier version's accepted difference to its finding, under any leader", () => {
  const stored = { key: "difference 5c1f09ab", covers: [digestKey('["g1","shortfall=x/differs","value=50"]')] };
  const differs = (currentLeader, value) => ({ ...warning, facts: { currentLeader, shortfall: "x/differs", value } });
  expect([differs("g2", 50), differs("g3", 50), differs("g2", 40)].map((one) => isAccepted(one, stored))).toEqual([
    true,
    true,
    false,
  ]);
});

describe("a risk that rests on findings", () => {
  const restOn = (...findings) => ({
    key: "risk backup-1",
    restsOn: findings.flatMap((one) => getFindingSubject(one).restsOn),
  });

  it("is accepted when all of them are, until the first of those acceptances ends", () => {
    expect(findAcceptance(restOn(warning, other), [accept(warning)])).toBeNull();
    expect(findAcceptance(restOn(warning, other), [accept(other, 5), accept(warning)]).untilMs).toBe(5);
  });

  it("accepts them, and counts again when another joins them", () => {
    const stored = { key: "risk backup-1", covers: restOn(warning).restsOn.flat(), untilMs: null };
    expect([isAccepted(warning, stored), isAccepted(other, stored)]).toEqual([true, false]);
    expect(findAcceptance(restOn(warning), [stored])).toBe(stored);
    expect(findAcceptance(restOn(warning, other), [stored])).toBeNull();
  });

  it("keeps the acceptance that an earlier version stored by its code", () => {
    expect(findAcceptance(restOn(warning), [{ key: "risk backup-1", untilMs: 5 }])).not.toBeNull();
  });
});
