import { spawnSync } from "node:child_process";
import { resolve } from "node:path";
import { writeEngine } from "./write-engine";

/**
 * `npm run new-engine NAME` scaffolds an engine that discovers, assesses and restarts a small HTTP service, along with
 * its lab recipe and live tests.
 */
const [name = ""] = process.argv.slice(2);
try {
  const written = writeEngine(resolve(import.meta.dirname, "../.."), name);
  spawnSync("npx", ["oxfmt", ...written], { stdio: "inherit" });
  console.log(`${written.join("\n")}

It works as it stands, on a small service of the lab. Next:
  npm run record ${name}     runs its scenarios, and records the cases that every engine needs
Then put your service into tools/lab/clusters/${name}.ts, and go on as CONTRIBUTING.md tells.`);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
