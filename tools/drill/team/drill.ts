// `npm run drill:team CLUSTER... [-- --rounds N --minutes N --seed N --no-start-check]` exits with 1 if a round fails.
import { join } from "node:path";
import { parseArgs } from "node:util";
import { openLabConsole } from "../../lab/console";
import { startLab } from "../../lab/start-lab";
import { drawRound } from "../draw";
import type { DrillTarget } from "../drill-target";
import { addCluster, installStartCheck } from "../operator";
import { startPowerController } from "../power-controller";
import { continueInIsolation } from "../processes";
import { resetCluster, saveCluster } from "../saved-cluster";
import { drillTargets } from "../targets";
import { runTeamRound, teamChoices } from "./round";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: "string", default: "100" },
    minutes: { type: "string", default: "600" },
    seed: { type: "string", default: "1" },
    // This is the default. The flag remains for commands that name it.
    "start-check": { type: "boolean" },
    "no-start-check": { type: "boolean", default: false },
  },
});
const subjects = positionals.flatMap((recipe) => {
  const subject = drillTargets[recipe];
  return subject?.attestedFailover === undefined ? [] : [{ recipe, subject }];
});
if (subjects.length < Math.max(1, positionals.length)) throw new Error("name postgresql, mariadb or mysql");
if (![values.rounds, values.minutes, values.seed].every((text) => /^[1-9]\d*$/.test(text)))
  throw new Error("--rounds, --minutes and --seed take a positive whole number");
await continueInIsolation(positionals);
const untilMs = performance.now() + Number(values.minutes) * 60_000;
const hasStartCheck = !values["no-start-check"];

let startedCount = 0;

const lab = await startLab(positionals);
const power = await startPowerController(lab);
try {
  await Promise.all(subjects.map(({ recipe, subject }) => runRounds(recipe, subject)));
} finally {
  power.close();
  await lab.stop();
}

/** Each cluster takes the next seed when it is free. */
async function runRounds(recipe: string, subject: DrillTarget): Promise<void> {
  const template = openLabConsole(lab.adminSshConfigPath);
  try {
    const clusterId = await addCluster(template, subject, recipe);
    await power.configureFencing(template, clusterId);
    await template.ask("automatic:set-notice", { clusterId, seconds: 3 });
    for (const kind of ["fail-over", "power-off"] as const)
      await template.ask("automatic:allow", { clusterId, kind, mode: "on" });
    if (hasStartCheck) await installStartCheck(template);
    // This also waits until the hosts know that the run has ended.
    await template.restart();
    await saveCluster(lab, subject);
    const setup = { lab, subject, hasStartCheck, inventoryPath: join(template.directory, "inventory.json") };
    const unchanged = { ...subject, configurator: { choices: {}, buildScript: () => "" } };
    while (startedCount < Number(values.rounds) && performance.now() < untilMs) {
      const seed = Number(values.seed) + startedCount;
      startedCount += 1;
      const { configuration } = drawRound(teamChoices, seed);
      const title = `${recipe}:${seed} ${Object.keys(teamChoices)
        .map((name) => `${name}=${configuration[name]}`)
        .join(", ")}`;
      try {
        await resetCluster(lab, unchanged, { control: "unit" });
        const { violations, successor, lateWriteCount, output } = await runTeamRound(setup, configuration);
        if (violations.length > 0) throw new Error(`${violations.join("; ")}\n${output}`);
        console.log(`${title}: passed; ${successor ?? "no server"} took over, ${lateWriteCount} late writes`);
      } catch (error) {
        console.log(`${title}: FAILED; ${String(error)}`);
        process.exitCode = 1;
      }
    }
  } finally {
    await template.close();
  }
}
