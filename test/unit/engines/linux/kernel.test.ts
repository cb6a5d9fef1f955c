import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { describe, expect, it } from "vitest";
import {
  linuxProbes,
  parseHostTimeAndResourceUsage,
  parseKernelState,
} from "../../../../main/engines/linux/reading/probes";
import { readResponse } from "../../../../tools/record/case";

const { ask } = linuxProbes.kernel;
const script = ask.kind === "read" ? ask.script : "";

describe("the kernel's state", () => {
  it.skipIf(!existsSync("/proc/self/mountinfo"))("is read from this machine using only shell builtins", () => {
    // Without a PATH no program can be started.
    const reported = execFileSync("/bin/sh", ["-c", script], { encoding: "utf8", env: { PATH: "" } });
    expect(parseKernelState(reported).degradedArrays).toEqual([]);
  });

  it("reports file systems that are read-only contrary to /etc/fstab, using superblock options instead of per-mount options", () => {
    const { readOnly } =
      parseKernelState(`mount 36 35 98:0 / /var/lib/data rw,relatime - ext4 /dev/sdb1 ro,errors=remount-ro
mount 37 35 98:1 / /srv/my\\040data rw shared:1 - xfs /dev/sdc1 ro,attr2
mount 38 35 98:2 / /boot ro,relatime - ext4 /dev/sda1 rw
mount 39 35 98:3 / /mnt/old rw - ext4 /dev/sdd1 ro
fstab /var/lib/data defaults
fstab /srv/my\\040data noatime
fstab /boot defaults
fstab /mnt/old ro,noauto
`);
    expect(readOnly).toEqual(["/var/lib/data", "/srv/my data"]);
  });

  it("reports pressure stalls and RAID arrays with missing disks", () => {
    expect(
      parseKernelState(`pressure io some avg10=2.34 avg60=80.00 avg300=2.44 total=95958377
pressure io full avg10=0.00 avg60=61.50 avg300=0.00 total=17768458
raid Personalities : [raid1]
raid md0 : active raid1 sdb1[1] sda1[0](F)
raid 1953382464 blocks super 1.2 [2/1] [_U]
raid md1 : active raid1 sdd1[1] sdc1[0]
raid 976630464 blocks super 1.2 [2/2] [UU]
raid md2 : inactive sde1[0](S)
raid 976630464 blocks super 1.2
`),
    ).toEqual({
      readOnly: [],
      stalled: { io: 0.615, memory: null },
      degradedArrays: ["md0 1/2"],
      inactiveArrays: ["md2"],
    });
  });
});

it("reports the firewall's connection tracking count if tracking is enabled", () => {
  const recorded = readResponse("linux", "inodes-used", "e1", "facts");
  expect(parseHostTimeAndResourceUsage(recorded).tracked).toBeNull();
  expect(parseHostTimeAndResourceUsage(`${recorded.trimEnd()}\ntracked 250000 262144\n`).tracked).toEqual({
    count: 250_000,
    most: 262_144,
  });
});

it("tells a host without a disk of its own from a failed df", () => {
  const parse = (listing: string) => parseHostTimeAndResourceUsage(`1795496961229123456\n${listing}inodes\n`);
  const header = "Filesystem Type 1024-blocks Used Available Capacity Mounted on\n";
  expect(parse(`${header}overlay overlay 100 10 90 10% /\n`).isDiskless).toBe(true);
  expect(parse("").isDiskless).toBeUndefined();
});
