// The main job on hosts whose sshd forbids forwarding, in the time zone of Shanghai.
import { readFileSync } from "node:fs";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import { listAvailableTargets, openLabConsole, summarizeRun } from "../../tools/lab/console";
import { checkLabRequirements, startLab } from "../../tools/lab/start-lab";
import { verifyData } from "../../tools/lab/verification";

const hardeningScript = `ln -sf /usr/share/zoneinfo/Asia/Shanghai /etc/localtime
echo DisableForwarding yes >/etc/ssh/sshd_config.d/hardening.conf
systemctl restart ssh`;
const patientMs = 240_000;

/** Shows that discovery names the ban, and then saves the cluster with the relay. */
async function addCluster(engine: string) {
  // A server reads the zone when it starts, which is before the test can set it.
  vi.stubEnv("EVENKEEL_LAB_TIME_ZONE", "Asia/Shanghai");
  const lab = await startLab(engine).finally(() => vi.unstubAllEnvs());
  const console = openLabConsole(lab.adminSshConfigPath);
  onTestFinished(async () => {
    await console.close();
    await lab.stop();
  });
  const nodes = lab.hosts.map(({ name }) => name);
  const runOnAll = (script: string) => Promise.all(nodes.map((node) => lab.run(node, script)));
  await runOnAll(hardeningScript);
  const refused = await console.discover(nodes[0]);
  expect.soft(JSON.stringify(refused)).toContain("ssh/forwarding-refused");

  const found = await console.ask("discovery:start", { discoveryId: "again", login: { host: nodes[0], relay: true } });
  expect.soft(found.problems).toEqual([]);
  const cluster = found.clusters.find((one) => one.engine === engine)!;
  expect(cluster.nodes.map(({ login }) => login.relay)).toEqual([true, true, true]);
  const { clusterId } = await console.keep(cluster, engine);
  const untilSound = () => console.until(({ level }) => level === "ok" || level === "watch", patientMs);
  await untilSound();

  /** Runs a recovery as soon as it is offered. Returns its target. */
  async function recover(name: string, wanted?: string): Promise<string> {
    const action = `${engine}/${name}`;
    const findTarget = (now: Assessment) => listAvailableTargets(now, action).find((one) => one === (wanted ?? one));
    const target = findTarget(await console.until((now) => findTarget(now) !== undefined, patientMs))!;
    const runId = await console.begin(action, target);
    expect(summarizeRun(await console.ended(runId))).toBe("done");
    return target;
  }

  /** Checks the cost to the hosts and the effect of withdrawing the choice, and returns the report's runs. */
  async function finish(): Promise<readonly string[]> {
    await untilSound();
    const relays = await runOnAll("pgrep -x evenkeel-relay");
    for (let poll = 0; poll < 3; poll += 1) await console.read();
    expect.soft(await runOnAll("pgrep -x evenkeel-relay")).toEqual(relays);
    expect.soft((await runOnAll("journalctl -q -o cat -u ssh")).join("")).not.toContain("no more sessions");
    const saved = await console.ask("report:export", { clusterId, format: "json", language: "en" });
    const { report } = JSON.parse(readFileSync(saved!.path, "utf8"));

    await console.ask("logins:change", { clusterId, nodes, change: { relay: false } });
    // The first poll may still meet the connections that the change has closed.
    const { level } = await console.until(({ findings }) =>
      JSON.stringify(findings).includes("ssh/forwarding-refused"),
    );
    expect.soft(level).toBe("unknown");
    return report.runs.map((run) => `${run.action} ${run.state}`).sort();
  }

  return { lab, console, recover, finish };
}

const needsLab = (recipe: string) => ({ skip: checkLabRequirements(recipe) !== null, timeout: 590_000 });

describe("hosts with DisableForwarding", () => {
  it("live: redis-replication / failover: the main job through the relay", needsLab("redis-replication"), async () => {
    const { lab, console, recover, finish } = await addCluster("redis-replication");
    await lab.run("g1", "printf 'SET kept 7\\nWAIT 2 20000\\n' | redis-cli");
    await lab.faults.kill("g1", "redis-server");
    await recover("failover");
    await recover("rejoin", "g1");
    expect(await lab.run("g1", "redis-cli GET kept")).toBe("7\n");
    expect.soft((await verifyData(console)).current?.result).toBe("equal");
    expect(await finish()).toEqual(["redis-replication/failover done", "redis-replication/rejoin done"]);
  });
});
