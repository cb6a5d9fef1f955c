import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { openCanaryLab, patient } from "./support";

/** Each `revive` makes the third server, which lacks the last writes, lead again. */
const losses = [
  {
    recipe: "etcd",
    hosts: ["e1", "e2", "e3"],
    revive: (lab) => lab.run("e3", "systemctl set-environment ETCD_FORCE_NEW_CLUSTER=true; systemctl start etcd"),
  },
  {
    recipe: "zookeeper",
    hosts: ["z1", "z2", "z3"],
    revive: async (lab) => {
      await lab.run("z2", "rm -r /var/lib/zookeeper/version-2; systemctl start zookeeper");
      await lab.run("z3", "systemctl start zookeeper");
    },
  },
];

describe.each(losses)("", ({ recipe, hosts, revive }) => {
  describe.skipIf(checkLabRequirements(recipe) !== null)(`live: ${recipe} / lost writes`, () => {
    it("canary: fails without a majority, and reports the writes that the survivor lacks", async () => {
      const { lab, readCanary, listFired, ...canary } = await openCanaryLab(recipe, hosts[0]);
      await canary.installAndWatch();
      await lab.run(hosts[2], `systemctl stop ${recipe}`);
      await pause(8_000);
      for (const host of hosts.slice(0, 2)) await lab.faults.kill(host, recipe);
      await expect.poll(readCanary, patient).toMatchObject({ state: "failing" });
      await revive(lab);
      await canary.expectWriting();
      const listTitles = () => listFired().map(({ title }) => title);
      await expect.poll(listTitles, patient).toContainEqual(expect.stringMatching(/\d+ .*acknowledged to the canary/));
    });
  });
});
