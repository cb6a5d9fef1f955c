import { writeFileSync } from "node:fs";
import { expect, it, onTestFailed, onTestFinished } from "vitest";
import { createInstallation } from "../../../tools/lab/installation";
import { checkLabRequirements } from "../../../tools/lab/lab-requirements";
import { startLab } from "../../../tools/lab/start-lab";
import { startReceiver } from "../../unit/reporting/alerts/receiver";
import { readRecord } from "../../../tools/lab/saved-state";

const patient = { timeout: 75_000, interval: 300 };

it.skipIf(checkLabRequirements("postgresql") !== null)(
  "two installations with different logins share maintenance, a pause and a fence, and the channel hears what needs a person",
  async () => {
    const lab = await startLab("postgresql");
    const [server, laptop] = [lab.sshConfigPath, lab.adminSshConfigPath].map(createInstallation);
    const receiver = await startReceiver();
    const readChannel = () =>
      receiver.requests
        .flatMap(({ json }) => json.events.map(({ type, level, code, title }) => `${type} ${level} ${code} ${title}`))
        .join("\n");
    onTestFailed(() => console.log([server.readOutput(), laptop.readOutput(), readChannel()].join("\n---\n")));
    onTestFinished(async () => {
      await Promise.all([server.close(), laptop.close()]);
      await lab.stop();
    });
    const query = async (host, sql) =>
      (await lab.run(host, `cd / && runuser -u postgres -- psql -qAtX -c "${sql}"`)).trim();
    const findLastRun = async () => JSON.parse(await server.run("runs", "--json")).runs[0];
    await query("p1", "create table rows (id int)");
    // An automatic ANALYZE commits too, and would be counted with the stranded rows.
    await query("p1", "alter system set autovacuum = off");
    for (const host of ["p2", "p3"])
      for (const sql of ["alter system set wal_receiver_timeout = '10s'", "select pg_reload_conf()"])
        await query(host, sql);
    await Promise.all(
      [server, laptop].map(async (one) => {
        await one.run("add", "p1", "--name", "c");
        writeFileSync(`${one.directory}/url`, receiver.url);
        await one.run("alerts", "add", "ops", "webhook", "--url", `file:${one.directory}/url`);
      }),
    );
    const installed = JSON.parse(await server.run("recover", "c", "install-start-check", "--yes", "--json"));
    expect
      .soft(installed.outcome, JSON.stringify([installed.blockers, installed.error, installed.run?.verdict]))
      .toBe("done");
    await server.run("runs", "acknowledge", installed.run?.runId ?? "");
    await lab.run("p1", "systemctl restart postgresql@15-main");
    await server.run("settings", "c", "p1", "fenceCommand=true");
    for (const host of ["p2", "p3"])
      await server.run("settings", "c", host, "afterPromotionCommand=touch /run/clients-moved");
    await server.run("automatic", "c", "power-off=on", "notice=3");
    await laptop.run("maintenance", "p1", "--reason", "kernel update");
    await server.startWatch();
    await expect.poll(server.readOutput, patient).toContain("kernel update");
    await expect
      .poll(
        () =>
          readRecord(server.directory, "failover-readiness", readRecord(server.directory, "inventory")[0].clusterId),
        patient,
      )
      .toMatchObject({ isDoubted: false });

    // p1 is only cut off, and its fencing command does nothing.
    await lab.faults.stopSshd("p1");
    await lab.faults.partition(["p1"], ["p2", "p3"]);
    for (const id of [1, 2, 3]) await query("p1", `insert into rows values (${id})`);
    await expect.poll(server.readOutput, patient).toMatch(/\[waits\].*p1 is in maintenance/);
    await laptop.run("maintenance", "p1", "--end");
    await expect.poll(readChannel, patient).toMatch(/firing critical team\/RunUnfinished .*p1 was not powered off/);
    for (const host of ["p2", "p3"]) expect(await query(host, "select pg_is_in_recovery()")).toBe("t");

    await lab.faults.switchOff("p1");
    const { runId: failedId, target } = await findLastRun();
    await server.run("runs", "acknowledge", failedId);
    const failover = ["recover", "c", "failover-on-attestation", target];
    const first = JSON.parse(await server.run(...failover, "--dry-run", "--json"));
    expect(first).toMatchObject({ outcome: "planned", blockers: [] });
    const approving = server.run(...failover, "--fingerprint", first.plan.fingerprint);
    await lab.attempt(
      target,
      "timeout 50 sh -c 'while [ -e /var/lib/postgresql/15/main/standby.signal ]; do sleep 0.05; done'",
    );
    await server.kill();
    expect(await approving).toContain("EVENKEEL UNKNOWN");
    await server.startWatch();
    const { runId } = await findLastRun();
    await expect
      .poll(readChannel, patient)
      .toContain(`firing critical team/RunUnfinished Recovery ${runId.slice(0, 8)}`);
    await server.run("runs", "acknowledge", runId);
    const planned = JSON.parse(await server.run("runs", "continue", runId, "--dry-run", "--json"));
    expect.soft(planned).toMatchObject({ outcome: "planned", blockers: [] });
    const continued = await server.run("runs", "continue", runId, "--fingerprint", planned.plan?.fingerprint ?? "");
    expect.soft((await lab.attempt(target, "test -e /run/clients-moved")).code, continued).toBe(0);
    expect.soft(await query(target, "select count(*) from pg_stat_replication")).toBe("1");
    expect.soft(readChannel()).toContain("resolved critical team/RunUnfinished");

    // The laptop has seen nothing of the failover.
    await server.kill();
    await laptop.run("automatic", "c", "rejoin=on");
    await laptop.startWatch();
    await lab.faults.healPartitions();
    await lab.faults.switchOn("p1");
    await expect
      .poll(readChannel, patient)
      .toMatch(/firing critical team\/StrandedWrites At least 3 committed transactions are only on p1/);
  },
  560_000,
);
