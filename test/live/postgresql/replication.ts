import { setTimeout as pause } from "node:timers/promises";
import { expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { summarizeRun } from "../../../tools/lab/console";
import {
  unit,
  data,
  lab,
  console,
  cleanUps,
  listEngineFindings,
  others,
  has,
  waitForHealthyPrimary,
  sql,
  offered,
  recordCase,
} from "./cluster";

export function defineReplicationScenarios(): void {
  it("live: postgresql / synchronous: reports commits that wait for a missing synchronous standby", async () => {
    const first = await waitForHealthyPrimary();
    await sql(first, "alter system set synchronous_standby_names = 'FIRST 1 (nobody_here)'");
    cleanUps.push(async () => {
      await sql(first, "alter system reset synchronous_standby_names");
      await sql(first, "select pg_reload_conf()");
    });
    await sql(first, "select pg_reload_conf()");
    const seen = await console.until(has("postgresql/SynchronousStandbyMissing"));
    expect(listEngineFindings(seen)).toEqual(["critical postgresql/SynchronousStandbyMissing"]);
    expect(seen.tolerances[1]).toMatchObject({ needs: 1, has: 0, tolerates: -1 });
    const hung = await lab.attempt(first, `cd /; timeout 2 runuser -u postgres -- psql -qXc 'create table hangs ()'`);
    expect(hung.code).toBe(124);
  });

  it("live: postgresql / drop-slot: drops an unused slot, and refuses a slot that a server is configured to use", async () => {
    const first = await waitForHealthyPrimary();
    const [standby = ""] = others(first);
    await sql(first, "select pg_create_physical_replication_slot('abandoned', true)");
    const seen = await console.until(has("postgresql/SlotInactive"));
    expect(listEngineFindings(seen)).toEqual(["watch postgresql/SlotInactive"]);
    expect(offered(seen, "drop-slot")).toEqual(["abandoned"]);
    expect(await console.plan("postgresql/drop-slot", `slot_${standby}`)).toMatchObject({ state: "refused" });
    expect(summarizeRun(await console.recover("postgresql/drop-slot", "abandoned"))).toBe("done");
    await lab.run(standby, `systemctl stop ${unit}`);
    cleanUps.push(() => lab.attempt(standby, `systemctl start ${unit}`));
    await console.until((now) => has("postgresql/ServerStopped")(now) && has("postgresql/SlotInactive")(now));
    expect(await console.plan("postgresql/drop-slot", `slot_${standby}`)).toMatchObject({
      state: "refused",
      objections: [{ code: "postgresql/slot-of-stopped", facts: { member: standby } }],
    });
  });

  // A growth rate is available after about a minute.
  it(
    "live: postgresql / slot-fills: reports a growing inactive slot with the time until it reaches its limit or fills the disk",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyPrimary();
      await sql(first, "select pg_create_physical_replication_slot('abandoned', true)");
      cleanUps.push(() => sql(first, "select pg_drop_replication_slot('abandoned')"));
      await sql(first, "create table filler (line text)");
      cleanUps.push(() => sql(first, "drop table filler"));
      const write = (): Promise<string> =>
        sql(first, "insert into filler select repeat(md5(i::text), 30) from generate_series(1, 4000) i");
      const growth = ({ consistency }: Assessment): string | undefined =>
        consistency.tables
          .find(({ name }) => name === "postgresql/table.slots")
          ?.rows.find(({ subject }) => subject === `${first} / abandoned`)?.cells[4]?.state;
      await console.until(has("postgresql/SlotInactive"));
      // A single burst between two polls does not count as a growth rate.
      await write();
      expect(listEngineFindings(await console.read())).not.toContain("degraded postgresql/SlotSoonLost");
      await console.until((seen) => growth(seen) === "known", 150_000);
      // A write counts as growth only until the one-minute-old baseline is replaced, and then again 30 seconds later, so
      // the test keeps writing.
      const writeUntil = async (wanted: (seen: Assessment) => boolean): Promise<Assessment> => {
        for (let times = 0; times < 8; times += 1) {
          await write();
          const seen = await console.read();
          if (wanted(seen)) return seen;
          await pause(10_000);
        }
        return console.until(wanted);
      };
      expect(listEngineFindings(await writeUntil(has("postgresql/SlotSoonLost")))).toContain(
        "degraded postgresql/SlotSoonLost",
      );
      await sql(first, "alter system set max_slot_wal_keep_size = -1");
      cleanUps.push(async () => {
        await sql(first, "alter system reset max_slot_wal_keep_size");
        await sql(first, "select pg_reload_conf()");
      });
      await sql(first, "select pg_reload_conf()");
      const seen = await writeUntil(has("postgresql/WalFillsDisk"));
      expect(listEngineFindings(seen).filter((one) => one.includes("Slot"))).toEqual([]);
      const { facts } = seen.findings.find(({ code }) => code === "postgresql/WalFillsDisk")!;
      const freeSpace = await lab.run(first, `df -Pk ${data}/pg_wal/. | tail -n 1`);
      expect(Number(facts.availableBytes) / 1024 / Number(freeSpace.split(/\s+/)[3])).toBeCloseTo(1, 0);
      expect(facts.untilFullMs).toBeCloseTo((Number(facts.availableBytes) / Number(facts.bytesPerSecond)) * 1000, 0);
      await sql(first, "alter system reset max_slot_wal_keep_size");
      await sql(first, "select pg_reload_conf()");
      await recordCase(
        "slot-soon-lost",
        "A slot has no consumer, and about 4 MiB were written within half a minute.",
        async () => {
          await write();
          await pause(35_000);
        },
      );
    },
  );
}
