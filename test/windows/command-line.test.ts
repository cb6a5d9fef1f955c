// The built command line and core in Node for Windows, against real OpenSSH and PostgreSQL on loopback. The tests run
// in order, and each builds on the cluster that the first one adds.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import {
  appendFileSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { startEmbeddedCluster, type EmbeddedCluster } from "../../tools/lab/embedded/embedded-cluster";
import { createWindowsAccount, toWindowsPath, type WindowsAccount } from "../../tools/wine/wine";

const data = "AppData/Roaming/Evenkeel";
const patient = { timeout: 120_000, interval: 500 };
/** Receives the connections to any host that is not one of the cluster's. */
const otherHosts = createServer((socket) => socket.destroy());
let cluster: EmbeddedCluster;
let account: WindowsAccount;
let hostLines: string[];

const at = (path: string) => join(account.home, path);
const startEvenkeel = (words: string, environment = {}) =>
  account.startNode([toWindowsPath("out/main/cli.cjs"), ...words.split(" ")], environment);
const evenkeel = async (words: string, environment = {}) => (await startEvenkeel(words, environment).ended).output;
const expectReadable = async (environment = {}) =>
  expect(await evenkeel("check db", environment)).toMatch(/^EVENKEEL (OK|WARNING)/);

function writeFile(path: string, content: string | Buffer) {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), content);
}

function formatConfig(...lines: string[]) {
  const { port } = otherHosts.address() as AddressInfo;
  return [...lines, "Host *", "HostName 127.0.0.1", `Port ${port}`, ""].join("\r\n");
}

beforeAll(async () => {
  account = createWindowsAccount();
  cluster = await startEmbeddedCluster();
  await once(otherHosts.listen(0, "127.0.0.1"), "listening");
  hostLines = cluster.nodes.flatMap((node) => [
    `Host ${node.name}`,
    `HostName ${node.address}`,
    `Port ${node.sshPort}`,
    `User ${node.account}`,
  ]);
});
beforeEach(() => {
  writeFile(".ssh/config", formatConfig(...hostLines));
  copyFileSync(cluster.identityFile, at(".ssh/id_ed25519"));
});
afterAll(async () => {
  otherHosts.close();
  account.remove();
  await cluster.stop();
});

describe("the main job", () => {
  it("add saves the cluster in %APPDATA%", async () => {
    const listing = execFileSync("ssh-keygen", ["-lf", cluster.knownHostsPath], { encoding: "utf8" });
    const keys = listing.match(/SHA256:\S+/g)!.map((key) => `--accept-host-key=${key}`);
    expect(await evenkeel(`add keel-1 --name db ${keys.join(" ")}`)).toMatch(/^Added db/m);
    expect(existsSync(at(`${data}/state.sqlite`))).toBe(true);
  });

  it("check reads the cluster", () => expectReadable());

  it("report writes a file", async () => {
    expect(await evenkeel("report db --out db.html")).toContain("db.html");
    expect(readFileSync(at("db.html"), "utf8")).toContain("keel-3");
  });

  it("switchover moves the primary", async () => {
    expect(await startEvenkeel("switchover db keel-2 --yes").ended).toMatchObject({ exitCode: 0 });
    expect((await cluster.primary())?.name).toBe("keel-2");
  });

  it("verify-audit finds the journal whole", async () => {
    const verified = JSON.parse(await evenkeel(`verify-audit ${data}/journal.log --json`));
    expect(verified.result).toBe("whole");
    expect(verified.lineCount).toBeGreaterThan(0);
  });
});

