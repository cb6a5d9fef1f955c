import { expect, it } from "vitest";
import { listJournalledLeaderChanges } from "../../../../contract/logic/leader-changes";
import { leaderChangeSchema } from "../../../../contract/model/leader-change";
import { runRecordSchema } from "../../../../contract/model/recovery";
import { openFixture, releases } from "./fixture";
import { assessRunLoss } from "../../../../contract/logic/data-loss";

it.each(releases)("the failover that release %s journalled counts as a leader change", async (release) => {
  const { ask } = await openFixture(release).openCore();
  const [{ clusterId }] = await ask("fleet:read");
  const runs = (await ask("recovery:runs", { clusterId })).map((run) => runRecordSchema.parse(run));
  const failover = runs.find(({ action }) => action === "postgresql/failover");

  const changes = listJournalledLeaderChanges(runs).map((one) => leaderChangeSchema.parse(one));

  expect(changes.find(({ changeId }) => changeId === failover.runId)).toMatchObject({
    kind: "failover",
    outcome: "done",
    to: failover.target,
    startedAt: failover.approvedAt,
    interruptions: [{ state: "not-measured", reason: { code: "recovery/interruption.no-rehearsal" } }],
  });
});

it("does not call a failover of format 1 lossless, because its plan stated no effects", async () => {
  const { ask } = await openFixture(1).openCore();
  const [{ clusterId }] = await ask("fleet:read");
  const [failover] = await ask("recovery:runs", { clusterId });
  expect(assessRunLoss(failover).answer).toBe("unknown");
});
