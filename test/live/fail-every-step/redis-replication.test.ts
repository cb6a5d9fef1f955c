import { describe, expect, it } from "vitest";
import { drillTargets } from "../../../tools/drill/targets";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { startDrillClient } from "./clients";
import { rehearse, failEveryStep, useSite } from "./harness";

async function rehearseThroughClientAddress(site) {
  const { lab, app, client } = site;
  const { clusterId } = await app.read();
  const members = app.cluster().members.map(({ member }) => member);
  const change = (settings) => app.ask("settings:change", { clusterId, members, change: settings });
  const pointAt = (address: string) =>
    `{ grep -v cache.test /etc/hosts; echo "${address} cache.test"; } >/tmp/hosts; cat /tmp/hosts >/etc/hosts`;
  const master = await client.waitForWrite();
  for (const host of ["g1", "g2", "g3"]) await lab.run(host, pointAt(lab.host(master).address));
  try {
    await change({
      clientHost: "cache.test",
      afterPromotionCommand: pointAt("$(getent hosts $EVENKEEL_NEW_LEADER_HOST | cut -d' ' -f1)"),
    });
    const measured = { state: "measured", clientAddress: "cache.test:6379" };
    expect((await rehearse(site)).change).toMatchObject({ outcome: "done", interruptions: [measured, measured] });

    await change({ afterPromotionCommand: "" });
    const { change: failed } = await rehearse(site);
    expect(failed.outcome).toBe("failed");
    expect(failed.notes.map(({ code }) => code)).toEqual(
      expect.arrayContaining(["redis-replication/ClientAddressOnReplica", "rehearsal/went-back"]),
    );
    expect(await client.waitForWrite()).toBe(master);
  } finally {
    await change({ clientHost: "", afterPromotionCommand: "" });
  }
}

describe.skipIf(checkLabRequirements("redis-replication") !== null)(
  "failed steps in redis-replication",
  { timeout: 600_000 },
  () => {
    const site = useSite("redis-replication", "redis-replication", "g1", (lab) =>
      startDrillClient(lab, {
        ...drillTargets["redis-sentinel"],
        hosts: ["g1", "g2", "g3"],
        prepare: () => Promise.resolve(),
      }),
    );

    it("live: redis-replication / switchover: survives the failure of each step", { tags: ["core"] }, () =>
      failEveryStep(site, { action: "redis-replication/switchover" }),
    );

    it("live: redis-replication / switchover: a rehearsal measures through the client address, and goes back if that stays behind", () =>
      rehearseThroughClientAddress(site));
  },
);
