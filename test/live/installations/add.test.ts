// `add` ends with a saved cluster or with one cause and its next step.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { runCommand } from "../../../main/app/cli/command";
import { quoteShellArgs } from "../../../main/remote/ssh/quote";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { addStandby, installPrimary } from "./discovery-setups";
import { installDebianMariadb, mysqlSiteRecipe } from "./mysql-site";
import { startSite, type Site } from "./site";

let site: Site;
let directory: string;

const withPaths = (line: string) => [...line.split(" "), "--data", directory, "--ssh-config", site.writeSshConfig()];

/** Returns everything that is printed, except for the hosts being visited. */
async function evenkeel(line: string) {
  const lines: string[] = [];
  const print = (text: string) => void (text.startsWith("Connecting to ") || lines.push(text));
  const code = await runCommand(withPaths(line), { version: "0", defaultDirectory: directory, out: print, err: print });
  return { code, lines };
}

async function expectOneCause(line: string, cause: RegExp) {
  expect(await evenkeel(line)).toEqual({ code: 3, lines: [expect.stringMatching(cause)] });
}

function usePasswords(line: string) {
  const path = join(directory, "passwords");
  writeFileSync(path, `${line}\n`, { mode: 0o600 });
  vi.stubEnv("EVENKEEL_PASSWORD_FILE", path);
}

/** Runs the command on a pseudo-terminal, and types one answer after each password prompt. */
async function typeOnTerminal(line: string, answers: string[]) {
  const entry = resolve(import.meta.dirname, "../../../main/app/cli/index.ts");
  const command = quoteShellArgs([process.execPath, "--import", "tsx", entry, ...withPaths(line)]);
  const child = spawn("script", ["--quiet", "--return", "--command", command, "/dev/null"]);
  let screen = "";
  child.stdout.on("data", (piece) => {
    screen += String(piece);
    if (/password for \S+ on \S+: $/.test(screen)) child.stdin.write(`${answers.shift() ?? ""}\r`);
  });
  const [code] = await once(child, "close");
  return { code, screen };
}

/** Tries a missing password, a wrong one, and the right one under the name that the cluster is about to get. */
async function expectPasswordAdvice(service: string, user: string, added: RegExp) {
  await expectOneCause("add a1", new RegExp(`Put the line \\*:${service}:${user}:PASSWORD .*EVENKEEL_PASSWORD_FILE`));
  usePasswords(`*:${service}:${user}:wrong`);
  await expectOneCause("add a1", new RegExp(`rejected the password of ${user}\\. Correct it in .*passwords\\.$`));
  usePasswords(`orders:${service}:${user}:s3cret`);
  const { code, lines } = await evenkeel("add a1 --name orders");
  expect([code, lines[0]]).toEqual([0, expect.stringMatching(added)]);
}

describe.skipIf(checkLabRequirements(mysqlSiteRecipe) !== null)("add", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    site = await startSite(undefined, mysqlSiteRecipe);
    await site.addLogin("guest");
  }, 300_000);
  afterAll(() => site.close());
  beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), "evenkeel-add-"))));
  afterEach(async () => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
    await site.runOnAll("systemctl -q disable mariadb; systemctl stop mariadb postgresql@15-main 'add-*' || true");
  }, 120_000);

  it("names a wrong port, a wrong SSH user and a host without a server", async () => {
    await expectOneCause("add a1 --port 1", /refused the connection on port 1/);
    await expectOneCause("add a1 --user stranger", /refused the SSH login of stranger\. .*--user/);
    expect(await evenkeel("add a1")).toEqual({
      code: 3,
      lines: [expect.stringMatching(/ports: .*22/), expect.stringContaining("No supported server is running on a1.")],
    });
  });

  it("Redis: asks for the password on a terminal, again after a typo, and otherwise names the password file", async () => {
    await site.runOnAll(`systemd-run -qG --unit add-redis redis-server --requirepass s3cret --masterauth s3cret --dir /tmp \
      $([ $N = 1 ] || echo --replicaof $ADDRESS1 6379)`);
    await site.waitFor(site.hosts[0], "redis-cli -a s3cret info replication | grep -c state=online", "2");
    const { code, screen } = await typeOnTerminal("add a1 --name typed", ["s3crte", "s3cret"]);
    expect(screen).toMatch(/Redis password for default on a1:[^]*not accepted[^]*Added typed \(.*\): a1, a2, a3/);
    expect([code, screen.match(/password for/g)?.length, screen.includes("s3cr")]).toEqual([0, 2, false]);
    await evenkeel("remove typed");
    await expectPasswordAdvice("Redis", "default", /^Added orders \(Redis.*\): a1, a2, a3$/);
    expect((await evenkeel("login orders a2 --relay")).lines.map((line) => line.endsWith("\trelay"))).toEqual([
      false,
      true,
      false,
    ]);
    expect((await evenkeel("login orders --no-relay")).lines.join()).not.toContain("relay");
    expect(await evenkeel("add a2 --name orders")).toEqual({
      code: 0,
      lines: [expect.stringMatching(/^orders .* is already saved/)],
    });
  });

  it("MariaDB: names the other account that a login without sudo needs, and root's password", async () => {
    await installDebianMariadb(site);
    await expectOneCause("add a1 --user guest", /--service-user, or an SSH user that has sudo/);
    await site.runOnAll(
      `mariadb -e "set sql_log_bin = 0; drop user mysql@localhost; alter user root@localhost identified by 's3cret'"`,
    );
    await expectPasswordAdvice("MySQL", "root", /^Added orders \(MySQL.*\): a1, a2, a3$/);
  });

  it("PostgreSQL: names the missing sudo rule and the password, and passes over a cache beside a standby", async () => {
    const [first, second] = site.hosts;
    await installPrimary(site);
    await addStandby(site, second, first.address);
    await expectOneCause("add a1 --user guest", /guest ALL=\(postgres\) NOPASSWD: ALL/);

    await site.run(second, "systemd-run -qG --unit add-cache redis-server --requirepass other");
    await site.run(first, `runuser -u postgres -- psql -qc "alter role postgres password 's3cret'"`);
    for (const host of [first, second])
      await site.run(
        host,
        "sed -i 's/peer$/scram-sha-256/' /etc/postgresql/15/main/pg_hba.conf; systemctl reload postgresql@15-main",
      );
    await expectPasswordAdvice("PostgreSQL", "postgres", /^Added orders \(PostgreSQL\): a1, a2$/);
  });
});
