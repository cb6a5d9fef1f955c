// What an administrator does with a cluster, by the command line and through sudo, on one release of Debian.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, vi } from "vitest";
import { splitShellWords } from "../../../../contract/logic/shell-words";
import { playRound } from "../../../../tools/drill/restore/round";
import { mariadbSite, postgresqlSite } from "../../../../tools/drill/restore/sites";
import { createInstallation } from "../../../../tools/lab/installation";
import { startLab } from "../../../../tools/lab/start-lab";
import { runPlanWithCli } from "../../installations/built-cli";
import { keepPowered, patient } from "../../patch/night";

export const slow = { timeout: 900_000 };

/** Starts PostgreSQL and MariaDB in one lab. They do each job side by side, because most of its time is spent waiting. */
export function useClusters(profile) {
  const sites = [postgresqlSite, mariadbSite];
  let lab;
  let clusters = [];
  beforeAll(async () => {
    lab = await startLab(
      sites.map(({ recipe }) => recipe),
      { timeZone: "Asia/Shanghai", login: "sudo", ...profile },
    );
    clusters = sites.map((site) => openCluster(lab, site));
    await Promise.all(clusters.map(addCluster));
  }, 400_000);
  afterAll(async () => {
    for (const { evenkeel } of clusters) await evenkeel.close();
    await lab?.stop();
  }, 120_000);
  return {
    keepPowered: () => keepPowered(lab),
    readVersions: () => Promise.all(clusters.map(({ site, sql }) => sql(site.primary, "SELECT version()"))),
    /** One engine's failure does not end the other's job. */
    onBoth: async (job) => {
      const results = await Promise.allSettled(clusters.map(job));
      for (const [at, result] of results.entries())
        expect.soft(result.status, `${sites[at].recipe}: ${result.reason?.stack}`).toBe("fulfilled");
    },
  };
}

function openCluster(lab, site) {
  const evenkeel = createInstallation(lab.sshConfigPath);
  const cli = async (...words) => {
    const { code, text } = await evenkeel.runWithExitCode(...words);
    console.log(`$ evenkeel ${words.join(" ")} [${code}]\n${text.slice(0, 3_000)}`);
    expect(code, text).toBe(0);
    // The progress on standard error follows the JSON.
    return words.includes("--json") ? text.split("\n")[0] : text;
  };
  return {
    lab,
    site,
    hosts: lab.hosts.filter(({ cluster }) => cluster === site.recipe).map(({ name }) => name),
    evenkeel,
    cli,
    sql: (host, text) => lab.run(host, `cd /; echo '${text}' | ${site.client} ${site.adminDatabase}`),
    readStatus: async () => JSON.parse(await evenkeel.run("status", "c", "--json")).clusters[0],
  };
}

/** The result is printed before the check of every recovery, which takes longer than the jobs. */
async function addCluster({ lab, site, evenkeel, sql }) {
  for (const [host, script] of Object.entries(site.setUp)) await lab.run(host, script);
  await sql(site.primary, "CREATE TABLE kept (n int PRIMARY KEY); INSERT INTO kept VALUES (7)");
  const [program, ...words] = evenkeel.buildCommand("add", site.primary, "--name", "c", "--json");
  const child = spawn(program, words, { stdio: ["ignore", "pipe", "inherit"] });
  await once(child.stdout, "readable");
  child.kill();
}

async function readRoles({ readStatus }) {
  return Object.fromEntries((await readStatus()).members.map(({ node, role }) => [node, role]));
}

export async function expectSound({ site, hosts, readStatus }) {
  const { members, findings } = await readStatus();
  expect(findings.filter(({ level }) => level === "critical" || level === "unknown")).toEqual([]);
  expect(members.map(({ node }) => node).sort()).toEqual(hosts);
  expect(members.find(({ role }) => role === "primary").node).toBe(site.primary);
}

/** A site's first source is its physical backup. `npm run drill restore` draws the others. */
export async function restoreLostRows({ lab, site, evenkeel }) {
  const result = await playRound({ lab, evenkeel, site: { ...site, sources: site.sources.slice(0, 1) } }, 1);
  console.log(JSON.stringify(result));
  expect(result.verdict, JSON.stringify(result)).toBe("right");
}

export async function patchReplica({ lab, hosts, cli, sql }) {
  const host = hosts.at(-1);
  const readBoot = () => lab.run(host, "cat /proc/sys/kernel/random/boot_id");
  const boot = await readBoot();
  await cli("patch", host, "--command", "echo once >>/root/patched", "--reboot", "--yes");
  expect(await lab.run(host, "cat /root/patched")).toBe("once\n");
  expect(await readBoot()).not.toBe(boot);
  expect(await sql(host, "SELECT n FROM kept")).toBe("7\n");
}

export async function failOverAndReport(cluster) {
  const { lab, site, evenkeel, cli, sql } = cluster;
  await lab.faults.switchOff(site.primary);
  const command = await vi.waitFor(async () => {
    const [, words] = /\[critical\][^]*?evenkeel (recover c failover.*)/.exec(await cli("status", "c"));
    return splitShellWords(words, false);
  }, patient);
  await runPlanWithCli(cli, ...command);
  const [successor] = Object.entries(await readRoles(cluster)).find(
    ([host, role]) => role === "primary" && host !== site.primary,
  );
  expect(await sql(successor, "INSERT INTO kept VALUES (8); SELECT sum(n) FROM kept")).toBe("15\n");

  const report = join(evenkeel.directory, "report.html");
  await cli("report", "c", "--out", report);
  expect(readFileSync(report, "utf8")).toContain(`Force failover to ${successor}`);
}
