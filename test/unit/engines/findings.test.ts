import { expect, it } from "vitest";
import { defineEngine } from "../../../main/engines/api/engine";
import { declareFindings } from "../../../main/engines/shared/findings";
import { emptyEngineDefaults } from "../../support/empty-engine";

const find = () => [];
const open = (findings) =>
  defineEngine({
    ...emptyEngineDefaults,
    findings,
    health: [{ code: "fake/Lost", find }],
    diagnostics: {},
    recoveries: [],
  }).open((engine) => engine);

it("an engine changes only the fields that it gives for a shared finding", () => {
  const shared = { Lost: { level: "critical", kind: "data", traits: ["interruption"], consequences: [] } };
  const own = { "fake/Lost": { consequences: ["data-lost now"], checks: "states-its-cause" } };
  const engine = open(declareFindings("fake", own, shared));
  expect(engine.health).toEqual([{ code: "fake/Lost", level: "critical", kind: "data", find }]);
  expect(engine.traits["fake/Lost"]).toEqual(["interruption"]);
  expect(engine.consequences["fake/Lost"]).toEqual(["data-lost now"]);
  expect(engine.diagnostics.investigations).toEqual({ "fake/Lost": "states-its-cause" });
});

it("a rule without a declaration is refused", () => {
  expect(() => open({})).toThrow("fake/Lost");
});
