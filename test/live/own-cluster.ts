import { onTestFinished } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import type { HostSystem } from "../../tools/lab/hosts/host-system";
import { startLab, type Lab } from "../../tools/lab/start-lab";
import { openLabConsole, listAvailableTargets, type LabConsole } from "../../tools/lab/console";

interface ClusterOptions {
  readonly recipe?: string;
  readonly system?: HostSystem;
  /** Different zones count as drift in SQL engines. */
  readonly timeZone?: string;
  readonly password?: string;
  /** Polls continuously, as the app does. */
  readonly watch?: boolean;
  /** Runs before discovery. */
  readonly prepare?: (lab: Lab) => Promise<unknown>;
}

interface DedicatedCluster {
  readonly lab: Lab;
  readonly console: LabConsole;
  /** Polls until `action` (without its engine prefix) is offered for at least one target. */
  readonly untilOffered: (action: string) => Promise<Assessment>;
}

/** Starts a cluster for a single test, which may leave the cluster in any state. */
export async function startDedicatedCluster(
  engine: string,
  { recipe = engine, system, timeZone, password, watch, prepare }: ClusterOptions = {},
): Promise<DedicatedCluster> {
  const lab = await startLab(recipe, { system, timeZone });
  const console = openLabConsole(lab.sshConfigPath, password, watch);
  onTestFinished(async () => {
    await console.close();
    await lab.stop();
  });
  await prepare?.(lab);
  await console.findAndKeep(lab.hosts[0]?.name ?? "", engine);
  const untilOffered = (action: string): Promise<Assessment> =>
    console.until((now) => listAvailableTargets(now, `${engine}/${action}`).length > 0, 240_000);
  return { lab, console, untilOffered };
}

/**
 * Returns the systemd InvocationID of the units on every host that runs them. The ID changes each time a unit starts.
 */
export async function listInvocationIds(lab: Lab, units: string): Promise<readonly string[]> {
  const outputs = await Promise.all(
    lab.hosts.map(({ name }) => lab.run(name, `systemctl show -P InvocationID ${units}`)),
  );
  return outputs
    .join("\n")
    .split("\n")
    .filter((one) => one !== "");
}
