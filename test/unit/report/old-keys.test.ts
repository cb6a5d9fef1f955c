import { expect, it } from "vitest";
import { convertReportToSchema } from "../../../main/report/compatibility";
import { createRunnerHarness } from "../recovery/runner-harness";

it.each([1, 2])("schema %i gives a run the same keys wherever it appears", async (version) => {
  const runs = [await createRunnerHarness([{ name: "a", undo: "by" }]).run()];
  const report = convertReportToSchema(
    { runs, period: { incidents: [{ runs }], planned: [{ runs }], between: { runs } } },
    version,
  );
  const { incidents, planned, between } = report.period;
  expect(report.runs[0].steps[0].step).toHaveProperty("stillSafe");
  expect([incidents[0].runs, planned[0].runs, between.runs]).toEqual([report.runs, report.runs, report.runs]);
});
