import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { runCli } from "./backup-console";
import { startPlatform } from "./platform-console";

const why = checkLabRequirements("kafka-zookeeper");

describe.skipIf(why !== null)(`Platforms ${why ?? ""}`, { timeout: 400_000 }, () => {
  it("live: patroni / stop-cluster: a halted stop is left alone and resumed, and the start keeps every row", async () => {
    const { lab, console, run, getId, readFindings, listCauses } = await startPlatform("patroni");
    const clusterId = getId("patroni");
    const sql = async (text: string): Promise<string[]> =>
      Promise.all(
        lab.hosts.map(({ name }) =>
          lab.run(name, `cd /; runuser -u postgres -- psql -qAtc "${text}" 2>/dev/null || true`),
        ),
      );
    await sql("create table kept as select generate_series(1, 100)");
    await console.ask("automatic:allow", { clusterId, kind: "start", mode: "on" });

    const { planId, fingerprint } = await console.ask("platform:plan", { clusterId, direction: "stop" });
    await expect(console.ask("platform:approve", { planId, fingerprint, typed: "yes", reason: "" })).rejects.toThrow(
      "not-confirmed",
    );
    const { platformRunId } = await console.ask("platform:approve", {
      planId,
      fingerprint,
      typed: "stop platform",
      reason: "",
    });
    const listRuns = () => console.ask("recovery:runs", { clusterId });
    await expect
      .poll(async () => (await listRuns())[0]?.steps[0]?.state, { timeout: 60_000, interval: 10 })
      .toBe("sent");
    await console.ask("operation:pause", { operationId: platformRunId });
    await expect
      .poll(() => console.ask("platform:read", { clusterId }), { timeout: 60_000 })
      .toMatchObject({ state: "incomplete", stages: [{ state: "failed" }, { state: "skipped" }] });
    await console.restart();
    expect
      .soft((await readFindings("patroni")).map(({ code }) => code))
      .toEqual(expect.arrayContaining(["platform/PartlyStopped"]));
    expect.soft((await readFindings("patroni")).map(({ code }) => code)).not.toContain("patroni/PatroniStopped");

    expect(await run("stop")).toEqual(["patroni done", "etcd done"]);
    for (const { name } of lab.hosts) await lab.run(name, "! pgrep -x 'postgres|etcd|patroni'");
    await console.restart();
    expect.soft(await listCauses()).toEqual({ etcd: "", patroni: "" });
    const check = await runCli(lab, console, "check", "patroni");
    expect.soft(check).toMatchObject({ code: 1, text: expect.stringMatching(/WARNING - patroni: Stopped by \S+ at/) });
    expect(await run("start")).toEqual(["etcd done", "patroni done"]);
    await expect.poll(() => sql("select count(*) from kept"), { timeout: 60_000 }).toEqual(["100\n", "100\n", "100\n"]);
    expect((await readFindings("patroni")).filter(({ code }) => code.startsWith("platform/"))).toEqual([]);
    expect.soft(console.alarms.filter(({ kind }) => kind === "critical")).toEqual([]);
    expect.soft((await console.ask("incidents:list", { clusterId: null, fromMs: 0 })).incidents).toEqual([]);
    expect((await listRuns()).filter(({ isAutomatic }) => isAutomatic)).toEqual([]);
  });

  it("live: kafka / stop-cluster: the brokers stop cleanly before ZooKeeper, and start after it", async () => {
    const { lab, run } = await startPlatform("kafka-zookeeper");
    expect(await run("stop")).toEqual(["kafka done", "zookeeper done"]);
    for (const { name } of lab.hosts)
      expect.soft(await lab.run(name, "find /var/lib/kafka -name .kafka_cleanshutdown")).not.toBe("");
    expect(await run("start")).toEqual(["zookeeper done", "kafka done"]);
  });
});
