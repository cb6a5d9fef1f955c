import type { RunOn } from "../clusters/cluster-recipe";
import { setCpuShare, setFrozen } from "../hosts/cgroups";
import { firstProcess, switchOff, switchOn, untilAccepts } from "../hosts/host";
import type { HostRecord, LabRecord } from "../hosts/labs";

export interface HostFaults {
  /** Simulates a power cut: all processes die and the host stops responding. Data already written is preserved. */
  switchOff(host: string): Promise<void>;
  /** Boots the host and resolves when its sshd accepts connections. */
  switchOn(host: string): Promise<void>;
  /** Freezes every process on the host. The kernel still answers pings and accepts connections. */
  freeze(host: string): void;
  thaw(host: string): void;
  /** Limits the host to the given percentage of one CPU. */
  slowCpu(host: string, percent: number): void;
  fullCpu(host: string): void;
  /** Fills a data disk completely. Uses the host's first disk unless a mount point is given. */
  fillDisk(host: string, mountedOn?: string): Promise<void>;
  /** Fills any space that has been freed since the disk was filled. */
  keepDiskFull(host: string, mountedOn?: string): Promise<void>;
  freeDisk(host: string, mountedOn?: string): Promise<void>;
}

const filler = ".lab-fills-the-disk";

export function hostFaults(lab: LabRecord, hostOf: (name: string) => HostRecord, run: RunOn): HostFaults {
  const diskOf = (name: string, mountedOn?: string): string => {
    const { disks } = hostOf(name);
    const disk = mountedOn ?? disks[0];
    if (disk !== undefined && disks.includes(disk)) return disk;
    throw new Error(
      `${name} has no disk of its own on ${mountedOn ?? "anything"}; it has ${disks.join(", ") || "none"}`,
    );
  };
  return {
    switchOff: (name) => switchOff(lab, hostOf(name)),
    switchOn: async (name) => {
      const host = hostOf(name);
      if (firstProcess(lab, host) !== null) throw new Error(`${name} is on already`);
      await switchOn(lab, host);
      await untilAccepts(host.address, 22, 120_000);
    },
    freeze: (name) => setFrozen(lab.cgroups, hostOf(name).name, true),
    thaw: (name) => setFrozen(lab.cgroups, hostOf(name).name, false),
    slowCpu: (name, percent) => setCpuShare(lab.cgroups, hostOf(name).name, percent),
    fullCpu: (name) => setCpuShare(lab.cgroups, hostOf(name).name, null),
    fillDisk: async (name, mountedOn) => {
      const disk = diskOf(name, mountedOn);
      await run(
        name,
        `cd ${disk}
fallocate -l "$(($(df -Pk . | awk 'END { print $4 }') - 64))k" ${filler}
dd if=/dev/zero bs=1k status=none >> ${filler} 2>/dev/null || true
left=$(df -Pk . | awk 'END { print $4 }')
[ "$left" -lt 8 ] || { echo "$left KiB are still free on ${disk}" >&2; exit 1; }`,
      );
    },
    keepDiskFull: async (name, mountedOn) =>
      void (await run(
        name,
        `dd if=/dev/zero bs=1k status=none >> ${diskOf(name, mountedOn)}/${filler} 2>/dev/null || true`,
      )),
    freeDisk: async (name, mountedOn) => void (await run(name, `rm ${diskOf(name, mountedOn)}/${filler}`)),
  };
}
