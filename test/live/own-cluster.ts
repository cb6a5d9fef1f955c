import { onTestFinished } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import { startLab, type Lab } from "../../tools/lab/start-lab";
import { openConsole, targetsOf, type Console } from "../../tools/lab/console";

interface Wish {
  readonly recipe?: string;
  readonly password?: string;
  /** It reads all the time, as the app does. */
  readonly watch?: boolean;
  /** Before anything is found. */
  readonly prepare?: (lab: Lab) => Promise<unknown>;
}

interface OwnCluster {
  readonly lab: Lab;
  readonly console: Console;
  /** Reads until `action` (without its engine) can be done to somebody. */
  readonly untilOffered: (action: string) => Promise<Assessment>;
}

/** A cluster for one scenario alone, which may leave it as it likes. */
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

/** What tells one run of a unit from the next, of each host that has it. */
export async function runsOfUnits(lab: Lab, units: string): Promise<readonly string[]> {
  const told = await Promise.all(lab.hosts.map(({ name }) => lab.run(name, `systemctl show -P InvocationID ${units}`)));
  return told
    .join("\n")
    .split("\n")
    .filter((one) => one !== "");
}
