import { describe, expect, it, vi } from "vitest";
import { startHbaseWriter } from "../../../tools/lab/clusters/hbase";
import { checkLabRequirements, type Lab } from "../../../tools/lab/start-lab";
import type { WritingClient } from "./clients";
import { failEveryRehearsalStep, failEveryStep, useSite } from "./harness";

/** HBase's own client finds the RegionServers, so no host is known to have taken a write. */
async function startClient(lab: Lab): Promise<WritingClient> {
  const writer = await startHbaseWriter(lab.run);
  return {
    waitForWrite: async () => {
      const before = await writer.countRows();
      await vi.waitUntil(async () => (await writer.countRows()) > before, { timeout: 60_000, interval: 500 });
      return "hb3";
    },
    stop: async () => {
      await writer.stop();
      expect(await writer.readBack()).toMatch(/^[1-9]\d+ acknowledged, 0 missing/);
    },
  };
}

describe.skipIf(checkLabRequirements("hbase") !== null)("failed steps in hbase", { timeout: 1_500_000 }, () => {
  const site = useSite("hbase", "hbase", "hb3", startClient);

  it("live: hbase / failover: survives the failure of each step of a rehearsal", () => failEveryRehearsalStep(site));

  it("live: hbase / restart-daemon: survives the failure of each step", () =>
    failEveryStep(site, { action: "hbase/restart-daemon", role: /running$/ }));
});
