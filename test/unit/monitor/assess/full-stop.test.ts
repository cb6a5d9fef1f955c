import { expect, it } from "vitest";
import { getFindingMessage } from "../../../../contract/logic/findings";
import { adviseClusterStart } from "../../../../main/monitor/assess/full-stop";
import { assessAltered } from "../../../support/altered";

it.each([
  ["patroni", "all-stopped", "assess/start-in-order"],
  ["postgresql", "primary-killed", "postgresql/NoPrimary.remedy"],
])("the remedy for %s in the case %s is %s", (engine, name, remedy) => {
  const [outage] = assessAltered(engine, name, (raw) => raw).findings;
  expect(getFindingMessage(outage, () => true, "remedy").code).toBe(remedy);
});

it.each([
  [["empty", "empty"], true, "assess/restore-first"],
  [["empty", "present"], true, "assess/start-in-order"],
  [["empty", "empty"], false, "assess/start-in-order"],
])("the remedy for stopped servers whose data is %j (needed: %s) is %s", (kinds, isNeeded, remedy) => {
  const stopped = kinds.map((_, member) => ({ kind: "stopped", subject: { kind: "member", member } }));
  const emptyBlocker = isNeeded ? { code: "x/empty", facts: {} } : undefined;
  const engine = {
    recovery: {
      actions: [{ traits: ["cluster-start"], answers: ["x/Outage"] }],
      safety: { describeStart: (_, member) => ({ data: { kind: kinds[member] }, emptyBlocker }) },
    },
  };
  const [outage] = adviseClusterStart([{ code: "x/Outage", level: "critical" }, ...stopped], engine.recovery, {}, 2);
  expect(outage.facts.remedy).toBe(remedy);
});
