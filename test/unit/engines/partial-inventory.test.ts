import { expect, it } from "vitest";
import { formatMessage } from "../../../contract/i18n/format-message";
import { getFindingMessage } from "../../../contract/logic/findings";
import { catalogues } from "../../../main/catalogue";
import { engines } from "../../../tools/setup/all-engines";
import { listCaseNames, replayCase } from "../../../tools/record/case";
import { assessMembers } from "../../../tools/record/evaluate-case";

const healthy = engines.flatMap((engine) =>
  listCaseNames(engine.id)
    .filter((name) => /^(healthy|login-sees-own-sessions)/.test(name))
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

// A first `add` saves only its own host if the other hosts' keys are unknown.
it.each(healthy)("$id, $name: one host alone raises no alarm, and no title has an empty list", ({ engine, name }) => {
  engine.open((opened) => {
    const all = replayCase(opened, name);
    for (const node of new Set(all.map(({ memberConfig }) => memberConfig.node))) {
      const kept = all.filter(({ memberConfig }) => memberConfig.node === node);
      const wrong = assessMembers(opened, name, kept).findings.flatMap((finding) => {
        const title = formatMessage(
          catalogues.en,
          "en",
          getFindingMessage(finding, (code) => code in catalogues.en),
        );
        return ["critical", "degraded"].includes(finding.level) || /\bnone\b/.test(title) ? [title] : [];
      });
      expect(wrong, `only ${node}`).toEqual([]);
    }
  });
});
