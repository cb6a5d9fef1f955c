import { describe, expect, it, vi } from "vitest";
import { failEveryRehearsalStep, failEveryStep, useSite } from "./harness";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { callNode, startWritingClient } from "../elasticsearch/client";

describe.skipIf(checkLabRequirements("elasticsearch") !== null)(
  "failed steps in elasticsearch",
  { timeout: 900_000 },
  () => {
    const site = useSite("elasticsearch", "elasticsearch", "es1", startWritingClient);

    /** The harness follows Evenkeel's advice between runs, which would hide a setting that a run left behind. */
    async function failEveryStepAndCheckSettings(action: string): Promise<void> {
      const { ended } = site.app;
      const spy = vi.spyOn(site.app, "ended").mockImplementation(async (runId) => {
        const run = await ended(runId);
        const host = await site.client.waitForWrite();
        const { body } = await callNode(site.lab, host, "GET", "_cluster/state/metadata");
        expect.soft(body.metadata.cluster_coordination.voting_config_exclusions, run.state).toEqual([]);
        const settings = await callNode(site.lab, host, "GET", "_cluster/settings");
        expect.soft(settings.body, run.state).toEqual({ persistent: {}, transient: {} });
        return run;
      });
      await failEveryStep(site, { action }).finally(() => spy.mockRestore());
    }

    it("live: elasticsearch / move-master: survives the failure of each step", () =>
      failEveryStepAndCheckSettings("elasticsearch/move-master"));

    it("live: elasticsearch / restart-node: survives the failure of each step", () =>
      failEveryStepAndCheckSettings("elasticsearch/restart-node"));

    it("live: elasticsearch / drain-node: survives the failure of each step", () =>
      failEveryStep(site, { action: "elasticsearch/drain-node" }));

    it("live: elasticsearch / move-master: survives the failure of each step of a rehearsal", () =>
      failEveryRehearsalStep(site));
  },
);
