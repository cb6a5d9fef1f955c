// Measures the time that a patch adds to the operator's command, on a PostgreSQL cluster with a writing client.
import { z } from "zod";
import { startClient } from "../drill/referee/client";
import { getRefereeTarget } from "../drill/referee/targets";
import { createInstallation } from "../lab/installation";
import { checkLabRequirements, startLab } from "../lab/start-lab";
import { printTable } from "./measure";

export const patchNightRecipe = "postgresql";

const resultSchema = z.object({
  outcome: z.literal("done"),
  run: z.object({ approvedAt: z.number(), updatedAt: z.number(), hosts: z.array(z.unknown()) }),
});

/** The command does nothing and no host reboots, so all of the time is Evenkeel's and that of the servers' stops and starts. */
export async function benchPatchNight(passCount: number): Promise<void> {
  const skipReason = checkLabRequirements(patchNightRecipe);
  if (skipReason !== null) return console.log(`The patch of a real cluster is skipped: ${skipReason}`);
  const target = getRefereeTarget(patchNightRecipe);
  const lab = await startLab(patchNightRecipe);
  const evenkeel = createInstallation(lab.sshConfigPath);
  let client: ReturnType<typeof startClient> | undefined;
  try {
    await target.prepare(lab);
    await evenkeel.run("add", "p1", "--name", "bench");
    await evenkeel.startWatch();
    client = startClient(lab, target);
    const rows: string[][] = [];
    for (let pass = 1; pass <= passCount; pass += 1) {
      const startedAt = Date.now();
      const text = await evenkeel.run("patch", "--cluster", "bench", "--command", "true", "--yes", "--json");
      const { approvedAt, updatedAt, hosts } = resultSchema.parse(JSON.parse(text)).run;
      const timesMs = [approvedAt - startedAt, updatedAt - approvedAt, (updatedAt - approvedAt) / hosts.length];
      rows.push([String(pass), ...timesMs.map((ms) => `${(ms / 1000).toFixed(1)} s`)]);
    }
    printTable(["Pass", "Planning", "Three hosts and two switchovers", "Per host"], rows);
  } finally {
    await client?.stop();
    await evenkeel.close();
    await lab.stop();
  }
}
