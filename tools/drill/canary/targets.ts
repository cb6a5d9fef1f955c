// The clusters of the canary's drill, each with a client that shares no code path with the canary's requests.
import { once } from "node:events";
import { connect as dial } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import type { Lab } from "../../lab/start-lab";
import { connect as connectToZooKeeper } from "../../workload/zookeeper";
import type { DrillClient } from "../drill-target";
import type { RefereeTarget } from "../referee/target";
import { refereeTargets } from "../referee/targets";
import { connectToRedis, drillTargets } from "../targets";

export type CanaryTarget = Pick<RefereeTarget, "hosts" | "unit" | "prepare" | "connect" | "writeIntervalMs"> & {
  /** The hosts that run the unit, if not all do. */
  readonly unitHosts?: readonly string[];
  readonly engine?: string;
  /** Set if the client cannot list its rows. A quorum acknowledges them, so the drill then takes none to be lost. */
  readonly isWriteOnly?: true;
};

/** A request that a lost leader has swallowed must not keep the client from trying again. */
const timeoutMs = 1_000;

function withTimeout<T>(work: Promise<T>): Promise<T> {
  const late = pause(timeoutMs, undefined, { ref: false }).then(() => Promise.reject(new Error("no answer")));
  return Promise.race([work, late]);
}

function createWriteOnlyClient(write: (id: number) => Promise<unknown>, close: () => unknown): DrillClient {
  return {
    write: (id) => withTimeout(write(id)).then(() => true),
    read: () => Promise.reject(new Error("this client only writes")),
    close: () => void close(),
  };
}

function connectToEtcd(address: string): Promise<DrillClient> {
  const put = async (id: number): Promise<void> => {
    const body = JSON.stringify({ key: btoa("drill"), value: btoa(String(id)) });
    const response = await fetch(`http://${address}:2379/v3/kv/put`, {
      method: "POST",
      body,
      signal: AbortSignal.timeout(timeoutMs),
    });
    if (!response.ok) throw new Error(await response.text());
  };
  return Promise.resolve(createWriteOnlyClient(put, () => undefined));
}

/** Speaks version 4 of Cassandra's protocol: a header of nine bytes, whose fifth is the operation. 0 is an error. */
async function openCql(address: string) {
  const socket = dial({ host: address, port: 9042 }).on("error", () => socket.destroy());
  const encodeText = (text: string, lengthBytes: number): Buffer => {
    const length = Buffer.alloc(lengthBytes);
    length.writeUIntBE(text.length, 0, lengthBytes);
    return Buffer.concat([length, Buffer.from(text)]);
  };
  async function send(operation: number, ...parts: readonly Buffer[]): Promise<void> {
    const header = Buffer.of(4, 0, 0, 0, operation, 0, 0, 0, 0);
    header.writeUInt32BE(Buffer.concat(parts).length, 5);
    socket.write(Buffer.concat([header, ...parts]));
    const [response] = await once(socket, "data", { signal: AbortSignal.timeout(40 * timeoutMs) });
    if (response[4] === 0) throw new Error(response.toString("latin1", 15));
  }
  await withTimeout(send(1, Buffer.of(0, 1), encodeText("CQL_VERSION", 2), encodeText("3.0.0", 2)));
  const quorum = Buffer.of(0, 4, 0);
  return { query: (statement: string) => send(7, encodeText(statement, 4), quorum), close: () => socket.destroy() };
}

const cassandra: CanaryTarget = {
  hosts: ["cs1", "cs2", "cs3"],
  unit: "cassandra",
  isWriteOnly: true,
  prepare: async (lab: Lab) => {
    const session = await openCql(lab.host("cs1").address);
    await session.query(
      "CREATE KEYSPACE drill WITH replication = {'class': 'NetworkTopologyStrategy', 'replication_factor': 3}",
    );
    await session.query("CREATE TABLE drill.rows (id int PRIMARY KEY)");
    session.close();
  },
  connect: async (address) => {
    const { query, close } = await openCql(address);
    return createWriteOnlyClient((id) => query(`INSERT INTO drill.rows (id) VALUES (${id})`), close);
  },
};

const zookeeper: CanaryTarget = {
  hosts: ["z1", "z2", "z3"],
  unit: "zookeeper",
  isWriteOnly: true,
  prepare: () => Promise.resolve(),
  connect: async (address) => {
    const session = await withTimeout(connectToZooKeeper(address));
    return createWriteOnlyClient(
      (id) => session.query(`create /drill-${id}`),
      () => session.end(),
    );
  },
};

const etcd: CanaryTarget = {
  hosts: ["e1", "e2", "e3"],
  unit: "etcd",
  isWriteOnly: true,
  // A canary is refused unless old revisions are compacted.
  prepare: async (lab) => {
    for (const host of etcd.hosts)
      await lab.run(host, "echo ETCD_AUTO_COMPACTION_RETENTION=1 >> /etc/default/etcd && systemctl restart etcd");
  },
  connect: connectToEtcd,
};

const { patroni } = drillTargets;
if (patroni === undefined) throw new Error("the drill has no target for Patroni");

async function isNamedMaster(address: string): Promise<boolean> {
  const socket = dial({ host: address, port: 26379 }).on("error", () => socket.destroy());
  socket.write("SENTINEL get-master-addr-by-name mymaster\r\n");
  const reply = await withTimeout(once(socket, "data")).finally(() => socket.destroy());
  return String(reply).includes(`\r\n${address}\r\n`);
}

/** A replaced master accepts writes until a sentinel demotes it. Like a client library, this client asks a sentinel first. */
const redisSentinel: CanaryTarget = {
  ...refereeTargets["redis-sentinel"],
  connect: async (address) => {
    const client = await connectToRedis(address);
    return { ...client, write: async (id) => (await isNamedMaster(address)) && client.write(id) };
  },
};

/** By the name of the lab's cluster. */
export const canaryTargets: Readonly<Record<string, CanaryTarget>> = {
  ...refereeTargets,
  "redis-sentinel": redisSentinel,
  hdfs: { ...refereeTargets.hdfs, unitHosts: ["h1", "h2"] },
  patroni: { ...patroni, connect: (address) => patroni.connect(address) },
  etcd,
  zookeeper,
  cassandra,
};
