import { writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it, vi } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { openCanaryLab, patient } from "./support";

const sql = (lab, host, statement) => lab.run(host, `mysql -NB <<'SQL'\n${statement}\nSQL`);
const listLosses = ({ listFired }) => listFired().filter(({ code }) => code === "problem/DataLost");

async function expectNoTrace({ lab, evenkeel, expectRemoval }, host) {
  expect(await evenkeel.run("verify", "c")).toMatch(/\b1 equal, 0 different, 0 still changing, 0 skipped/);
  await expectRemoval();
  const left = `SHOW DATABASES LIKE 'evenkeel%'; SELECT user FROM mysql.user WHERE user = 'evenkeel_canary';
    SELECT routine_name FROM information_schema.routines WHERE routine_name LIKE 'evenkeel%'`;
  await expect.poll(() => sql(lab, host, left), patient).toBe("");
}

describe("live: mariadb / client check", () => {
  const [first, second, third] = ["ma1", "ma2", "ma3"];

  it.skipIf(checkLabRequirements("mariadb") !== null)(
    "canary: stays off replicas, reports its lost writes, and lets their primary rejoin",
    async () => {
      const canary = await openCanaryLab("mariadb", first);
      const { lab, evenkeel, approve, readJson, readCanary } = canary;
      await canary.installAndWatch();
      await expect.poll(async () => (await readCanary()).lags.map(({ lagMs }) => lagMs), patient).toEqual([0, 0]);
      expect(await approve("clients", "install-canary", "c")).toMatchObject({ outcome: "done" });

      // Only the primary gets the canary's next writes, and both replicas would accept them.
      await sql(lab, first, "SET GLOBAL rpl_semi_sync_master_enabled = OFF");
      for (const host of [second, third]) await sql(lab, host, "STOP SLAVE IO_THREAD; SET GLOBAL read_only = OFF");
      await expect.poll(async () => (await readCanary()).lags[0]?.lagMs, patient).toBeGreaterThan(3_000);
      const readCount = () => sql(lab, second, "SELECT MAX(writes) FROM evenkeel_canary.tokens");
      const count = await readCount();
      await lab.faults.switchOff(first);
      await expect.poll(readCanary, patient).toMatchObject({ state: "failing" });
      await pause(3_000);
      expect(await readCount()).toBe(count);
      for (const host of [second, third]) await sql(lab, host, "SET GLOBAL read_only = ON; START SLAVE IO_THREAD");

      const failover = ["recover", "c", "failover-on-attestation", second];
      await expect.poll(() => readJson(...failover, "--dry-run"), patient).toMatchObject({ outcome: "planned" });
      const { outcome, run } = await approve(...failover);
      expect(outcome).toBe("done");
      expect.soft(run.effects.map(({ kind }) => kind)).not.toContain("known-loss");
      await canary.expectWriting();
      await expect
        .poll(() => listLosses(canary), patient)
        .toMatchObject([{ title: expect.stringContaining("canary") }]);

      await lab.faults.switchOn(first);
      const findFence = async () =>
        (await readJson("runs")).runs.find(({ action }) => action === "mysql/fence-primary");
      await expect.poll(findFence, patient).toMatchObject({ state: "done" });
      await evenkeel.run("runs", "acknowledge", (await findFence()).runId);
      const rejoin = ["recover", "c", "rejoin-as-replica", first];
      expect.soft(await evenkeel.run(...rejoin, "--dry-run")).toContain("Nothing was lost");
      expect(await approve(...rejoin)).toMatchObject({ outcome: "done" });
      const readLags = async () => (await readCanary()).lags.map(({ lagMs, reason }) => lagMs ?? reason);
      await expect.poll(readLags, patient).toEqual([0, 0]);
      expect.soft(await evenkeel.run("status", "c")).not.toMatch(/errant|lacks/i);

      await sql(lab, second, "CREATE USER shop IDENTIFIED BY 'shop-secret'");
      writeFileSync(`${evenkeel.directory}/passwords`, "*:*:shop:shop-secret\n", { mode: 0o600 });
      vi.stubEnv("EVENKEEL_PASSWORD_FILE", `${evenkeel.directory}/passwords`);
      const tryQuery = async (statement) =>
        (await readJson("clients", "set-query", "c", "shop", statement, "--time-limit", "1")).clientCheck.query;
      expect.soft((await tryQuery("select sleep(9)")).reason?.text).toContain("exceeded");
      await evenkeel.run("clients", "remove-query", "c");
      vi.unstubAllEnvs();
      await expectNoTrace(canary, first);
    },
  );
});

describe("live: mysql / client check", () => {
  const [first, second, third] = ["my1", "my2", "my3"];

  it.skipIf(checkLabRequirements("mysql") !== null)(
    "canary: stops no filtered replica that it does not know, and gives its table to one that lacks it",
    async () => {
      const prepare = (lab) => lab.run(third, `systemctl stop mysqld`);
      const canary = await openCanaryLab("mysql", first, { prepare });
      const { lab, evenkeel, approve, readStatus } = canary;
      expect((await readStatus()).members.map(({ member }) => member)).toEqual([first, second]);
      await lab.run(third, `systemctl start mysqld`);
      let count = 0;
      async function expectFollowing(host) {
        await sql(lab, first, `USE lab; INSERT INTO t VALUES (${(count += 1)}, '')`);
        const status = () => sql(lab, host, `SELECT COUNT(*) FROM lab.t WHERE n = ${count}`);
        await expect.poll(status, patient).toBe("1\n");
      }
      await expect.poll(() => lab.attempt(third, "mysql -e 'DO 0'"), patient).toMatchObject({ code: 0 });

      const setFilter = (name, value) => {
        const list = name.startsWith("wild") && value !== "" ? `'${value}'` : value;
        const change = `CHANGE REPLICATION FILTER replicate_${name} = (${list})`;
        return sql(lab, third, `STOP REPLICA; ${change}; START REPLICA`);
      };
      await setFilter("wild_do_table", "lab.%");
      for (const command of ["install-canary", "remove-canary"])
        expect(await approve("clients", command, "c")).toMatchObject({ outcome: "done" });
      await expectFollowing(third);
      await setFilter("wild_do_table", "");
      await setFilter("ignore_db", "evenkeel_canary");
      await canary.installAndWatch();
      await expectFollowing(third);

      const drop = "SET sql_log_bin = 0; DROP DATABASE evenkeel_canary";
      await sql(lab, second, `SET GLOBAL super_read_only = 0; ${drop}; SET GLOBAL super_read_only = 1`);
      await expect.poll(() => evenkeel.run("status", "c"), patient).toContain("lacks the canary's table");
      expect(await approve("recover", "c", "start-replication", second)).toMatchObject({ outcome: "done" });
      expect(await approve("clients", "install-canary", "c")).toMatchObject({ outcome: "done" });
      await expectFollowing(second);
    },
  );
});
