import { expect, it } from "vitest";
import { addClosedEvents } from "../../../../main/operations/acceptance/events";
import { findEngine } from "../../../../main/engines/find-engine";
import { replayCase } from "../../../../tools/record/case";
import { openFixture } from "./fixture";

const release = "3-e70f0a1d";

it("lists, applies and revokes the accepted warning, risk and difference of their three stores", async () => {
  const { evenkeel } = openFixture(release);
  const run = async (...words) => JSON.parse((await evenkeel(...words, "--json")).out);
  const { acceptances } = await run("accept", "orders");
  expect(acceptances).toMatchObject([
    { kind: "risk", reason: "planned for spring" },
    { kind: "difference", reason: "serves reports" },
    { kind: "warning", name: "Overdue", reason: "dumps are paused" },
  ]);
  expect((await run("backups", "orders")).accepted).toMatchObject([{ code: "backup/Overdue" }]);
  const [{ risks }] = (await run("readiness", "orders", "--last")).clusters;
  expect(risks.find(({ question }) => question === "rehearsal").acceptance.reason).toBe("planned for spring");

  const after = await run("accept", "orders", ...acceptances.flatMap(({ name }) => ["--revoke", name]));
  expect(after.acceptances).toEqual([]);
  expect(after.warnings).toContainEqual(expect.objectContaining({ code: "backup/Overdue", acceptance: null }));
}, 120_000);

it("lists, applies and revokes a dismissal in a member's settings", async () => {
  const fixture = openFixture(release, "dismissal");
  const [cluster] = fixture.readJson("inventory.json");
  const { clusterId, members } = cluster;
  const { ask } = await fixture.openCore();
  const countFailedJobs = (acceptances) =>
    addClosedEvents(findEngine(cluster), () => acceptances).open((engine) => {
      const snapshot = engine.reading.snapshot(replayCase(engine, "job-failed"));
      return engine.health.rules.find(({ code }) => code === "flink/JobFailed").find(snapshot).length;
    });
  const listed = await ask("acceptances:list", { clusterId });
  expect(listed).toMatchObject([{ code: members[0].settings.dismissedJobs }]);
  expect(countFailedJobs(listed)).toBe(0);
  await ask("warning:revoke", { clusterId, keys: [listed[0].key] });
  expect(countFailedJobs(await ask("acceptances:list", { clusterId }))).toBe(1);
}, 120_000);
