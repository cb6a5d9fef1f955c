import { spawn } from "node:child_process";
import { once } from "node:events";
import { delimiter, resolve } from "node:path";
import { createInterface } from "node:readline";
import { downloadForLab } from "../isolation/download";
import { isolateNetwork } from "../isolation/network";
import { buildPackageCommand } from "../package-command.mjs";
import { evaluateStage, type TestOutcome } from "./outcome";
import type { TestStage } from "./stages";

/** Runs a stage and streams its output, prefixing each line with `prefix`. */
export async function runStage(stage: TestStage, prefix: string): Promise<TestOutcome> {
  console.log(`\n== ${stage.name}`);
  const startedAt = Date.now();
  if (stage.labSpecs !== undefined) await downloadForLab(stage.labSpecs);
  const [node, script] = buildPackageCommand(stage.command[0], stage.command.slice(1));
  const [program, ...args] = stage.labSpecs === undefined ? [node, ...script] : isolateNetwork([node, ...script]);
  const child = spawn(program, args, {
    stdio: ["ignore", "pipe", "pipe"],
    env: {
      ...process.env,
      PATH: `${resolve("node_modules/.bin")}${delimiter}${process.env.PATH ?? ""}`,
      ...stage.environment,
    },
  });
  const lines: string[] = [];
  createInterface(child.stdout).on("line", (line) => {
    lines.push(line);
    console.log(`${prefix}${line}`);
  });
  createInterface(child.stderr).on("line", (line) => console.error(`${prefix}${line}`));
  const [exitCode] = (await once(child, "close")) as [number | null];
  const seconds = Math.round((Date.now() - startedAt) / 1000);
  console.log(`== ${stage.name}: ${seconds} s`);
  return { ...evaluateStage(stage, exitCode, lines.join("\n")), durations: [`${stage.name} ${seconds} s`] };
}
