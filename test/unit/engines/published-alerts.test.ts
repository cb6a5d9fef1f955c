import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { listRules } from "../../../main/engines/api/findings";
import { capacityFindings } from "../../../main/monitor/assess/capacity-forecast";
import type { AnyEngine } from "../../../main/engines/api/engine";
import { hostMonitoringEngine } from "../../../main/engines/registry";
import { engines } from "../../../tools/setup/all-engines";
import { modifiedResponses, type ModifiedResponse } from "../../support/modified-responses";
import { assessCase } from "../../../tools/record/evaluate-case";
import { locateEngine } from "../../../tools/setup/engine-folders";

const all: readonly AnyEngine[] = [hostMonitoringEngine, ...engines];

function getEngineForCluster(finding: string): AnyEngine {
  const found = all.find(({ id }) => finding.startsWith(`${id}/`));
  if (found === undefined) throw new Error(`no engine has the finding ${finding}`);
  return found;
}

function findingsWith({ finding, recording, probe, figure, member }: ModifiedResponse): readonly string[] {
  const [there, instead] = figure;
  let count = 0;
  const assessment = getEngineForCluster(finding).open((engine) =>
    assessCase(engine, recording, (raw, asked, who) => {
      if (asked !== probe || (member !== undefined && who !== member) || !there.test(raw)) return raw;
      there.lastIndex = 0;
      count += 1;
      return raw.replace(there, instead);
    }),
  );
  expect(count).toBeGreaterThan(0);
  return assessment.findings.map(({ code }) => code);
}

describe("problems that the lab cannot produce on demand", () => {
  it.each(modifiedResponses)(
    "$finding is reported after one value is changed, and not for the original recording",
    (changed) => {
      expect(findingsWith({ ...changed, figure: [changed.figure[0], "$&"] })).not.toContain(changed.finding);
      expect(findingsWith(changed)).toContain(changed.finding);
    },
  );
});

const getName = (finding: string): string => finding.slice(finding.indexOf("/") + 1);

it.each(all.map(({ id }) => id))("%s: the table of published alerts names only findings that have a rule", (id) => {
  const [, table = ""] = readFileSync(join(locateEngine(id), "README.md"), "utf8").split("\n## Published alerts\n");
  const named = table
    .split("\n")
    .flatMap((row) => row.split("|")[2]?.match(/(?<=`(?:linux\/)?)[A-Z][A-Za-z]+(?=`)/g) ?? []);
  const known = new Set(
    [...all.flatMap(({ findings }) => findings), ...listRules(capacityFindings).map(({ code }) => code)].map(getName),
  );
  expect(named.length).toBeGreaterThan(3);
  expect(named.filter((name) => !known.has(name))).toEqual([]);
});
