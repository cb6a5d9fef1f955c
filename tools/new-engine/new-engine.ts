import { spawnSync } from "node:child_process";
import { resolve } from "node:path";
import { buildPackageCommand } from "../setup/package-command.mjs";
import { writeEngine } from "./write-engine";

/**
 * `npm run new-engine NAME` scaffolds an engine that discovers, assesses and restarts a small HTTP service, along with
 * its lab recipe and live tests.
 */
const [name = ""] = process.argv.slice(2);
try {
  const written = writeEngine(resolve(import.meta.dirname, "../.."), name);
  spawnSync(...buildPackageCommand("oxfmt", written), { stdio: "inherit" });
  console.log(`${written.join("\n")}

The engine already works against a small service in the lab. Next:
  npm run record ${name}     runs its scenarios and records the cases that every engine needs
Then start your service in tools/lab/clusters/${name}.ts, and follow docs/development/adding-an-engine.md.`);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
