// The weaknesses that any engine can have.
import type { EventName, Site, Weakness } from "../target";

export const leaderChanges: readonly EventName[] = ["lose-leader", "crash-leader", "rehearse", "switch-over"];
export const hostLosses: readonly EventName[] = ["lose-leader", "lose-second"];

export function runOnAll({ lab, hosts }: Pick<Site, "lab" | "hosts">, script: string): Promise<unknown> {
  return Promise.all(hosts.map((host) => lab.run(host, script)));
}

export function runOnReplicas({ lab, second, third }: Site, script: string): Promise<unknown> {
  return runOnAll({ lab, hosts: [second, third] }, script);
}

/** A change to the second host that shows only when its server starts again. */
export function breakNextStart(script: string): Weakness {
  return {
    exposedBy: ["reboot-second", "restart-second"],
    group: "next start",
    plant: ({ lab, second }) => lab.run(second, script),
  };
}

export function disableUnit(unit: string): Weakness {
  return {
    ...breakNextStart(`rm /etc/systemd/system/multi-user.target.wants/${unit}.service`),
    exposedBy: ["reboot-second"],
  };
}

export function requireMissingFile(unit: string): Weakness {
  return breakNextStart(`mkdir -p /etc/systemd/system/${unit}.service.d
printf '[Service]\\nEnvironmentFile=/etc/default/removed\\n' > /etc/systemd/system/${unit}.service.d/site.conf
systemctl daemon-reload`);
}

/** Moves the data to a file system that is in no fstab. */
export function mountByHand(unit: string, directory: string): Weakness {
  const script = `set -e
systemctl stop ${unit}
mkdir /mnt/new
mount -t tmpfs new /mnt/new
cp -a ${directory}/. /mnt/new
find ${directory} -mindepth 1 -delete
mount --bind /mnt/new ${directory}
systemctl start ${unit}`;
  return { ...breakNextStart(script), exposedBy: ["reboot-second"] };
}

export function stopOnThird(unit: string): Weakness {
  return {
    exposedBy: [...hostLosses, "restart-second"],
    group: "third",
    plant: ({ lab, third }) => lab.run(third, `systemctl stop ${unit}`),
  };
}

/** Runs a long command on the leader's host. */
export function startWork(name: string, command: string): Weakness {
  return {
    exposedBy: ["rehearse", "switch-over"],
    plant: ({ lab, leader }) =>
      lab.run(leader, `systemd-run --unit ${name} ${command} && sleep 3 && systemctl is-active ${name}`),
    isWorking: async ({ lab, leader }) => (await lab.attempt(leader, `systemctl is-active ${name}`)).code === 0,
  };
}
