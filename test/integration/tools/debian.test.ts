import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { formatInstallLine, isDebian } from "../../../tools/setup/debian.mjs";

/** Points apt at a local repository in which, as on Ubuntu 24.04, two packages provide libasound2. */
function useUbuntuRepository(): void {
  const root = mkdtempSync(join(tmpdir(), "evenkeel-apt-"));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true });
  });
  const describePackage = (name: string, provides: string) =>
    `Package: ${name}\nVersion: 1\nArchitecture: all\nProvides: ${provides}\nFilename: ${name}.deb\nSize: 1\n\n`;
  const packages = [
    describePackage("libasound2t64", "libasound2"),
    describePackage("liboss4-salsa-asound2", "libasound2"),
    describePackage("libnss3", "nss"),
  ];
  for (const path of [
    "etc/apt/apt.conf.d",
    "etc/apt/preferences.d",
    "var/lib/apt/lists/partial",
    "var/lib/dpkg",
    "var/cache/apt",
  ])
    mkdirSync(join(root, path), { recursive: true });
  writeFileSync(join(root, "Packages"), packages.join(""));
  writeFileSync(join(root, "var/lib/dpkg/status"), "");
  writeFileSync(join(root, "etc/apt/sources.list"), `deb [trusted=yes] file:${root} ./\n`);
  writeFileSync(join(root, "apt.conf"), `Dir "${root}"; APT::Sandbox::User "root";\n`);
  vi.stubEnv("APT_CONFIG", join(root, "apt.conf"));
  execFileSync("apt-get", ["update"], { stdio: "pipe" });
}

it.skipIf(!isDebian())("asks for a library by the name that apt can install", () => {
  useUbuntuRepository();
  const simulate = (names: string[]) => spawnSync("apt-get", ["install", "--simulate", ...names], { encoding: "utf8" });
  expect(simulate(["libasound2"]).status).toBe(100);
  const names = formatInstallLine(["libasound2", "libnss3"]).split(" ").slice(4);
  expect(names).toEqual(["libasound2t64", "libnss3"]);
  expect(simulate(names).stdout).toContain("Inst libasound2t64");
});
