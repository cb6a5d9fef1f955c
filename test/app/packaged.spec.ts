import { execFileSync, spawn, spawnSync, type StdioOptions } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, test } from "@playwright/test";
import { listPackage } from "@electron/asar";
import { expectCompleteOutput, runMainJob } from "./installed-command";
import { attachToApp, type AttachedApp } from "./launch";
import { readBuilderConfig, readElectronFuses, packageForTest } from "../../tools/setup/package-for-test";

test.describe.configure({ mode: "serial" });

/** An unprivileged account. The installed app must run under this account with Chromium's sandbox enabled. */
const nobody = { uid: 65_534, gid: 65_534 };
const opt = "/opt/Evenkeel";
const { version } = JSON.parse(readFileSync("package.json", "utf8")) as { version: string };
const apt = ["-y", "-q", "--no-install-recommends", "-o", "DPkg::Lock::Timeout=120"];
const options = {
  stdio: ["ignore", "ignore", "inherit"] satisfies StdioOptions,
  env: { ...process.env, DEBIAN_FRONTEND: "noninteractive" },
};

let directory: string;
let packages: { deb: string; rpm: string };
let installedHere = false;

test.beforeAll(() => {
  test.skip(whyNot() !== null, whyNot() ?? "");
  directory = mkdtempSync(join(tmpdir(), "evenkeel-packaged-"));
  chmodSync(directory, 0o755);
});

test.afterAll(() => {
  if (installedHere) execFileSync("apt-get", ["purge", ...apt, "evenkeel"], options);
  rmSync(directory, { recursive: true, force: true });
});

/**
 * Returns the reason to skip these tests, or null. Installing requires root and Debian, and must not replace a user's
 * own installation.
 */
function whyNot(): string | null {
  if (process.getuid?.() !== 0) return "only root may install a package";
  if (!existsSync("/usr/bin/apt-get")) return "this is no Debian";
  for (const program of ["rpmbuild", "man"]) if (!existsSync(`/usr/bin/${program}`)) return `there is no ${program}`;
  return existsSync(opt) ? "Evenkeel is installed on this machine" : null;
}

test("the .deb is built and installed", async () => {
  test.setTimeout(900_000);
  packages = await packageForTest(directory);
  installedHere = true;
  execFileSync("apt-get", ["install", ...apt, packages.deb], options);
  expect(execFileSync("dpkg-query", ["-W", "-f", "${Status} ${Version}", "evenkeel"], { encoding: "utf8" })).toBe(
    `install ok installed ${version}`,
  );
});

test("the installation has the expected files, launcher, menu entry and Electron fuses", async () => {
  const files = listPackage(`${opt}/resources/app.asar`, { isPack: false });
  const top = new Set(
    files.map((name) =>
      name
        .split("/")
        .slice(0, name.startsWith("/node_modules/@") ? 4 : 3)
        .join("/"),
    ),
  );
  expect([...top].filter((name) => name.startsWith("/node_modules/")).sort()).toEqual([
    "/node_modules/@photostructure",
    "/node_modules/@photostructure/sqlite",
    "/node_modules/node-gyp-build",
  ]);
  expect([...top].filter((name) => !name.startsWith("/node_modules")).sort()).toEqual([
    "/out",
    "/out/main",
    "/out/preload",
    "/out/renderer",
    "/package.json",
  ]);
  expect(files).toContain("/out/main/core-process.cjs");
  expect(files.filter((name) => name.endsWith(".node")).map((name) => name.split("/").at(-2))).toEqual([
    `linux-${process.arch}`,
  ]);
  expect(existsSync(`${opt}/resources/default_app.asar`)).toBe(false);
  expect(existsSync(`${opt}/resources/evenkeel-watch.service`)).toBe(true);
  // There is no update feed, so no code can be delivered through one.
  expect(existsSync(`${opt}/resources/app-update.yml`)).toBe(false);

  expect(execFileSync("readlink", ["-f", "/usr/bin/evenkeel"], { encoding: "utf8" }).trim()).toBe(
    `${opt}/resources/bin/evenkeel`,
  );
  const entry = readFileSync("/usr/share/applications/evenkeel.desktop", "utf8");
  expect(entry).toMatch(/^Name=Evenkeel$/m);
  expect(entry).toMatch(/^Exec=.*evenkeel/m);
  expect(entry).not.toContain("--no-sandbox");
  // Neither a file type nor a URL scheme starts the app.
  expect(entry).not.toMatch(/^MimeType=/m);
  expect(existsSync("/usr/share/icons/hicolor/256x256/apps/evenkeel.png")).toBe(true);
  for (const path of [opt, `${opt}/evenkeel`, `${opt}/resources/app.asar`]) {
    expect(lstatSync(path).uid).toBe(0);
    expect(lstatSync(path).mode & 0o022).toBe(0);
  }

  const declared = readBuilderConfig().electronFuses;
  const found = await readElectronFuses(`${opt}/evenkeel`);
  for (const [name, state] of Object.entries(found)) expect([name, state]).toEqual([name, declared[name]]);
  expect(Object.keys(found).length).toBeGreaterThanOrEqual(7);
});

