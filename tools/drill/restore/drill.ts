// `npm run drill:restore SITE` exits with 1 if a copy that was called ready has the wrong data. See docs/development/drill.md.
import { parseArgs } from "node:util";
import { createInstallation } from "../../lab/installation";
import { startLab } from "../../lab/start-lab";
import { createDice } from "../draw";
import { continueInIsolation } from "../processes";
import { playRound } from "./round";
import { sites } from "./sites";

const timeZones = ["Asia/Shanghai", "America/Los_Angeles", "Asia/Kolkata", "UTC"];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seed: { type: "string", default: "1" }, rounds: { type: "string", default: "10" } },
});
const site = sites[positionals[0]];
if (site === undefined) throw new Error(`name one of: ${Object.keys(sites).join(", ")}`);
await continueInIsolation([site.recipe]);

const firstSeed = Number(values.seed);
const timeZone = createDice(firstSeed).choose("zone", timeZones);
const lab = await startLab(site.recipe, { timeZone });
const evenkeel = createInstallation(lab.sshConfigPath);
try {
  for (const [host, script] of Object.entries(site.setUp)) await lab.run(host, script);
  const added = await evenkeel.run("add", site.primary, "--name", "c");
  if (!added.includes("Added")) throw new Error(added);
  for (let seed = firstSeed; seed < firstSeed + Number(values.rounds); seed += 1) {
    const result = await playRound({ lab, site, evenkeel }, seed);
    console.log(JSON.stringify({ site: positionals[0], timeZone, seed, ...result }));
    if (result.verdict === "wrong") process.exitCode = 1;
  }
} finally {
  await evenkeel.close();
  await lab.stop();
}
