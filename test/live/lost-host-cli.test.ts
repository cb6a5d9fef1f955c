import { expect, it } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { splitShellWords } from "../../contract/logic/shell-words";
import { runPlanWithCli } from "./installations/built-cli";
import { addCluster, failOverAsPrinted, patiently, slow, waitForCommand } from "./lost-host-cli";

it.skipIf(checkLabRequirements("patroni") !== null)(
  "live: patroni / lost-to-peers: a single status says so, and prints a failover that works",
  slow,
  () =>
    failOverAsPrinted("patroni", "failover-on-attestation", (lab) =>
      lab.run("t1", `curl -fsS -X PATCH -d '{"pause":true}' 127.0.0.1:8008/config`),
    ),
);

it.skipIf(checkLabRequirements("redis-replication") !== null)(
  "live: redis-replication / lost-to-peers: an old master that awaits its fence is removed only if it is declared gone",
  slow,
  async () => {
    const { cli, leader } = await failOverAsPrinted("redis-replication", "failover");
    const remove = ["discover", "my orders", "--remove", leader];
    await expect(cli(...remove)).rejects.toThrow(/Nothing was saved\. A failover has replaced/);
    await expect(cli("check", "my orders")).rejects.toThrow(
      /WARNING - my orders: \S+ has replaced \S+ which is not fenced/,
    );
    await cli(...remove, "--gone");
    expect(await cli("status", "my orders")).not.toMatch(new RegExp(`^${leader} |not fenced`, "m"));
    expect(await cli("status", "my orders", "--json")).not.toContain("FenceUnmonitored");
  },
);

it.skipIf(checkLabRequirements("postgresql") !== null)(
  "live: postgresql / lost-to-peers: the commands that status prints lead from a lost host to a healthy cluster",
  slow,
  async () => {
    const { lab, cli } = await addCluster("postgresql");
    await lab.faults.partition(["p1"], ["desktop"]);
    const cutOff = await cli("status", "my orders");
    expect(cutOff).toMatch(/p[23] is still connected to p1, whose host answers/);
    expect(cutOff).not.toMatch(/probably down|evenkeel recover/);

    await lab.faults.healPartitions();
    await lab.faults.partition(["p1"], ["p2", "p3"]);
    await lab.run("p1", "cd / && runuser -u postgres -- psql -Xc 'create table stranded ()' && sync");
    await lab.faults.switchOff("p1");
    await lab.faults.healPartitions();
    await expect(cli("check", "my orders")).rejects.toThrow(/CRITICAL - my orders: p1 is probably down/);
    const failover = await waitForCommand(cli, /probably down/);
    const { plan } = JSON.parse(await cli(...failover, "--dry-run", "--json"));
    const receipt = await cli(...failover, "--fingerprint", plan.fingerprint, "--reason", "a test");
    expect(receipt).toMatch(/Next steps:\n +1\. Point applications at p[23]\..*\n +2\. Bring the host p1 back/);

    await lab.faults.switchOn("p1");
    await expect.poll(() => lab.run("p1", "pg_isready"), patiently).toContain("accepting");
    await cli(...splitShellWords(/evenkeel (runs acknowledge .*)/.exec(receipt)[1], false));
    // Any command that sees the old primary sends the fence that was approved with the failover.
    await cli("status", "my orders");
    await expect(lab.run("p1", "pg_isready")).rejects.toThrow();

    const save = await waitForCommand(cli, /Next steps:[^]*?only on p1/);
    expect(save.slice(2)).toEqual(["save-lost-commits", "p1"]);
    await runPlanWithCli(cli, ...save);

    const wayBack = await waitForCommand(cli, /Next steps:/);
    expect(wayBack[2]).toMatch(/^(rewind|rebuild)/);
    expect(await cli("status", "my orders")).not.toMatch(/rejoin-as-standby|CLUSTER \w+$/m);
    expect(await cli("actions", "my orders")).toMatch(/rejoin-as-standby +p1 .*only on p1/);
    const successor = failover[3];
    await lab.run(
      successor,
      `cd / && runuser -u postgres -- psql -Xc 'alter system set max_slot_wal_keep_size = -1' -c 'select pg_reload_conf()'`,
    );
    expect(await cli(...wayBack, "--dry-run", "--json")).toContain(
      `${successor} does not limit the WAL that a slot retains`,
    );
    await runPlanWithCli(cli, ...wayBack);
    await expect.poll(() => cli("check", "my orders"), patiently).toContain("EVENKEEL OK");
    expect(await cli("status", "my orders")).not.toContain("Next steps");
  },
);

it.skipIf(checkLabRequirements("redis-replication") !== null)(
  "live: redis-replication / failover: a replica that cannot reach the new master is left undone, not waited for",
  slow,
  async () => {
    const { lab, cli } = await addCluster("redis-replication");
    await lab.run("g1", "systemctl stop redis-server");
    await lab.faults.partition(["g2"], ["g3"]);
    const { plan } = JSON.parse(await cli("failover", "my orders", "g2", "--dry-run", "--json"));
    await expect(
      cli("failover", "my orders", "g2", "--fingerprint", plan.fingerprint, "--reason", "a test"),
    ).rejects.toThrow("g3 cannot connect to g2, so the run did not wait for it");
    expect(await lab.run("g2", "redis-cli set key value")).toContain("OK");
  },
);
