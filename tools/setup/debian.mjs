// Gets Debian packages: installed with apt as root, otherwise unpacked into a directory. Needs only Node, because it runs before `npm ci`.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

const aptDirectory = resolve(import.meta.dirname, "../../.cache/apt");

/** Dependencies that are large and that nothing here loads: the JIT and 3D compilers, icons, interpreters and the init system. */
const unneeded = /llvm|libz3|mesa-dri|icon-theme|perl|^python|^systemd|^locales$/;

export function isDebian() {
  return existsSync("/etc/os-release") && /^ID(_LIKE)?=.*debian/m.test(readFileSync("/etc/os-release", "utf8"));
}

export function isInstalled(name) {
  // Debian 13 and Ubuntu 24.04 added "t64" to the names of many libraries.
  const { stdout } = spawnSync("dpkg-query", ["-W", "-f", "${Status}\n", name, `${name}t64`], { encoding: "utf8" });
  return stdout?.includes("install ok installed") === true;
}

export function formatInstallLine(names) {
  return `sudo apt-get install --no-install-recommends ${chooseOfferedNames(names).join(" ")}`;
}

// Prefers a library's "t64" name where apt offers it. The old name then has several providers, and apt refuses to choose.
// libasound2t64 | 1.2.11-1ubuntu0.1 | http://archive.ubuntu.com/ubuntu noble-updates/main amd64 Packages
function chooseOfferedNames(names) {
  const args = ["madison", ...names.map((name) => `${name}t64`)];
  const inSystemLists = spawnSync("apt-cache", args, { encoding: "utf8" }).stdout;
  const inPrivateLists = existsSync(join(aptDirectory, "lists")) ? runApt("apt-cache", args) : "";
  const offered = [...`${inSystemLists}\n${inPrivateLists}`.matchAll(/^ *(\S+) \|/gm)].map(([, name]) => name);
  return names.map((name) => (offered.includes(`${name}t64`) ? `${name}t64` : name));
}

/** Installs packages with apt-get. Requires root. */
export function installPackages(names) {
  console.log(`Installing system packages: ${names.join(" ")}`);
  // RUNLEVEL=1 keeps a server that is installed for its program from being started as a service.
  const options = {
    stdio: ["ignore", "ignore", "inherit"],
    env: { ...process.env, RUNLEVEL: "1", DEBIAN_FRONTEND: "noninteractive" },
  };
  execFileSync("apt-get", ["update", "-q"], options);
  // Without this setting the package would create a PostgreSQL server that starts at every boot.
  const setting = "/etc/postgresql-common/createcluster.d/evenkeel.conf";
  const hasPostgres = names.includes("postgresql");
  if (hasPostgres) {
    mkdirSync(resolve(setting, ".."), { recursive: true });
    writeFileSync(setting, "create_main_cluster = false\n");
  }
  try {
    execFileSync("apt-get", ["install", "-y", "-q", "--no-install-recommends", ...chooseOfferedNames(names)], options);
  } finally {
    if (hasPostgres) rmSync(setting);
  }
}

/**
 * Returns whether `unpackPackages` has finished for these packages in this directory. The unpacked programs embed the
 * path, so a moved directory does not count.
 */
export function isUnpacked(directory, names) {
  const stamp = join(directory, "unpacked.json");
  if (!existsSync(stamp)) return false;
  const unpacked = JSON.parse(readFileSync(stamp, "utf8"));
  return unpacked.directory === directory && names.every((name) => unpacked.names.includes(name));
}

/**
 * Unpacks packages, and the dependencies that this machine lacks, into `directory`. Needs no root. apt verifies the downloads as it does
 * for an installation. `include` matches dependencies to unpack even if they are installed; `adjust` runs before the result counts as done.
 */
export function unpackPackages(directory, names, { include = /^$/, adjust = () => undefined } = {}) {
  console.log(`Unpacking Debian packages into ${directory}: ${names.join(" ")}`);
  const downloads = join(directory, "downloads");
  rmSync(directory, { recursive: true, force: true });
  for (const path of [downloads, join(aptDirectory, "lists/partial"), join(aptDirectory, "archives/partial")])
    mkdirSync(path, { recursive: true });
  runApt("apt-get", ["update", "-q"]);
  const offeredNames = chooseOfferedNames(names);
  const dependencies = [
    ...runApt("apt-cache", ["depends", "--recurse", "--important", ...offeredNames]).matchAll(/^\w\S*$/gm),
  ];
  const wanted = new Set([
    "patchelf",
    ...listMissing([...offeredNames, "patchelf"]).filter((name) => !unneeded.test(name)),
    ...dependencies.map(([name]) => name).filter((name) => include.test(name)),
  ]);
  runApt("apt-get", ["download", "-q", ...wanted], downloads);
  for (const file of readdirSync(downloads)) execFileSync("dpkg-deb", ["--extract", join(downloads, file), directory]);
  rmSync(downloads, { recursive: true });
  linkToUnpackedLibraries(directory);
  adjust();
  writeFileSync(join(directory, "unpacked.json"), JSON.stringify({ directory, names }));
}

export function listLibraryDirectories(directory) {
  return ["usr/lib", "lib"]
    .map((path) => join(directory, path))
    .filter((path) => existsSync(path))
    .flatMap((path) => readdirSync(path).flatMap((name) => (name.includes("-linux-") ? [join(path, name)] : [])));
}

/**
 * Runs apt with private package lists, because a fresh machine has none and only root can update the system's lists.
 */
function runApt(program, args, cwd = aptDirectory) {
  const options = [`Dir::State::Lists=${aptDirectory}/lists`, `Dir::Cache=${aptDirectory}`, "APT::Sandbox::User=root"];
  return execFileSync(program, [...options.flatMap((option) => ["-o", option]), ...args], {
    cwd,
    encoding: "utf8",
    stdio: "pipe",
    maxBuffer: 64 << 20,
    env: { ...process.env, LC_ALL: "C" },
  });
}

// Lists the packages that apt would newly install. Sample output:
// Inst libpq5 (15.18-0+deb12u1 Debian:12.13/oldstable [amd64])
// Inst libc6 [2.36-9] (2.36-9+deb12u13 Debian:12.13/oldstable [amd64])
function listMissing(names) {
  const plan = runApt("apt-get", ["install", "--simulate", "--no-install-recommends", ...names]);
  // Upgrades (the second line) are left out. A second libc next to the system's loader would break every program.
  return [...plan.matchAll(/^Inst (\S+) \(/gm)].map(([, name]) => name);
}

/**
 * Embeds the library path in each program, because Evenkeel starts pg_ctl over SSH, which does not pass
 * LD_LIBRARY_PATH.
 */
function linkToUnpackedLibraries(directory) {
  const libraries = listLibraryDirectories(directory).join(":");
  const patchelf = join(directory, "usr/bin/patchelf");
  const programs = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .filter(
      (path) =>
        path !== patchelf && /^\/(usr\/)?(s?bin|lib\/(postgresql|openssh))\//.test(path.slice(directory.length)),
    )
    .filter((path) => readFileSync(path).subarray(0, 4).toString("latin1") === "\u007fELF");
  // Unlike RUNPATH, RPATH also applies to the libraries that a library needs.
  if (libraries !== "")
    for (const program of programs) execFileSync(patchelf, ["--force-rpath", "--set-rpath", libraries, program]);
}
