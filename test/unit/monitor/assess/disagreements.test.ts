import { expect, it } from "vitest";
import { listRules } from "../../../../main/engines/api/findings";
import { trackUnexplainedDisagreements, disagreementFindings } from "../../../../main/monitor/assess/disagreements";
import { kafka } from "../../../../main/engines/kafka";
import { redisSentinelEngine } from "../../../../main/engines/redis/sentinel";
import { engines } from "../../../../tools/setup/all-engines";
import { listCaseNames, readExpected } from "../../../../tools/record/case";
import { editCase, readAdvice } from "../../../support/field-cases";

/** One broker has stopped applying metadata, and does not list the newest broker. */
const assessStaleBroker = () =>
  editCase(kafka, "healthy", (raw, probe, member) => {
    if (probe !== "layout" || member !== "k2") return raw;
    const layout = JSON.parse(raw);
    return JSON.stringify({ ...layout, brokers: layout.brokers.slice(0, 2) });
  }).assess();

it("names the member whose view differs if no engine rule reports it", () => {
  const seen = assessStaleBroker();
  expect(seen.level).toBe("watch");
  expect(readAdvice(seen)).toContain("“Active brokers” as reported by k2 differs");
});

it("lets views differ for a minute after a change", () => {
  const { witnesses } = assessStaleBroker().consistency;
  let previous = editCase(kafka, "healthy").assess();
  const counts = [5_000, 64_000, 65_000].map((takenAt) => {
    const checks = trackUnexplainedDisagreements(previous.traits!, witnesses, previous, takenAt);
    previous = { ...previous, consistency: { ...previous.consistency, witnesses: checks } };
    return listRules(disagreementFindings).flatMap((rule) => rule.find({ checks, takenAt })).length;
  });
  expect(counts).toEqual([0, 0, 1]);
});

it.each(engines.map(({ id }) => id))("is not needed by any healthy recording of %s", (id) => {
  const reported = listCaseNames(id).filter((name) =>
    JSON.stringify(readExpected(id, name)).includes("MembersDisagree"),
  );
  expect(reported).toEqual([]);
});

it("reports a sentinel that has lacked one of the replicas for a minute", () => {
  const seen = editCase(redisSentinelEngine, "healthy", (raw, probe, member) =>
    probe === "master" && member === "s2" ? raw.replace('"num-slaves","2"', '"num-slaves","1"') : raw,
  ).assess();
  const checks = trackUnexplainedDisagreements(seen.traits!, seen.consistency.witnesses, null, 1_000);
  expect(listRules(disagreementFindings).flatMap((rule) => rule.find({ checks, takenAt: 61_000 }))).toMatchObject([
    { facts: { claim: "redis-sentinel/claim.replicas", members: "s2" } },
  ]);
});
