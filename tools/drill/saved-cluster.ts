import { restoreDisks, saveDisks } from "../lab/hosts/saved-disks";
import type { Lab } from "../lab/start-lab";
import type { Configuration } from "./draw";
import { buildControlScript, buildStartScript } from "./process-control";
import type { DrillTarget } from "./drill-target";

/** Prepares a healthy cluster for the client, shuts it down and saves the disks from which every round starts. */
export async function saveCluster(lab: Lab, subject: DrillTarget): Promise<void> {
  await subject.prepare(lab);
  await Promise.all(subject.hosts.map((host) => lab.run(host, `systemctl stop ${subject.unit}`)));
  await Promise.all(subject.hosts.map((host) => lab.faults.switchOff(host)));
  for (const host of subject.hosts) await saveDisks(lab.record, lab.host(host));
}

/** Boots the cluster from its saved disks with a round's configuration. The lab's other clusters are not affected. */
export async function resetCluster(lab: Lab, subject: DrillTarget, configuration: Configuration): Promise<void> {
  const { hosts, configurator } = subject;
  const control = configuration["control"] ?? "";
  const onAllHosts = (act: (host: string) => Promise<unknown>) => Promise.all(hosts.map(act));
  await onAllHosts((host) => lab.faults.switchOff(host));
  await lab.faults.healPartitions(hosts);
  await onAllHosts(async (host) => {
    await lab.faults.healPorts(host);
    const script = `${configurator.buildScript(lab, host, configuration)}\n${buildControlScript(subject, control)}\n`;
    await restoreDisks(lab.record, lab.host(host), script);
  });
  await onAllHosts((host) => lab.faults.switchOn(host));
  if (control === "by hand") await onAllHosts((host) => lab.run(host, buildStartScript(subject, control)));
  await configurator.applyAfterBoot?.(lab, configuration);
}
