// A routine poll keeps readings behind signs of change. Each change below must show in the very next one.
import { setTimeout as pause } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import type { AnyEngine } from "../../main/engines/api/engine";
import { mysql } from "../../main/engines/mysql";
import { postgresql } from "../../main/engines/postgresql/replication";
import { pollClusterMembers } from "../../main/fleet/inventory/gather";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { openProbeClient } from "../../tools/record/recorder";
import { startDedicatedCluster } from "./own-cluster";

async function startPolledCluster(anyEngine: AnyEngine, recipe: string) {
  const { lab, console } = await startDedicatedCluster(anyEngine.id, { recipe });
  const client = openProbeClient(lab.sshConfigPath, null);
  onTestFinished(() => client.close());
  const { nodes, members } = console.cluster();
  for (const { node, login } of nodes) client.access.know(node, login);
  let last = null;
  /** Returns the values of one host's server, and the names of those that were kept from the poll before. */
  const poll = async (host: string) => {
    const before = last?.members.find(({ memberConfig }) => memberConfig.node === host).readings ?? {};
    last = await anyEngine.open((engine) => pollClusterMembers(client, engine, members, last, "routine"));
    const { readings } = last.members.find(({ memberConfig }) => memberConfig.node === host);
    const values = Object.fromEntries(Object.entries(readings).map(([name, one]) => [name, one.value]));
    return { values, kept: Object.keys(readings).filter((name) => readings[name] === before[name]) };
  };
  /** Polls until the named readings are being kept, makes the change, and returns the values of the next poll. */
  const pollAfter = async (host: string, names: readonly string[], change: string) => {
    const patiently = { timeout: 90_000, interval: 1_000 };
    await expect.poll(async () => (await poll(host)).kept, patiently).toEqual(expect.arrayContaining(names));
    await lab.run(host, change);
    await pause(300);
    return (await poll(host)).values;
  };
  return { hosts: lab.hosts.map(({ name }) => name), pollAfter };
}

it.skipIf(checkLabRequirements("postgresql") !== null)(
  "live: postgresql / routine-polls: a kept reading is read again in the poll after it changes",
  { timeout: 300_000 },
  async () => {
    const { pollAfter } = await startPolledCluster(postgresql, "postgresql");
    const psql = (sql: string) => `cd / && runuser -u postgres -- psql -XAtc "${sql}"`;

    const prepare = psql("begin; create table t (); prepare transaction 'g'");
    expect((await pollAfter("p1", ["prepared", "replay"], prepare)).prepared).toMatchObject([{ gid: "g" }]);

    const addSlot = psql("select pg_create_physical_replication_slot('s')");
    expect((await pollAfter("p2", ["slots"], addSlot)).slots).toMatchObject([{ name: "s" }]);

    const receive = `mkdir -m 777 /tmp/wal && systemd-run --uid postgres /usr/lib/postgresql/15/bin/pg_receivewal -D /tmp/wal
      until ${psql("select 1 from pg_stat_replication")} | grep -q 1; do sleep 0.2; done`;
    expect((await pollAfter("p2", ["replication"], receive)).replication).toHaveLength(1);

    const running = await pollAfter("p3", ["liveness"], "true");
    const restarted = await pollAfter("p3", ["liveness"], "systemctl restart postgresql@15-main");
    expect(restarted.liveness).toMatchObject({ kind: "running" });
    expect(restarted.liveness.pid).not.toBe(running.liveness.pid);

    const promoted = await pollAfter("p3", ["liveness", "addresses"], psql("select pg_promote()"));
    expect(promoted.liveness).toMatchObject({ kind: "running", standbyMark: null });

    const stopped = await pollAfter("p2", ["liveness", "prepared"], "systemctl stop postgresql@15-main");
    expect([stopped.liveness.kind, stopped.prepared]).toEqual(["not-running", undefined]);
  },
);

it.skipIf(checkLabRequirements("mariadb") !== null)(
  "live: mysql / routine-polls: a kept reading is read again in the poll after it changes",
  { timeout: 300_000 },
  async () => {
    const { hosts, pollAfter } = await startPolledCluster(mysql, "mariadb");
    const [primary, replica] = hosts;
    const kept = ["variables", "liveness"];

    const readOnly = await pollAfter(primary, kept, "mysql -e 'SET GLOBAL read_only = ON'");
    expect(readOnly.variables.isReadOnly).toBe(true);

    const before = await pollAfter(replica, ["binaryLog"], "true");
    const makeWritable = "mysql -e 'SET GLOBAL read_only = OFF; FLUSH LOCAL BINARY LOGS'";
    const writable = await pollAfter(replica, [...kept, "binaryLog"], makeWritable);
    expect(writable.binaryLog.file).not.toBe(before.binaryLog.file);
    expect(writable.variables.isReadOnly).toBe(false);

    const stopped = await pollAfter(replica, kept, "systemctl stop mariadb");
    expect([stopped.liveness.kind, stopped.variables]).toEqual(["not-running", undefined]);
  },
);
