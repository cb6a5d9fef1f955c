import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, delimiter, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { isolateNetwork } from "../isolation/network";
import { asOrdinaryAccount } from "../isolation/ordinary-account";
import { isolateMachine } from "../isolation/own-machine";
import { buildNpmCommand, buildPackageCommand } from "../package-command.mjs";
import { evaluateStage } from "./outcome";
import { meterCommand } from "./processor";
import type { FinishedTest, StageResult } from "./results";
import { getStageId, type TestStage } from "./stages";

/** Runs a stage and streams its output. Stages run side by side, so each line starts with the stage's name. */
export async function runStage(stage: TestStage): Promise<StageResult> {
  const id = getStageId(stage);
  const prefix = `${basename(id, ".ts")} | `;
  console.log(`\n== ${id}`);
  const startedAt = Date.now();
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-stage-"));
  const report = join(directory, "tests.json");
  const meter = meterCommand(buildCommand(stage, directory));
  const [program, ...args] = meter.command;
  const child = spawn(program, args, {
    stdio: ["ignore", "pipe", "pipe"],
    env: {
      ...process.env,
      PATH: `${resolve("node_modules/.bin")}${delimiter}${process.env.PATH ?? ""}`,
      EVENKEEL_TEST_REPORT: report,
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
  const cpuSeconds = await meter.finish();
  console.log(`== ${id}: ${seconds} s${cpuSeconds === null ? "" : `, ${cpuSeconds} s of CPU`}`);
  const tests = existsSync(report) ? (JSON.parse(readFileSync(report, "utf8")) as FinishedTest[]) : [];
  rmSync(directory, { recursive: true });
  const logs = stage.environment?.EVENKEEL_LAB_LOGS;
  if (logs !== undefined && exitCode === 0) rmSync(logs, { recursive: true, force: true });
  if (logs !== undefined && existsSync(logs)) lines.push(`server logs: ${logs}`);
  return { id, seconds, cpuSeconds, tests, outcome: evaluateStage(stage, exitCode, lines.join("\n")) };
}

function buildCommand(
  { name, isUnprivileged, command: [program, ...words] }: TestStage,
  directory: string,
): readonly [string, ...string[]] {
  if (program === "shellcheck") return [program, ...words];
  const [file, args] = program === "npm" ? buildNpmCommand(words) : buildPackageCommand(program, words);
  if (isUnprivileged === true) return asOrdinaryAccount(args, "denied");
  if (name === "servers" || name === "app") return isolateMachine([file, ...args], directory);
  // For Vitest's lab files, the worker pool isolates the network.
  return name === "app-lab" ? isolateNetwork([file, ...args]) : [file, ...args];
}
