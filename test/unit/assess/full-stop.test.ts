import { expect, it } from "vitest";
import { getFindingMessage } from "../../../contract/logic/findings";
import { assessAltered } from "../../support/altered";

it.each([
  ["patroni", "all-stopped", "assess/start-in-order"],
  ["postgresql", "primary-killed", "postgresql/NoPrimary.remedy"],
])("the remedy for %s in the case %s is %s", (engine, name, remedy) => {
  const [outage] = assessAltered(engine, name, (raw) => raw).findings;
  expect(getFindingMessage(outage, () => true, "remedy").code).toBe(remedy);
});
