import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { describe, expect, it } from "vitest";
import { hostMonitoringEngine } from "../../../main/engines/registry";
import { engines } from "../../../tools/setup/all-engines";
import { listCaseNames, recordingRootPlaceholder, readExpected, writeExpected } from "../../../tools/record/case";
import { casesRoot, readSections } from "../../../tools/record/case-file";
import { evaluateCase, type CaseResult } from "../../../tools/record/evaluate-case";

const needed = ["healthy", "one-node-silent", "refused", "garbled"];
/**
 * With `EVENKEEL_EXPECT=write`, the engines' current results are saved as the expected results. Review them before
 * committing.
 */
const writes = process.env.EVENKEEL_EXPECT === "write";

/** Returns the findings and recoveries that no recording covers, each with the reason. */
function notRecorded(engine: string): Readonly<Record<string, string>> {
  const file = join(casesRoot, engine, "not-recorded.json");
  return existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as Record<string, string>) : {};
}

describe.each([hostMonitoringEngine, ...engines].map((engine) => ({ id: engine.id, engine })))(
  "$id",
  ({ id, engine }) => {
    const names = listCaseNames(id);

    it("has the cases that every engine needs", () => {
      expect(needed.filter((name) => !names.includes(name))).toEqual([]);
    });

    it.each(names)("%s is assessed as expected", (name) => {
      const evaluated = engine.open((opened) => evaluateCase(opened, name));
      // Equivalent files are not rewritten, so that the diff shows only real changes.
      if (writes && !isDeepStrictEqual(JSON.parse(JSON.stringify(evaluated)), expected(id, name)))
        writeExpected(id, name, evaluated);
      expect(expected(id, name), `npm run record ${id} ${name} writes the expectation`).not.toBeNull();
      expect(JSON.parse(JSON.stringify(evaluated))).toEqual(expected(id, name));
    });

    it.each(names)("%s contains no path from the machine that it was recorded on", (name) => {
      const paths = [...readSections(id, name).values()]
        // The pattern is quadratic in the length of a word, so it runs only on files that can match.
        .filter((text) => text.includes("/node_modules/"))
        .flatMap((text) => text.match(/[^\s"'=]*\/node_modules\//g) ?? []);
      expect(paths.filter((path) => !path.startsWith(recordingRootPlaceholder))).toEqual([]);
    });

    it("is green only for healthy recordings", () => {
      const green = names.filter((name) => (expected(id, name)?.level ?? "") === "ok");
      expect(green.filter((name) => !name.startsWith("healthy") && !name.startsWith("after-"))).toEqual([]);
    });

    it("has a case or a documented exemption for every finding and every recovery", () => {
      const seen = new Set<string>();
      for (const name of names) {
        const evaluated = expected(id, name);
        for (const { code } of evaluated?.findings ?? []) seen.add(code);
        for (const [action, targets] of Object.entries(evaluated?.recoveries ?? {}))
          if (targets["*"] === undefined && Object.values(targets).some((objections) => objections.length === 0))
            seen.add(action);
      }
      const excused = notRecorded(id);
      // Whether a set-up is offered does not depend on the state of a cluster.
      const actions = engine.open(({ recovery }) =>
        recovery.actions.flatMap(({ action, isSetup }) => (isSetup ? [] : action)),
      );
      const all = [...engine.findings, ...actions];
      expect(all.filter((code) => !seen.has(code) && excused[code] === undefined)).toEqual([]);
      // An exemption that is no longer needed must be removed.
      expect(Object.keys(excused).filter((code) => seen.has(code))).toEqual([]);
    });
  },
);

function expected(engine: string, name: string): CaseResult | null {
  return readExpected(engine, name) as CaseResult | null;
}
