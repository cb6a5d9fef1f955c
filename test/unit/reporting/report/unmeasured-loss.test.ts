// A report claims no absence of lost data where Evenkeel compares nothing.
import { expect, it, onTestFinished } from "vitest";
import { getMonthInterval } from "../../../../contract/logic/calendar-month";
import { buildCaseAssessment, buildCaseCluster } from "../../../../tools/gallery/recorded-fleet";
import { openReportSite } from "./report-site";

const { fromMs, untilMs } = getMonthInterval("2026-02", "UTC");

it.each([
  ["postgresql/healthy", undefined],
  ["postgresql/primary-killed", undefined],
  ["kafka/healthy", true],
  ["cassandra/healthy", true],
  ["elasticsearch/healthy", true],
  ["hdfs/healthy", true],
  ["yarn/healthy", undefined],
])("in %s, isLossUnmeasured is %s", (name, isUnmeasured) => {
  expect(buildCaseAssessment(name, fromMs).isLossUnmeasured).toBe(isUnmeasured);
});

it.each([
  ["postgresql/healthy", "None known"],
  ["kafka/healthy", "Not measured"],
])("the data that %s lost in a quiet month is: %s", async (name, words) => {
  const [cluster, assessment] = [buildCaseCluster(name), buildCaseAssessment(name, fromMs)];
  const site = openReportSite([cluster]);
  onTestFinished(() => site.close());
  for (let atMs = untilMs - 3_600_000; atMs <= untilMs; atMs += 1_800_000)
    site.poll(cluster, assessment, atMs, [site.deps.past]);
  expect(await site.write({ clusterId: cluster.clusterId, month: "2026-02" })).toContain(`| None | ${words} |`);
});
