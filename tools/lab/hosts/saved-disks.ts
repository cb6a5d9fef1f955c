import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { findInitProcess } from "./host";
import { runInLabNamespaces } from "./lab-supervisor";
import type { LabHostRecord, LabRecord } from "./labs";

/**
 * Copies everything that a host has written to its root file system and its data disks. The host must be off or frozen.
 * The copy of a frozen host is what a power cut would have left.
 */
export async function saveDisks(lab: LabRecord, host: LabHostRecord, { isFrozen = false } = {}): Promise<void> {
  if (!isFrozen) requireOff(lab, host);
  await runOnDisks(lab, host, 'rm -rf "$saved" && mkdir -p "$saved" && cp -a upper disks "$saved"');
}

/**
 * Returns a host that is off to the state that `saveDisks` copied. `script` runs once as root in the host's file
 * system, just before the next boot.
 */
export async function restoreDisks(lab: LabRecord, host: LabHostRecord, script: string): Promise<void> {
  requireOff(lab, host);
  await runOnDisks(
    lab,
    host,
    `[ -d "$saved" ] || { echo "no disks were saved" >&2; exit 1; }
find upper disks/* -mindepth 1 -delete
cp -a "$saved/." .`,
  );
  writeFileSync(join(lab.directory, "hosts", host.name, "before-boot.sh"), script);
}

function requireOff(lab: LabRecord, host: LabHostRecord): void {
  if (findInitProcess(lab, host) !== null) throw new Error(`switch ${host.name} off before copying its disks`);
}

async function runOnDisks(lab: LabRecord, host: LabHostRecord, script: string): Promise<void> {
  const room = join(lab.directory, "room");
  const start = `cd ${join(room, "hosts", host.name)}\nsaved=${join(room, "saved", host.name)}`;
  await runInLabNamespaces(lab.inside, "sh", ["-ec", `${start}\n${script}`]);
}
