import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { thresholdNames } from "../../../../contract/model/thresholds";
import { runCommand } from "../../../../main/app/cli/command";
import { loadReference } from "../../../../main/app/cli/explain/entries";
import { describeTemplate } from "../../../../main/app/cli/explain/template-text";
import { hostMonitoringEngine } from "../../../../main/engines/registry";
import { commonFindings } from "../../../../main/monitor/assess/common-findings";
import { buildFindingsPages, findingsFolder } from "../../../../tools/docs/findings-pages";
import { listCaseNames, replayCase } from "../../../../tools/record/case";
import { engines } from "../../../../tools/setup/all-engines";

const allEngines = [hostMonitoringEngine, ...engines];

async function explain(...words: string[]) {
  const out: string[] = [];
  const deps = { version: "1", defaultDirectory: "", out: (line) => void out.push(line), err: () => {} };
  expect(await runCommand(["explain", ...words], deps)).toBe(0);
  return out.join("\n");
}

describe("the reference of findings", () => {
  it("is up to date; `npm run docs:findings` rewrites it", async () => {
    const pages = await buildFindingsPages();
    expect(new Set(readdirSync(findingsFolder))).toEqual(new Set(pages.keys()));
    for (const [name, text] of pages)
      expect(readFileSync(`${findingsFolder}/${name}`, "utf8").split("\n"), name).toEqual(text.split("\n"));
  });

  it("has every finding on the page to which the Prometheus rules link", async () => {
    const rules = readFileSync("packaging/monitoring/evenkeel.rules.yml", "utf8");
    const [, commonPrefixes] = /reReplaceAll "([^"]+)" "README"/.exec(rules);
    const pages = await buildFindingsPages();
    const misplaced = (await loadReference("en"))
      .filter(({ kind }) => kind === "finding")
      .map(({ code }) => code)
      .filter((code) => {
        const page = code.replace(/\/.*/, "").replace(new RegExp(commonPrefixes), "README");
        return !pages.get(`${page}.md`)?.includes(`# ${code}\n`);
      });
    expect(misplaced).toEqual([]);
  });

  it.each(["en", "zh-CN"] as const)(
    "gives every finding a meaning and a repair, without placeholders, in %s",
    async (language) => {
      const entries = await loadReference(language);
      const explained = entries
        .filter(({ sections }) => ["meaning", "repair"].every((name) => sections.some((one) => one.name === name)))
        .map(({ code }) => code);
      const raised = [...allEngines.flatMap(({ findings }) => findings), ...Object.keys(commonFindings), "jobs/Failed"];
      // These two are notices, whose titles say what they mean.
      expect(raised.filter((code) => !explained.includes(code))).toEqual(["team/RecoveryWaits", "team/RunUnfinished"]);
      const texts = entries.flatMap(({ title, sections }) => [title, ...sections.flatMap((one) => one.texts)]);
      expect(texts.filter((text) => /\{\{|\}\}|\[\]|\b(?:cli|assess)\/[a-z]/.test(text))).toEqual([]);
    },
  );

  it("has the thresholds that the rules use in the recorded cases", () => {
    const undeclared = allEngines.flatMap((engine) =>
      engine.open((opened) =>
        listCaseNames(engine.id).flatMap((name) => {
          const snapshot = opened.reading.snapshot(replayCase(opened, name));
          return opened.health.rules.flatMap((rule) =>
            rule
              .find(snapshot)
              .flatMap(({ measured = {} }) => Object.keys(measured))
              .filter((threshold) => !engine.declarations[rule.code]?.thresholds?.includes(threshold))
              .map((threshold) => `${rule.code} ${threshold}`),
          );
        }),
      ),
    );
    expect([...new Set(undeclared)]).toEqual([]);
    const declared = [commonFindings, ...allEngines.map(({ declarations }) => declarations)]
      .flatMap(Object.values)
      .flatMap(({ thresholds = [] }) => thresholds);
    expect(new Set(declared)).toEqual(new Set(thresholdNames));
  });

  it.each([
    ["{{member}} is {{lagMs, duration}} behind {{source}}.", ["SERVER is DURATION behind SOURCE."]],
    ["{{count, plural, one {# slot is} other {# slots are}}} lost. {{detail}}", ["N slots are lost."]],
    ["Repair the {{topology, select, single {secondary} other {standby}}}.", ["Repair the [secondary | standby]."]],
    ["Slow.{{isRecurring, select, true { Again.} other {}}}", ["Slow. [Again.]"]],
    ["{{cause, select, disk {Free space.} other {Wait.}}}", ["Free space.", "Wait."]],
    ["{{summary}} {{detail}}", []],
  ])("reads %s as %j", (template, expected) => {
    expect(describeTemplate(template)).toEqual(expected);
  });
});

describe("evenkeel explain", () => {
  it("prints a finding's threshold and what it follows from", async () => {
    const out = await explain("postgresql/ReplicaLagging");
    expect(out).toMatch(/^postgresql\/ReplicaLagging\nSERVER has not yet received SIZE /);
    expect(out).toMatch(/Usual level +warning\n[^]*64MiB,1GiB by default[^]*Can follow from +StandbyNotStreaming/);
  });

  it("takes a name without its engine, and prints a shared entry once", async () => {
    const out = await explain("wraparoundnear");
    expect(out).toMatch(/^patroni\/WraparoundNear, postgresql\/WraparoundNear\n/);
    expect(out.match(/Meaning/g)).toHaveLength(1);
  });

  it("lists what matches a part of a code, and explains a cause", async () => {
    expect(await explain("certificate")).toMatch(
      /^assess\/CertificateEnded +The certificate.*\nassess\/CertificateEnds /m,
    );
    const { entries } = JSON.parse(await explain("mysql/cause.duplicate-key", "--json", "--language", "zh-CN"));
    expect(entries).toMatchObject([{ kind: "cause", sections: [{ name: "repair", label: "修复" }] }]);
  });
});
