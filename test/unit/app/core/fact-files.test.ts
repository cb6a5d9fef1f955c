import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { describe, expect, it, onTestFinished } from "vitest";
import {
  buildListFactsScript,
  buildWriteFactsCommand,
  parseFactListing,
} from "../../../../main/recovery/team/fact-files";
import { hostFactSchema, mergeFacts } from "../../../../main/recovery/team/fact-model";

const member = { label: "p1", names: ["p1"] };
const common = { revision: 7, at: 7, operator: "ann", computer: "laptop", isClosed: false };
const content = { kind: "fence", runId: "r", action: "postgresql/fence-primary", member, successor: member };
const fence = hostFactSchema.parse({ ...common, key: "fence-1", content });
const watcher = hostFactSchema.parse({ ...common, key: "watcher-1", content: { kind: "watcher" } });

/** A host in a directory. Without `isRoot` it has no /var/lib, which stands for one that the login cannot write to. */
function createHost({ isRoot }) {
  const root = mkdtempSync(`${tmpdir()}/facts-`);
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const path of ["var/tmp", "Ann_B", "bin", ...(isRoot ? ["var/lib"] : [])])
    mkdirSync(`${root}/${path}`, { recursive: true });
  writeFileSync(`${root}/bin/sudo`, `#!/bin/sh\ntouch ${root}/asked; exit 1\n`, { mode: 0o755 });
  const env = { HOME: `${root}/Ann_B`, PATH: `${root}/bin:${process.env.PATH}` };
  const run = ([program, ...args], input) =>
    spawnSync(
      program,
      args.map((arg) => arg.replaceAll("/var/", "var/")),
      { cwd: root, env, input, encoding: "utf8" },
    );
  return {
    root,
    write: (fact) => {
      const { argv, stdin } = buildWriteFactsCommand("pg-5432", [fact]);
      return run(argv, stdin).status;
    },
    read: () => mergeFacts(parseFactListing(run(["sh", "-c", buildListFactsScript("pg-5432")]).stdout).trusted),
    cleanTemporaryFiles: () => rmSync(`${root}/var/tmp`, { recursive: true }),
  };
}

describe.runIf(process.platform === "linux")("a pending fence on a host", () => {
  it.each([true, false])("outlasts the cleaning of /var/tmp, and can be closed without it (root: %s)", (isRoot) => {
    const host = createHost({ isRoot });
    expect(host.write(fence)).toBe(0);
    host.cleanTemporaryFiles();
    expect(host.read()).toEqual([fence]);
    const closed = { ...fence, revision: 8, isClosed: true };
    expect(host.write(closed)).toBe(0);
    expect(host.read()).toEqual([closed]);
  });

  it("is in a directory to which every account can add its own", () => {
    const host = createHost({ isRoot: true });
    host.write(fence);
    expect(statSync(`${host.root}/var/lib/evenkeel-shared`).mode & 0o7777).toBe(0o1777);
  });

  it("is found where 0.3.0 left it", () => {
    const host = createHost({ isRoot: true });
    const directory = `${host.root}/var/tmp/evenkeel.${process.getuid()}/facts`;
    mkdirSync(directory, { recursive: true });
    writeFileSync(`${directory}/pg-5432.fence-1.7`, `${JSON.stringify(fence)}\n`);
    expect(host.read()).toEqual([fence]);
  });

  it("asks sudo for the shared directory, which a routine record does not", () => {
    const host = createHost({ isRoot: false });
    host.write(watcher);
    expect(existsSync(`${host.root}/asked`)).toBe(false);
    host.write(fence);
    expect(existsSync(`${host.root}/asked`)).toBe(true);
  });

  it("is reported as not stored if no place can be written", () => {
    const host = createHost({ isRoot: false });
    host.cleanTemporaryFiles();
    writeFileSync(`${host.root}/Ann_B/.local`, "");
    expect(host.write(fence)).toBe(1);
  });
});
