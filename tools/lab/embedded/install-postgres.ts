import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { installPackages, isDebian, unpackPackages } from "../../setup/debian.mjs";
import {
  condaPostgresDirectory,
  condaMarkerFile,
  debianPostgresDirectory,
  findPostgresBinaries,
  minPostgresMajor,
} from "./binaries";

/**
 * Installs PostgreSQL from Debian or conda-forge if this machine has none. Returns whether PostgreSQL is available
 * afterwards.
 */
export function ensurePostgresInstalled(): boolean {
  if (process.platform !== "linux") return false;
  const isRoot = process.getuid?.() === 0;
  const installers = [
    ...(isDebian() ? [isRoot ? () => installPackages(["postgresql"]) : unpackDebianPostgres] : []),
    ...(hasMicromamba() ? [installCondaPostgres] : []),
  ];
  for (const install of installers) {
    if (findPostgresBinaries() !== null) return true;
    try {
      install();
    } catch (error) {
      // Continue with the next source. If all fail, the caller prints installation instructions.
      console.error(`PostgreSQL could not be fetched: ${(error as Error).message}`);
    }
  }
  return findPostgresBinaries() !== null;
}

export function unpackDebianPostgres(): void {
  unpackPackages(debianPostgresDirectory, ["postgresql"], {
    include: /^postgresql(-client)?-\d+$/,
    adjust: () => {
      // LLVM is not unpacked. The server runs without JIT if this module is missing, but fails a query if the module cannot be loaded.
      const versions = join(debianPostgresDirectory, "usr/lib/postgresql");
      for (const version of readdirSync(versions)) rmSync(join(versions, version, "lib/llvmjit.so"), { force: true });
    },
  });
}

export function hasMicromamba(): boolean {
  return spawnSync("micromamba", ["--version"]).status === 0;
}

export function installCondaPostgres(): void {
  console.log(`Installing conda-forge's PostgreSQL into ${condaPostgresDirectory}.`);
  rmSync(condaPostgresDirectory, { recursive: true, force: true });
  const channel = ["--override-channels", "--channel", "conda-forge"];
  execFileSync(
    "micromamba",
    ["create", "--quiet", "--yes", ...channel, "--prefix", condaPostgresDirectory, "postgresql=18"],
    {
      stdio: ["ignore", "ignore", "inherit"],
    },
  );
  writeFileSync(condaMarkerFile, condaPostgresDirectory);
}

export function describeMissingPostgres(): string {
  const osRelease = existsSync("/etc/os-release") ? readFileSync("/etc/os-release", "utf8") : "";
  return `there is no PostgreSQL ${minPostgresMajor} or newer; install it with: ${chooseInstallCommand(osRelease)}`;
}

const installCommands: Readonly<Record<string, string>> = {
  debian: "sudo apt-get install postgresql",
  fedora: "sudo dnf install postgresql-server",
  suse: "sudo zypper install postgresql-server",
  arch: "sudo pacman -S postgresql",
  alpine: "sudo apk add postgresql",
};

// Returns the PostgreSQL install command for this distribution. Sample `osRelease`:
// ID="rocky"
// ID_LIKE="rhel centos fedora"
export function chooseInstallCommand(osRelease: string): string {
  // RHEL 8 and its rebuilds install PostgreSQL 10 unless a newer stream is named.
  if (/^PLATFORM_ID="platform:el8"$/m.test(osRelease)) return "sudo dnf module install postgresql:16";
  const ids = [...osRelease.matchAll(/^ID(?:_LIKE)?="?([^"\n]*)/gm)].flatMap(([, value = ""]) => value.split(" "));
  const line = ids.map((id) => installCommands[id]).find((one) => one !== undefined);
  return line ?? "your package manager, and put the directory of initdb on PATH";
}
