import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { drillTargets } from "../../../tools/drill/targets";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { openCanaryLab, patient } from "./support";

const unit = "postgresql@15-main";
const sql = (lab, host, statement) =>
  lab.run(host, `runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 <<'SQL'\n${statement}\nSQL`);

describe.skipIf(checkLabRequirements("postgresql") !== null)("live: postgresql / client check", () => {
  it("canary: measures a rehearsal and an outage, reports lost writes, and is nobody's lost commit", async () => {
    const { lab, approve, readJson, readStatus, readCanary, listFired, ...canary } = await openCanaryLab(
      "postgresql",
      "p1",
    );
    // It lets the standbys log in as postgres, which a rewind needs.
    await drillTargets.postgresql.prepare(lab);
    await sql(lab, "p1", "create publication everything for all tables");
    await canary.installAndWatch();
    await expect.poll(async () => (await readCanary()).lags.map(({ lagMs }) => lagMs), patient).toEqual([0, 0]);
    expect(await readStatus()).toMatchObject({ service: "all", serviceBasis: "measured" });
    expect(await sql(lab, "p1", "select tablename from pg_publication_tables")).toBe("drill\n");

    const rehearsal = await approve("rehearse", "c", "p2");
    expect(rehearsal.run.interruptions).toMatchObject([{ isByCanary: true }, { isByCanary: true }]);
    expect((await readJson("incidents")).incidents).toEqual([]);
    expect(listFired()).toEqual([]);

    // The standbys are stopped, so that only the primary has the canary's next writes.
    for (const host of ["p3", "p2"]) await lab.run(host, `systemctl stop ${unit}`);
    await pause(4_000);
    const killedAtMs = Date.now();
    await lab.faults.switchOff("p1");
    for (const host of ["p2", "p3"]) await lab.run(host, `systemctl start ${unit}`);
    await expect.poll(readCanary, patient).toMatchObject({ state: "failing" });
    const failover = ["recover", "c", "failover-on-attestation", "p2"];
    await expect.poll(() => readJson(...failover, "--dry-run"), patient).toMatchObject({ outcome: "planned" });
    const { run } = await approve(...failover);
    await canary.expectWriting();
    const [outage] = (await readCanary()).pauses.filter(({ untilMs }) => untilMs > killedAtMs);
    expect(Math.abs(outage.fromMs - killedAtMs)).toBeLessThan(2_000);
    expect(outage.untilMs).toSatisfy((atMs) => atMs > run.approvedAt && atMs < run.endedAt + 2_000);
    const listLosses = () => listFired().filter(({ code }) => code === "problem/DataLost");
    await expect
      .poll(listLosses, patient)
      .toMatchObject([{ title: expect.stringMatching(/including \d+ acknowledged to the canary/) }]);

    await lab.faults.switchOn("p1");
    await expect.poll(() => lab.attempt("p1", `systemctl stop ${unit}`), patient).toMatchObject({ code: 0 });
    const planRewind = () => readJson("recover", "c", "rewind-to-primary", "p1", "--dry-run");
    await expect.poll(planRewind, patient).toMatchObject({ outcome: "planned" });
    const { loss, warnings } = (await planRewind()).plan;
    expect(loss, warnings.map(({ text }) => text).join("\n")).toMatchObject({ answer: "none" });
    await canary.expectRemoval();
    expect(await sql(lab, "p2", "select count(*) from pg_roles where rolname = 'evenkeel_canary'")).toMatch(/^0/);
  });

  it("refusals: a canary that could do harm or not log in, a query that fails, and a restart that shuts clients out", async () => {
    const { lab, evenkeel, approve, readJson } = await openCanaryLab("postgresql", "p1");
    const listBlockers = async () => (await approve("clients", "install-canary", "c")).blockers.map(({ code }) => code);
    await lab.run("p3", "sed -i '1i host all evenkeel_canary all reject' /etc/postgresql/15/main/pg_hba.conf");
    expect(await listBlockers()).toEqual(["postgresql/canary.not-admitted"]);

    await lab.run("p1", "sed -i '1i host all shop all trust' /etc/postgresql/15/main/pg_hba.conf");
    await sql(
      lab,
      "p1",
      "select pg_reload_conf(); create role shop login; create table carts as select 'ann' as name; grant all on carts to shop",
    );
    await sql(lab, "p1", "create function wipe() returns int language sql as 'delete from carts returning 1'");
    const tryQuery = async (statement, ...options) =>
      (await readJson("clients", "set-query", "c", "shop", statement, ...options)).clientCheck.query;
    expect(await tryQuery("select * from carts;")).toMatchObject({ state: "ok" });
    expect((await tryQuery("select wipe()")).reason.text).toContain("read-only transaction");
    expect((await tryQuery("select pg_sleep(5)", "--time-limit", "0.5")).reason.text).toContain("statement timeout");
    expect(JSON.stringify(await tryQuery("select name::int from carts"))).toMatch(/^(?!.*ann).*invalid input/);
    expect(await evenkeel.runWithExitCode("check", "c")).toMatchObject({
      code: 2,
      text: expect.stringContaining("query fails"),
    });
    await evenkeel.run("clients", "remove-query", "c");

    // The setting changes while the server is down, so that no plan can foresee it.
    const dropIn = "/run/systemd/system/postgresql@15-main.service.d";
    await lab.run(
      "p2",
      `mkdir -p ${dropIn}
      echo "echo listen_addresses = localhost >>/var/lib/postgresql/15/main/postgresql.auto.conf" >/root/shut-out
      printf '[Service]\\nExecStopPost=/bin/sh /root/shut-out\\n' >${dropIn}/shut-out.conf; systemctl daemon-reload`,
    );
    const { outcome, run } = await approve("recover", "c", "restart-server", "p2");
    expect([outcome, run.verdict.text]).toEqual([
      "failed",
      expect.stringContaining("connections to its port 5432 fail"),
    ]);
  });
});
