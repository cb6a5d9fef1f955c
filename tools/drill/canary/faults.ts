import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "../../lab/start-lab";

export interface FaultSite {
  readonly lab: Lab;
  readonly unit: string;
  /** The host that acknowledged the client's last write comes first. */
  readonly hosts: readonly string[];
}

const forEach = (hosts: readonly string[], act: (host: string) => Promise<unknown>) => Promise.all(hosts.map(act));

async function hang({ lab, unit }: FaultSite, hosts: readonly string[], forMs: number): Promise<void> {
  await forEach(hosts, (host) => lab.faults.hang(host, unit));
  await pause(forMs);
  await forEach(hosts, (host) => lab.faults.resume(host, unit));
}

async function kill({ lab, unit }: FaultSite, hosts: readonly string[], forMs: number): Promise<void> {
  await forEach(hosts, (host) => lab.faults.kill(host, unit));
  await pause(forMs);
  await forEach(hosts, (host) => lab.faults.revive(host, unit));
}

/** Each fault ends without an operator, so that one lab serves all rounds. */
export const canaryFaults: Readonly<Record<string, (site: FaultSite) => Promise<void>>> = {
  "all-hang": (site) => hang(site, site.hosts, 6_000),
  "ssh-lost": async ({ lab, hosts }) => {
    await forEach(hosts, (host) => lab.faults.closePort(host, 22));
    await pause(9_000);
    await forEach(hosts, (host) => lab.faults.healPorts(host));
  },
  "two-hang": (site) => hang(site, site.hosts.slice(0, 2), 9_000),
  "last-killed": (site) => kill(site, site.hosts.slice(-1), 3_000),
  "first-killed": (site) => kill(site, site.hosts.slice(0, 1), 6_000),
  "two-killed": (site) => kill(site, site.hosts.slice(0, 2), 4_000),
};