describe("the data directory", () => {
  it("a change is logged, also after a torn line", async () => {
    expect(await evenkeel("automatic db start=dry-run")).toMatch(/^start\s+dry-run/m);
    const whole = readFileSync(at(`${data}/changes.log`), "utf8");
    appendFileSync(at(`${data}/changes.log`), "0123abcd");
    expect(await evenkeel("automatic db rejoin=dry-run")).toMatch(/^rejoin\s+dry-run/m);
    expect(JSON.parse(await evenkeel(`verify-audit ${data}/changes.log --json`))).toMatchObject({
      result: "whole",
      lineCount: whole.split("\n").length,
    });
  });

  it("a torn journal line is cut off, and a lock from before a reboot is taken over although its PID is in use", async () => {
    const journal = readFileSync(at(`${data}/journal.log`), "utf8");
    appendFileSync(at(`${data}/journal.log`), "0123abcd");
    const script = "console.log(JSON.stringify({ pid: process.pid, host: os.hostname() })); setInterval(() => 0, 1e3)";
    const bystander = account.startNode(["-e", script]);
    await expect.poll(() => bystander.readOutput(), patient).toContain("}");
    const lock = { ...JSON.parse(bystander.readOutput()), token: "x", startedAtMs: 1, uptimeSeconds: 1e9 };
    writeFile(`${data}/journal.lock`, JSON.stringify(lock));
    const watch = startEvenkeel("watch");
    await expect.poll(() => readFileSync(at(`${data}/journal.log`), "utf8") === journal, patient).toBe(true);
    await expect.poll(() => existsSync(at(`${data}/control.json`)), patient).toBe(true);
    // Only the holder of the lock writes the journal, so this command has to go through the named pipe of `watch`.
    const holder = readFileSync(at(`${data}/journal.lock`), "utf8");
    expect(await startEvenkeel("switchover db keel-1 --yes").ended).toMatchObject({ exitCode: 0 });
    expect((await cluster.primary())?.name).toBe("keel-1");
    expect(readFileSync(at(`${data}/journal.log`), "utf8").length).toBeGreaterThan(journal.length);
    expect(readFileSync(at(`${data}/journal.lock`), "utf8")).toBe(holder);
    for (const { child, ended } of [watch, bystander]) {
      child.kill("SIGKILL");
      await ended;
    }
  });

  it("a file that another process has open is replaced once that process closes it", async () => {
    // The change is logged just before the file is replaced. The reader lets go a moment after that.
    const script = `
      const size = () => fs.statSync("${data}/changes.log").size, before = size();
      fs.openSync("${data}/state.sqlite");
      console.log("open");
      setInterval(() => size() > before && setTimeout(process.exit, 200), 20);`;
    const reader = account.startNode(["-e", script]);
    await expect.poll(() => reader.readOutput(), patient).toContain("open");
    expect(await startEvenkeel("automatic db start=off").ended).toMatchObject({ exitCode: 0 });
    await reader.ended;
  });

  it("clusters in the former directory of the command line are still found", async () => {
    mkdirSync(at(".config"));
    renameSync(at(data), at(".config/Evenkeel"));
    await expectReadable();
    expect(existsSync(at(data))).toBe(false);
  });
});

describe("ssh_config as it is written on Windows", () => {
  it("Include with a drive letter and forward slashes", async () => {
    writeFile(".ssh/conf.d/db.conf", hostLines.join("\r\n"));
    writeFile(".ssh/config", formatConfig(`Include ${account.windowsHome.replaceAll("\\", "/")}/.ssh/conf.d/*.conf`));
    await expectReadable();
  });

  it("IdentityFile ~\\.ssh\\work_key, after a byte order mark", async () => {
    renameSync(at(".ssh/id_ed25519"), at(".ssh/work_key"));
    writeFile(".ssh/config", `\uFEFF${formatConfig("IdentityFile ~\\.ssh\\work_key", ...hostLines)}`);
    await expectReadable();
  });

  it("the files in %ProgramData%\\ssh are read, UTF-16 too, and no file is made for NUL or /dev/null", async () => {
    rmSync(at(".ssh/config"));
    const config = formatConfig("UserKnownHostsFile NUL /dev/null", ...hostLines);
    writeFile("ProgramData/ssh/ssh_config", Buffer.from(`\uFEFF${config}`, "utf16le"));
    writeFile("ProgramData/ssh/ssh_known_hosts", readFileSync(cluster.knownHostsPath));
    await expectReadable();
    rmSync(at("ProgramData"), { recursive: true });
    expect(readdirSync(account.home)).not.toContain("NUL");
  });

  it.each([
    ["named by SSH_AUTH_SOCK", "\\\\.\\pipe\\other-agent", { SSH_AUTH_SOCK: "\\\\.\\pipe\\other-agent" }],
    ["of OpenSSH for Windows, at its default pipe", "\\\\.\\pipe\\openssh-ssh-agent", {}],
  ])("the agent %s", async (_name, pipe, environment) => {
    renameSync(at(".ssh/id_ed25519"), at("agent_key"));
    const agent = account.startNode([toWindowsPath("tools/wine/agent.mjs"), pipe, "agent_key"]);
    await expect.poll(() => agent.readOutput(), patient).toContain("ready");
    await expectReadable(environment);
    agent.child.kill("SIGKILL");
    await agent.ended;
  });
});

it("the setup scripts can start npm and the programs of its packages", async () => {
  const script = `
    import { execFileSync } from "node:child_process";
    import * as commands from "file:///${toWindowsPath("tools/setup/package-command.mjs").replaceAll("\\", "/")}";
    for (const command of [commands.buildNpmCommand(["--version"]), commands.buildPackageCommand("asar", ["--version"])])
      console.log(execFileSync(...command, { encoding: "utf8" }).trim());`;
  const { output } = await account.startNode(["--input-type=module", "-e", script]).ended;
  expect(output).toMatch(/^\d+\.\d+\.\d+\nv\d+\.\d+\.\d+\n$/);
});
