import { expect, it } from "vitest";
import { checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { failOverAsPrinted, patiently, slow } from "./lost-host-cli";

/** Turns automatic failover off, and makes the first ResourceManager active. */
async function disableElection(lab: Lab): Promise<void> {
  const property =
    "<property><name>yarn.resourcemanager.ha.automatic-failover.enabled</name><value>false</value></property>";
  const edit = `sed -i 's,</configuration>,${property}&,' /etc/hadoop/conf/yarn-site.xml`;
  const restart = `${edit} && systemctl restart hadoop-yarn-resourcemanager`;
  await Promise.all([lab.run("y1", restart), lab.run("y2", restart), lab.run("y3", edit)]);
  const activate = "runuser -u yarn -- yarn rmadmin -transitionToActive rm1 2>&1 && echo done";
  await expect.poll(() => lab.run("y1", activate), patiently).toContain("done");
}

it.skipIf(checkLabRequirements("yarn") !== null)(
  "live: yarn / take-over: a single status reports the active ResourceManager's lost host, and prints a failover that works",
  slow,
  () => failOverAsPrinted("yarn", "take-over", disableElection),
);
