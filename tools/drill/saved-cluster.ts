// Rounds that change their cluster for good all start from the same saved disks.
import { restoreDisks, saveDisks } from "../lab/hosts/saved-disks";
import type { Lab } from "../lab/start-lab";

/** Saves what a power cut would leave. The hosts are only frozen meanwhile. */
export async function saveHosts(lab: Lab): Promise<void> {
  for (const { name } of lab.hosts) lab.faults.freeze(name);
  try {
    await Promise.all(lab.hosts.map((host) => saveDisks(lab.record, host, { isFrozen: true })));
  } finally {
    for (const { name } of lab.hosts) lab.faults.thaw(name);
  }
}

/** `buildScript` returns a shell script that changes a host's files before the boot. */
export async function bootSavedHosts(lab: Lab, buildScript: (host: string) => string = () => ""): Promise<void> {
  const onAllHosts = (act: (host: string) => Promise<unknown>) => Promise.all(lab.hosts.map(({ name }) => act(name)));
  await onAllHosts((host) => lab.faults.switchOff(host));
  await lab.faults.healPartitions();
  await onAllHosts((host) => lab.faults.healPorts(host));
  await onAllHosts((host) => restoreDisks(lab.record, lab.host(host), buildScript(host)));
  await onAllHosts((host) => lab.faults.switchOn(host));
}
