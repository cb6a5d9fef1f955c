import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { judgeService } from "../../contract/logic/service";
import { buildMysqlCommand } from "../../tools/lab/clusters/mysql-host";
import { openLabConsole } from "../../tools/lab/console";
import { checkLabRequirements, startLab, type Lab } from "../../tools/lab/start-lab";

const why = checkLabRequirements("mysql") ?? checkLabRequirements("redis-replication");

describe.skipIf(why !== null)(`What clients experience, on the lab ${why ?? ""}`, () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab(["mysql", "redis-replication"]);
  });
  afterAll(() => lab.stop());

  async function open(host: string, engine: string) {
    const console = openLabConsole(lab.sshConfigPath);
    onTestFinished(() => console.close());
    const { clusterId } = await console.findAndKeep(host, engine);
    const waitFor = async (name: string) => {
      const matches = ({ code, level }) => code.endsWith(name) && level !== "unknown";
      const seen = await console.until(({ findings }) => findings.some(matches), 60_000);
      return { ...seen.findings.find(matches), service: judgeService(seen) };
    };
    return { console, clusterId, waitFor };
  }

  async function change(host: string, command: string, undo: string) {
    await lab.run(host, command);
    onTestFinished(async () => void (await lab.attempt(host, undo)));
  }
  const startClient = (host: string, command: string) =>
    change(host, `systemd-run -q --collect -u client ${command}`, "systemctl stop client");

  it("live: mysql / cancel-statements: keeps only the shape of a long query, and cancels it", async () => {
    const { console, clusterId } = await open("my1", "mysql");
    await startClient("my1", buildMysqlCommand("SELECT SLEEP(300), 47114711"));
    await console.until(({ recoveries }) =>
      recoveries.some(({ action, targets }) => action === "mysql/cancel-statements" && targets.length > 0),
    );
    const readSample = async () => {
      await console.read();
      return JSON.stringify(await console.ask("evidence:read", { clusterId, evidenceId: "my1/my1/sample" }));
    };
    expect(await readSample()).toContain("SELECT SLEEP(?), ?");
    await console.ask("cluster:set-shapes", { clusterId, isOn: false });
    expect(await readSample()).not.toMatch(/SLEEP|47114711/);
    expect((await console.recover("mysql/cancel-statements", "root (my1)")).state).toBe("done");
  });

  it("live: mysql / key-used-up: sees past the server's cached statistics", async () => {
    const statements =
      "CREATE TABLE lab.small (id tinyint AUTO_INCREMENT PRIMARY KEY); ANALYZE TABLE lab.small; INSERT INTO lab.small VALUES (127)";
    await change("my1", buildMysqlCommand(statements), buildMysqlCommand("DROP TABLE lab.small"));
    const { waitFor } = await open("my1", "mysql");
    expect(await waitFor("limit/Reached")).toMatchObject({ facts: { subject: "lab.small.id" } });
  });

  it("live: redis-replication / slow-commands: names KEYS, its pattern and its client", async () => {
    await change(
      "g1",
      `for part in $(seq 30); do redis-cli eval "for n = 1, 10000 do redis.call('set', 's:$part:' .. n, n) end" 0; done`,
      "redis-cli flushall async",
    );
    await startClient("g2", `redis-cli -h ${lab.host("g1").address} -r -1 keys 'cart:ann:*'`);
    const { waitFor } = await open("g1", "redis-replication");
    expect(await waitFor("SlowCommands")).toMatchObject({
      facts: { command: "KEYS cart:*", clients: lab.host("g2").address },
    });
  });

  it("live: redis-replication / port-firewalled: is an outage, although Evenkeel reads the master", async () => {
    const rule = `from ${lab.host("g1").address} ipproto tcp sport 6379 blackhole`;
    await change("g1", `ip rule add ${rule}`, `ip rule delete ${rule}`);
    const { waitFor } = await open("g2", "redis-replication");
    expect(await waitFor("LeaderUnreachable")).toMatchObject({ level: "critical", service: "none" });
  });
});