test("the main job runs from the .deb in another prefix, as root and without a display", async () => {
  test.setTimeout(600_000);
  const prefix = extractDeb();
  await runMainJob(join(prefix, "usr/bin/evenkeel"), directory, ["html", "pdf"]);
});

test("the package has a service, a man page, completions and the licences", () => {
  // Container images tell dpkg to omit /usr/share/man and /usr/share/doc, so this reads the extracted package.
  const read = (path: string): string => readFileSync(join(extractDeb(), "usr", path), "utf8");
  expect(read("lib/systemd/system/evenkeel-watch.service")).toMatch(/^ExecStart=\/usr\/bin\/evenkeel watch$/m);
  const man = spawnSync("man", ["--warnings", "-l", join(extractDeb(), "usr/share/man/man1/evenkeel.1.gz")], {
    encoding: "utf8",
  });
  expect(man.stderr).toBe("");
  expect(man.stdout).toMatch(/^ +failover CLUSTER \[TARGET\]$[^]*--dry-run/m);
  const complete = `source "$0"; COMP_WORDS=(evenkeel fail) COMP_CWORD=1; _evenkeel; echo "\${COMPREPLY[@]}"`;
  expect(execFileSync("bash", ["-c", complete, "/usr/share/bash-completion/completions/evenkeel"]).toString()).toBe(
    "failover\n",
  );
  expect(read("share/zsh/vendor-completions/_evenkeel")).toMatch(/^#compdef evenkeel\n/);
  expect(read("share/fish/vendor_completions.d/evenkeel.fish")).toMatch(/^complete -c evenkeel/);
  expect(read("share/doc/evenkeel/copyright")).toBe(readFileSync("LICENSE", "utf8"));
  const notices = read("share/doc/evenkeel/THIRD-PARTY-NOTICES.md");
  for (const name of ["ssh2", "react", "@fontsource-variable/inter", "@photostructure/sqlite", "node-gyp-build"])
    expect(notices).toContain(`\n## ${name} - `);
  expect(notices).toContain("SIL OPEN FONT LICENSE");
});

test("the .rpm has the files of the .deb, and its command runs", () => {
  const root = join(directory, "rpm-root");
  // The dependencies are Debian's packages here, which rpm's database does not know, and the root has no shell.
  execFileSync("rpm", ["--root", root, "--install", "--nodeps", "--noscripts", packages.rpm], { stdio: "pipe" });
  const list = (prefix: string): readonly string[] =>
    readdirSync(prefix, { recursive: true, encoding: "utf8" })
      .filter((path) => /^(opt|usr)\/.*evenkeel/i.test(path))
      .map((path) => path.replace("site-functions", "vendor-completions"))
      .sort();
  expect(list(root)).toEqual(list(extractDeb()));
  expect(execFileSync(join(root, "usr/bin/evenkeel"), ["--version"]).toString()).toBe(`${version}\n`);
});

test("a command prints no Chromium messages, and a mistake exits with 3, with or without root", () => {
  for (const account of [createAccount(), { env: { PATH: "/usr/bin:/bin", HOME: directory } }]) {
    const run = (...args: string[]) => spawnSync("/usr/bin/evenkeel", args, { ...account, encoding: "utf8" });
    expect(run("--version")).toMatchObject({ status: 0, stdout: `${version}\n`, stderr: "" });
    for (const args of [["-v"], []])
      expect(run(...args)).toMatchObject({ status: 3, stdout: expect.stringMatching(/^EVENKEEL UNKNOWN - /) });
  }
});

test("a slow reader gets the whole output, also through the relay that Windows uses", async () => {
  await expectCompleteOutput(["/usr/bin/evenkeel"], directory);
  const switches = ["--no-sandbox", "--ozone-platform=headless", "--disable-gpu", "--relay-output"];
  await expectCompleteOutput([`${opt}/evenkeel`, ...switches, "--evenkeel-command", "--"], directory);
});

for (const [program, signal, ending] of [
  ["/usr/bin/evenkeel", "SIGTERM", [0, null]],
  ["/usr/bin/evenkeel", "SIGKILL", [null, "SIGKILL"]],
  // An AppImage starts the program without the launcher.
  [`${opt}/evenkeel`, "SIGKILL", [null, "SIGKILL"]],
] as const)
  test(`${signal} stops ${program} watch and leaves no process`, async () => {
    const account = createAccount();
    const lock = join(account.cwd, ".config/Evenkeel/journal.lock");
    const child = spawn(program, ["watch", "--json"], account);
    let output = "";
    child.stdout.on("data", (bytes) => (output += String(bytes)));
    try {
      await expect.poll(() => output, { timeout: 120_000 }).toContain('"started"');
      expect(existsSync(lock)).toBe(true);
      child.kill(signal);
      expect(await once(child, "exit")).toEqual(ending);
      await expect.poll(appProcesses).toEqual([]);
      if (signal === "SIGTERM") expect(existsSync(lock)).toBe(false);
    } finally {
      child.kill("SIGKILL");
    }
  });

test("the installed app opens on its fleet page, sandboxed and as an ordinary account", async () => {
  const installed = await startInstalled([]);
  try {
    const { page } = installed;
    await expect(page.getByRole("button", { name: "Add a cluster" })).toBeVisible();
    const about = await page.evaluate(() => window.evenkeel.request["about:read"](undefined));
    expect(about).toMatchObject({ ok: true, value: { version } });
    expect(isWindowSandboxed()).toBe(true);
    await page.screenshot({ path: "artifacts/screens/installed.png" });
  } finally {
    await installed.stop();
  }
});

test("the native module loads from outside the archive and stores the history", async () => {
  const installed = await startInstalled([], {}, keepSilentCluster);
  try {
    const row = installed.page.getByRole("row", { name: /silent/ });
    await expect(row.getByRole("img", { name: "Unknown", exact: true })).toBeVisible();
    await expect
      .poll(() =>
        installed.page.evaluate(async () => {
          const asked = { clusterId: "one", series: ["level"], fromMs: Date.now() - 600_000 };
          const reply = await window.evenkeel.request["history:read"](asked);
          return reply.ok ? { points: reply.value.series[0]?.points.length, problem: reply.value.problem } : reply;
        }),
      )
      .toEqual({ points: 1, problem: null });
    const mapped = appProcesses().map((pid) => textOf(pid, "maps"));
    const native = `${opt}/resources/app.asar.unpacked/node_modules/@photostructure/sqlite/prebuilds/`;
    expect(mapped.filter((text) => text.includes(native))).toHaveLength(1);
  } finally {
    await installed.stop();
  }
});

test("a CLI command runs without a display and writes a PDF", () => {
  const home = mkdtempSync(join(directory, "home-"));
  chownSync(home, nobody.uid, nobody.gid);
  keepSilentCluster(home);
  const path = join(home, "silent.pdf");
  const printed = execFileSync("/usr/bin/evenkeel", ["report", "silent", "--format", "pdf", "--out", path], {
    ...nobody,
    cwd: home,
    env: { PATH: "/usr/bin:/bin", HOME: home, XDG_CONFIG_HOME: join(home, ".config") },
    encoding: "utf8",
  });
  expect(printed).toBe(`Written: ${path}\n`);
  expect(readFileSync(path, "latin1")).toMatch(/^%PDF-[^]*\/Type \/Page\b/);
});

test("hostile arguments and environment start nothing but the app", async () => {
  const marker = join(directory, "ran");
  const script = `require("fs").writeFileSync(${JSON.stringify(marker)}, "")`;
  const installed = await startInstalled(["--inspect=127.0.0.1:0", "-e", script, "evenkeel://run?command=x"], {
    ELECTRON_RUN_AS_NODE: "1",
    NODE_OPTIONS: `--require ${join(directory, "absent.js")}`,
    EVENKEEL_USER_DATA: directory,
  });
  try {
    await expect(installed.page.getByRole("button", { name: "Add a cluster" })).toBeVisible();
    expect(existsSync(marker)).toBe(false);
    expect(installed.said()).not.toContain("Debugger listening");
    // The installed app must ignore the data directory override that tests use.
    expect(existsSync(join(directory, "state.sqlite"))).toBe(false);
    expect(existsSync(join(directory, "journal.log"))).toBe(false);
  } finally {
    await installed.stop();
  }
});

test("purging the package leaves no files behind", () => {
  execFileSync("apt-get", ["purge", ...apt, "evenkeel"], options);
  installedHere = false;
  for (const path of [opt, "/usr/bin/evenkeel", "/usr/share/applications/evenkeel.desktop"])
    expect(lstatSync(path, { throwIfNoEntry: false })).toBeUndefined();
});

/** Extracts the .deb into a temporary prefix, once, and returns the prefix. */
function extractDeb(): string {
  const prefix = join(directory, "deb-root");
  if (!existsSync(prefix)) execFileSync("dpkg-deb", ["--extract", packages.deb, prefix]);
  return prefix;
}

/** Returns the options that run a command as `nobody`, with a new home directory and no display. */
function createAccount() {
  const home = mkdtempSync(join(directory, "home-"));
  chownSync(home, nobody.uid, nobody.gid);
  return { ...nobody, cwd: home, env: { PATH: "/usr/bin:/bin", HOME: home } };
}

/** Saves a cluster whose only host refuses connections. */
function keepSilentCluster(home: string): void {
  const inventory = join(home, ".config/Evenkeel/inventory.json");
  mkdirSync(dirname(inventory), { recursive: true });
  const login = { host: "127.0.0.1", port: 1 };
  const cluster = {
    clusterId: "one",
    name: "silent",
    engine: "postgresql",
    nodes: [{ node: "silent", login }],
    members: [
      {
        member: "silent",
        node: "silent",
        settings: { host: "silent", dataDirectory: "/data", binDirectory: "/bin" },
      },
    ],
    addedAt: 0,
  };
  writeFileSync(inventory, JSON.stringify([cluster]));
  execFileSync("chown", ["-R", `${nobody.uid}:${nobody.gid}`, join(home, ".config")]);
}

/**
 * Starts /usr/bin/evenkeel as the user `nobody` with its own home directory. Attaches through the debugging port,
 * because the Electron fuses allow no other way.
 */
function startInstalled(
  args: readonly string[],
  environment: NodeJS.ProcessEnv = {},
  prepare: (home: string) => void = () => undefined,
): Promise<AttachedApp> {
  const home = mkdtempSync(join(directory, "home-"));
  chownSync(home, nobody.uid, nobody.gid);
  prepare(home);
  const child = spawn("/usr/bin/evenkeel", ["--remote-debugging-port=0", ...args], {
    ...nobody,
    cwd: home,
    env: {
      PATH: "/usr/bin:/bin",
      HOME: home,
      XDG_CONFIG_HOME: join(home, ".config"),
      DISPLAY: process.env["DISPLAY"],
      ...environment,
    },
    stdio: ["ignore", "pipe", "pipe"],
  });
  return attachToApp(child);
}

/** Returns whether the kernel reports a seccomp filter for every renderer process. */
function isWindowSandboxed(): boolean {
  const windows = appProcesses().filter((pid) => textOf(pid, "cmdline").includes("--type=renderer"));
  return windows.length > 0 && windows.every((pid) => /^Seccomp:\t2$/m.test(textOf(pid, "status")));
}

/** Lists all processes of the installed app, regardless of which thread started them. */
function appProcesses(): readonly string[] {
  return readdirSync("/proc").filter((name) => {
    try {
      return /^\d+$/.test(name) && readlinkSync(`/proc/${name}/exe`) === `${opt}/evenkeel`;
    } catch {
      // The process has exited in the meantime or is a kernel process.
      return false;
    }
  });
}

function textOf(pid: string, file: "cmdline" | "status" | "maps"): string {
  return readFileSync(`/proc/${pid}/${file}`, "utf8");
}
