import { spawn } from "node:child_process";
import { once } from "node:events";
import { onTestFinished } from "vitest";
import { openLabConsole } from "../../tools/lab/console";
import { findInitProcess } from "../../tools/lab/hosts/host";
import { startLab, type Lab } from "../../tools/lab/start-lab";

/**
 * Freezes the file system of a host's disk until its input ends. A process that waits for a frozen disk cannot be
 * killed, so the script runs outside the lab and thaws the disk even if the test dies. It refuses any other device than
 * a loop device.
 */
const freezeScript = `exec 3<"$1"; disk=/proc/$$/fd/3
[ "$(stat -L -c %Hd $disk)" = 7 ] && fsfreeze --freeze $disk || exit 1
trap '' PIPE; echo frozen; read -r _; fsfreeze --unfreeze $disk`;

/** Starts a cluster for the current test. `freeze` hangs every write to a host's first disk and returns the remedy. */
export async function startFreezableLab(cluster: string, host: string, engine: string) {
  const lab = await startLab(cluster);
  const app = openLabConsole(lab.adminSshConfigPath);
  const thaws: (() => Promise<void>)[] = [];
  onTestFinished(async () => {
    await Promise.all(thaws.map((thaw) => thaw()));
    await app.close();
    await lab.stop();
  });
  await app.findAndKeep(host, engine);
  const freeze = async (name: string) => {
    const thaw = await freezeDisk(lab, name);
    thaws.push(thaw);
    return thaw;
  };
  return { lab, app, freeze };
}

export async function freezeDisk(lab: Lab, name: string): Promise<() => Promise<void>> {
  const host = lab.host(name);
  const path = `/proc/${findInitProcess(lab.record, host)!.pid}/root${host.disks[0]}`;
  const child = spawn("sh", ["-c", freezeScript, "sh", path], { detached: true, stdio: ["pipe", "pipe", "inherit"] });
  const exited = once(child, "exit");
  const isFrozen = await Promise.race([once(child.stdout, "data").then(() => true), exited.then(() => false)]);
  if (!isFrozen) throw new Error(`could not freeze ${host.disks[0]} on ${name}`);
  return async () => {
    child.stdin.end();
    await exited;
  };
}
