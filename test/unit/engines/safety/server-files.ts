// Puts recorded clusters on temporary directories, where the scripts of a plan's lookups run unchanged.
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { serializeServiceControl } from "../../../../main/engines/shared/control/service-control";
import type { Situation } from "./rules";

/** Maps paths under /srv or /etc to their contents. Null leaves a file out. */
export type Files = Readonly<Record<string, string | Buffer | null>>;

export interface HostSetup {
  readonly recording?: string;
  readonly stopped?: readonly string[];
  /** By host; these replace the engine's usual files. */
  readonly files?: Readonly<Record<string, Files>>;
  readonly args?: readonly string[];
}

/** Reads a log that a server of the lab wrote. Most of its preallocated zeros are cut off. */
export const readSample = (name: string): Buffer => readFileSync(new URL(`samples/${name}`, import.meta.url));

export function defineHosts(action: string, settings: object, listUsualFiles: (node: string) => Files) {
  return (target: string, { recording = "healthy", stopped = [], files = {}, args = [] }: HostSetup): Situation => {
    const control = serializeServiceControl({ kind: "plain", argv: ["/bin/server", ...args], workingDirectory: "/" });
    return {
      recording,
      action,
      target,
      alterMembers: (members) =>
        members.map((one) => ({
          ...one,
          memberConfig: { ...one.memberConfig, settings: { ...one.memberConfig.settings, ...settings, control } },
          ...(stopped.includes(one.memberConfig.member) && { readings: toStopped(one.readings) }),
        })),
      lookUp: createLocalLookup((node) => ({ ...listUsualFiles(node), ...files[node] })),
    };
  };
}

function toStopped(readings) {
  const failed = Object.entries(readings).map(([name, { evidence }]) => [
    name,
    {
      kind: "failed",
      reason: { code: "wire/connection-lost", facts: { service: "server", node: evidence.node } },
      evidence,
    },
  ]);
  const liveness = { kind: "value", value: { kind: "not-running" }, evidence: readings.liveness.evidence };
  return { ...Object.fromEntries(failed), liveness, ...(readings.disk && { disk: readings.disk }) };
}

function createLocalLookup(listFiles: (node: string) => Files) {
  const [roots, outputs] = [new Map<string, string>(), new Map<string, string>()];
  return (node: string, { ask, parse }) => {
    if (ask.kind !== "run") return null;
    if (!roots.has(node)) roots.set(node, writeHost(listFiles(node)));
    const root = roots.get(node);
    const script = ask.command.argv[2].replaceAll(/\/(srv|etc)\//g, `${root}$&`);
    if (!outputs.has(script)) outputs.set(script, spawnSync("/bin/sh", ["-c", script], { encoding: "utf8" }).stdout);
    return { kind: "value", value: parse(outputs.get(script).replaceAll(root, "")) };
  };
}

function writeHost(files: Files): string {
  const root = mkdtempSync(join(tmpdir(), "evenkeel-host-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, content] of Object.entries(files)) {
    if (content === null) continue;
    mkdirSync(dirname(root + path), { recursive: true });
    writeFileSync(root + path, path === "/etc/fstab" ? String(content).replace("/srv/", `${root}/srv/`) : content);
  }
  return root;
}
