import { expect, it } from "vitest";
import { defineEngine } from "../../../main/engines/api/engine";
import { appendFindings, prefixFindings } from "../../../main/engines/api/findings";
import { emptyEngineDefaults } from "../../support/empty-engine";

const find = () => [];
const open = (findings) =>
  defineEngine({
    ...emptyEngineDefaults,
    health: { ...emptyEngineDefaults.health, findings, diagnostics: {} },
    recovery: { ...emptyEngineDefaults.recovery, actions: [] },
  }).open((engine) => engine);
const lost = { level: "critical", kind: "data", traits: ["interruption"], consequences: [], find };

it("an engine changes only the fields that it gives for a shared finding", () => {
  const own = { "fake/Lost": { consequences: ["data-lost now"], checks: "states-its-cause" } };
  const engine = open(appendFindings(own, prefixFindings("fake", { Lost: lost })));
  expect(engine.health.rules).toMatchObject([{ code: "fake/Lost", level: "critical", kind: "data", find }]);
  expect(engine.traits["fake/Lost"]).toEqual(["interruption"]);
  expect(engine.health.consequences["fake/Lost"]).toEqual(["data-lost now"]);
  expect(engine.health.diagnostics.investigations).toEqual({ "fake/Lost": "states-its-cause" });
});

it("rules run in the order of their declarations, which a changed field does not alter", () => {
  const own = {
    "fake/Shared": { traits: [] },
    "fake/Second": lost,
    "fake/Added": lost,
    "assess/RequestsSlow": { checks: [] },
  };
  const { health } = open(appendFindings(own, { "fake/Earlier": lost, "fake/Shared": lost }));
  expect(health.rules.map(({ code }) => code)).toEqual(["fake/Second", "fake/Added", "fake/Earlier", "fake/Shared"]);
});
