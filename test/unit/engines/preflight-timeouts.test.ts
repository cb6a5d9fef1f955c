import { expect, it } from "vitest";
import { withholdVerdictsAfterTimeout } from "../../../main/recovery/preflight/timeouts";
import { getCaseEngine } from "../../../tools/gallery/recorded-fleet";
import { replayCase } from "../../../tools/record/case";

const results = {
  problems: [],
  recoveries: ["blocked", "partly", "would-work"].map((status) => ({
    action: status,
    status,
    checks: [],
    reasons: [],
  })),
};
const replay = (name) => getCaseEngine(`yarn/${name}`).open((engine) => replayCase(engine, name));

it("a host that timed out blocks no recovery, and is named", () => {
  const { problems, recoveries } = withholdVerdictsAfterTimeout(results, replay("one-node-silent"));
  expect(recoveries.map(({ status }) => status)).toEqual(["not-checked", "not-checked", "would-work"]);
  expect(problems).toEqual([{ code: "discover/preflight.timed-out", facts: { nodes: "y1, y2" } }]);
});

it("the verdicts stand if every host has answered", () => {
  expect(withholdVerdictsAfterTimeout(results, replay("leader-killed"))).toBe(results);
});

it("a check that timed out after the poll blocks no recovery either", () => {
  const checks = [{ blockers: [{ code: "ssh/deadline", facts: { node: "y3" } }] }];
  const slow = { problems: [], recoveries: [{ status: "blocked", checks, reasons: [] }] };
  expect(withholdVerdictsAfterTimeout(slow, replay("leader-killed"))).toMatchObject({
    problems: [{ facts: { nodes: "y3" } }],
    recoveries: [{ status: "not-checked" }],
  });
});
