import { onTestFinished } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import { startLab, type Lab } from "../../tools/lab/start-lab";
import { openConsole, targetsOf, type Console } from "../../tools/lab/console";

interface Wish {
  readonly recipe?: string;
  readonly password?: string;
  /** Polls continuously, as the app does. */
  readonly watch?: boolean;
  /** Runs before discovery. */
  readonly prepare?: (lab: Lab) => Promise<unknown>;
}

interface OwnCluster {
  readonly lab: Lab;
  readonly console: Console;
  /** Polls until `action` (without its engine prefix) is offered for at least one target. */
  readonly untilOffered: (action: string) => Promise<Assessment>;
}

/** Starts a cluster for a single test, which may leave the cluster in any state. */
export async function ownCluster(
  engine: string,
  { recipe = engine, password, watch, prepare }: Wish = {},
): Promise<OwnCluster> {
  const lab = await startLab(recipe);
  const console = openConsole(lab.sshConfigPath, password, watch);
  onTestFinished(async () => {
    await console.close();
    await lab.stop();
  });
  await prepare?.(lab);
  await console.findAndKeep(lab.hosts[0]?.name ?? "", engine);
  const untilOffered = (action: string): Promise<Assessment> =>
    console.until((now) => targetsOf(now, `${engine}/${action}`).length > 0, 240_000);
  return { lab, console, untilOffered };
}

/**
 * Returns the systemd InvocationID of the units on every host that runs them. The ID changes each time a unit starts.
 */
export async function runsOfUnits(lab: Lab, units: string): Promise<readonly string[]> {
  const told = await Promise.all(lab.hosts.map(({ name }) => lab.run(name, `systemctl show -P InvocationID ${units}`)));
  return told
    .join("\n")
    .split("\n")
    .filter((one) => one !== "");
}
