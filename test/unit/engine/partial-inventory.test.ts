import { expect, it } from "vitest";
import { engines } from "../../../main/engine/registry";
import { listCaseNames, replayCase } from "../../../tools/record/case";
import { assessMembers } from "../../../tools/record/evaluate-case";

const healthy = engines.flatMap((engine) =>
  listCaseNames(engine.id)
    .filter((name) => name.startsWith("healthy"))
    .map((name) => ({ engine, id: engine.id, name })),
);

it.each(healthy)(
  "$id, $name: a member missing from the inventory does not make a healthy cluster look worse",
  ({ engine, name }) => {
    engine.open((opened) => {
      const all = replayCase(opened, name);
      for (const { memberConfig } of all) {
        const kept = all.filter((one) => one.memberConfig.member !== memberConfig.member);
        if (kept.length === 0) continue;
        const { findings } = assessMembers(opened, name, kept);
        const alarms = findings.filter(({ level }) => level === "critical" || level === "degraded");
        expect(
          alarms.map(({ code }) => code),
          `without ${memberConfig.member}`,
        ).toEqual([]);
      }
    });
  },
);
