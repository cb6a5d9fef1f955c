import { expect, it } from "vitest";
import { listFindingTasks } from "../../../contract/logic/finding-tasks";
import { buildFindingAssessment } from "../base/store/sample-assessments";

it("lists a finding that several hosts share once, and leaves room for the others", () => {
  const assessment = buildFindingAssessment(0, "watch");
  const [own] = assessment.findings;
  const loads = ["a", "b", "c", "d", "e"].map((node) => ({
    ...own,
    ...{ code: "linux/LoadHigh", subject: { kind: "node", node }, facts: { node } },
  }));
  const tasks = listFindingTasks(assessment, [...loads, own], () => false);
  expect(tasks.map(({ messages }) => messages)).toMatchObject([
    [
      { code: "linux/LoadHigh" },
      { code: "incident/task.other-hosts", facts: { nodes: expect.stringMatching(/^b, c/) } },
    ],
    [{ code: own.code }],
  ]);
});
