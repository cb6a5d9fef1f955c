import { setTimeout as pause } from "node:timers/promises";
import { createConnection } from "mysql2/promise";
import { expect, onTestFinished } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { buildMysqlCommand, mysqlLogins } from "../../../tools/lab/clusters/mysql-host";
import { listAvailableTargets, openLabConsole, summarizeFindings, summarizeRun } from "../../../tools/lab/console";
import { startLab, type Lab } from "../../../tools/lab/start-lab";

export interface Flavor {
  readonly recipe: "mariadb" | "mysql";
  readonly unit: string;
  readonly hosts: readonly [string, string, string];
  /** The words for the two roles in statements and variable names. */
  readonly source: "master" | "source";
  readonly replica: "slave" | "replica";
  readonly changeSource: string;
}

export const mariadb: Flavor = {
  recipe: "mariadb",
  unit: "mariadb",
  hosts: ["ma1", "ma2", "ma3"],
  source: "master",
  replica: "slave",
  changeSource: "CHANGE MASTER TO",
};

export const mysql8: Flavor = {
  recipe: "mysql",
  unit: "mysqld",
  hosts: ["my1", "my2", "my3"],
  source: "source",
  replica: "replica",
  changeSource: "CHANGE REPLICATION SOURCE TO",
};

/** Without this program, a failover cannot salvage the host's binary log. */
export const removeLogReaderScript = 'rm "$(readlink -f /usr/bin/mysqlbinlog)"';

/** Writes numbered rows to every server that accepts them, and records which server acknowledged each. */
function startWriter(lab: Lab, login: { readonly user: string; readonly password: string }, only?: string) {
  const acknowledged: { id: number; host: string }[] = [];
  const state = { isStopped: false, nextId: only === undefined ? 1_000_000 : 2_000_000 };
  const writeUntilError = async (host: string) => {
    const connection = await createConnection({
      host: lab.host(host).address,
      ...login,
      connectTimeout: 1_000,
      allowPublicKeyRetrieval: true,
    });
    connection.on("error", () => connection.destroy());
    try {
      while (!state.isStopped) {
        const id = (state.nextId += 1);
        await connection.query({ sql: `INSERT INTO lab.t (n) VALUES (${id})`, timeout: 3_000 });
        acknowledged.push({ id, host });
        await pause(50);
      }
    } finally {
      connection.destroy();
    }
  };
  const loops = (only === undefined ? lab.hosts.map(({ name }) => name) : [only]).map(async (host) => {
    // A refusal is the normal answer of a replica.
    while (!state.isStopped) await writeUntilError(host).catch(() => pause(300));
  });
  const stop = async () => {
    state.isStopped = true;
    await Promise.all(loops);
  };
  onTestFinished(stop);
  return { acknowledged, stop };
}

/** Starts a cluster for one scenario. Evenkeel logs in as a user with sudo, and not as root. */
export async function startRecoveryCluster(flavor: Flavor, { watch = false } = {}) {
  const lab = await startLab(flavor.recipe);
  const console = openLabConsole(lab.adminSshConfigPath, undefined, watch);
  onTestFinished(async () => {
    await console.close();
    await lab.stop();
  });
  const { clusterId } = await console.findAndKeep(flavor.hosts[0], "mysql");
  const sql = async (host: string, statements: string) => (await lab.run(host, buildMysqlCommand(statements))).trim();
  const until = (wanted: (now: Assessment) => boolean | Promise<boolean>) => console.until(wanted, 60_000);
  const untilOffered = (action: string, target: string) =>
    until((now) => listAvailableTargets(now, `mysql/${action}`).includes(target));
  await console.read();
  return {
    lab,
    console,
    clusterId,
    sql,
    until,
    untilOffered,
    untilHealthy: () => until((now) => !summarizeFindings(now).some((finding) => finding.includes(" mysql/"))),
    untilSql: (host: string, statements: string, wanted: string) =>
      expect.poll(() => sql(host, statements).catch(String), { timeout: 60_000, interval: 500 }).toBe(wanted),
    readStatus: async (host: string, column: string) =>
      new RegExp(`^ *${column}: (.*)$`, "im").exec(
        await lab.run(host, `mysql --vertical -e 'SHOW ${flavor.replica} STATUS'`),
      )?.[1],
    reboot: async (host: string) => {
      await lab.faults.switchOff(host);
      await lab.faults.switchOn(host);
    },
    /** Returns the plan's risk and warning codes, or the codes of the objections. */
    describePlan: async (action: string, target: string) => {
      const answer = await console.plan(`mysql/${action}`, target);
      return answer.state === "refused"
        ? answer.objections.map(({ code }) => code)
        : [answer.plan.risk, ...answer.plan.warnings.map(({ code }) => code)];
    },
    recover: async (action: string, target: string, verdict = "recovery/verified") => {
      const run = await console.recover(`mysql/${action}`, target);
      expect(JSON.stringify(summarizeRun(run)), `${action} ${target}`).toBe('"done"');
      expect(run.verdict?.code, JSON.stringify(run.verdict)).toBe(verdict);
      expect(JSON.stringify(run)).not.toContain(mysqlLogins.replication.password);
      return run;
    },
    startWriter: (
      login: { readonly user: string; readonly password: string } = mysqlLogins.application,
      only?: string,
    ) => {
      const { acknowledged, stop } = startWriter(lab, login, only);
      return {
        stop,
        untilWrittenOn: (host: string) => {
          const before = acknowledged.length;
          return expect
            .poll(() => acknowledged.slice(before).filter((one) => one.host === host).length, { timeout: 60_000 })
            .toBeGreaterThan(5);
        },
        /** Checks that the servers acknowledged writes in this order, and that the last has every acknowledged row. */
        finish: async (order: readonly string[], primary = order.at(-1)!) => {
          await stop();
          expect(acknowledged.map(({ host }) => host).filter((host, at, all) => host !== all[at - 1])).toEqual(order);
          const stored = new Set((await sql(primary, "SELECT n FROM lab.t")).split("\n").map(Number));
          expect(acknowledged.filter(({ id }) => !stored.has(id))).toEqual([]);
        },
      };
    },
  };
}
