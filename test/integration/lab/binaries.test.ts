import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { chooseNewestBinaries } from "../../../tools/lab/embedded/binaries";
import { chooseInstallCommand } from "../../../tools/lab/embedded/install-postgres";

it("chooses the newest server and skips installations that are too old, broken or client-only", () => {
  const root = mkdtempSync(join(tmpdir(), "evenkeel-binaries-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const install = (version: string, programs = ["postgres", "initdb", "pg_ctl"], exitCode = 0) => {
    mkdirSync(join(root, version));
    const script = `#!/bin/sh\necho 'postgres (PostgreSQL) ${version}'\nexit ${exitCode}\n`;
    for (const program of programs) writeFileSync(join(root, version, program), script, { mode: 0o755 });
    return join(root, version);
  };
  const unusable = [install("12.22"), install("17.2", ["psql"]), install("18.1", undefined, 127), join(root, "none")];
  expect(chooseNewestBinaries([...unusable, install("14.12")])).toBeNull();
  expect(chooseNewestBinaries([...unusable, install("13.9"), install("16beta1")])).toMatchObject({ major: 16 });
});

it.each([
  ["ID=ubuntu\nID_LIKE=debian\n", "sudo apt-get install postgresql"],
  ['ID="rocky"\nID_LIKE="rhel centos fedora"\nPLATFORM_ID="platform:el9"\n', "sudo dnf install"],
  ['ID="rocky"\nID_LIKE="rhel centos fedora"\nPLATFORM_ID="platform:el8"\n', "postgresql:16"],
  ['ID="opensuse-leap"\nID_LIKE="suse opensuse"\n', "zypper"],
  ["VERSION_ID=arch\nID=nixos\n", "your package manager"],
])("returns the command that installs PostgreSQL on %j", (osRelease, expected) => {
  expect(chooseInstallCommand(osRelease)).toContain(expected);
});
