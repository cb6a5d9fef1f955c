import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer as createListener } from "node:net";
import { expect, it } from "vitest";
import { isProved } from "../../../../contract/logic/diagnoses";
import { cassandra } from "../../../../main/engines/cassandra";
import { etcd } from "../../../../main/engines/etcd";
import { flink } from "../../../../main/engines/flink";
import { hdfs } from "../../../../main/engines/hdfs";
import { kafka } from "../../../../main/engines/kafka";
import { mysql } from "../../../../main/engines/mysql";
import { patroni } from "../../../../main/engines/postgresql/patroni";
import { postgresql } from "../../../../main/engines/postgresql/replication";
import { redisClusterEngine as redis } from "../../../../main/engines/redis/cluster";
import { checkPortConflict } from "../../../../main/engines/shared/network/port-conflict";
import {
  classifyUnresponsiveMember,
  doesErrorProvePortOpen,
} from "../../../../main/engines/shared/process/member-process";
import { zookeeper } from "../../../../main/engines/zookeeper";
import { editCase } from "../../../support/field-cases";
import { createInquiry, createServer, examineAfter } from "../../../support/inquiry";

const engines = { cassandra, etcd, flink, hdfs, kafka, mysql, patroni, postgresql, redis, zookeeper };
const nginx = "account www-data\nprocess 812 nginx\nread\n";
const redisLog = (port, error = "Address already in use") =>
  `7:M 30 Dec 2026 08:38:04.179 # Warning: Could not create server TCP listening socket 10.0.0.9:${port}: bind: ${error}
7:M 30 Dec 2026 08:38:04.179 # Failed listening on port ${port} (TCP), aborting.`;

async function findCauses(engine, log, respond) {
  const world = { servers: [createServer("a")], logs: { a: log }, respond };
  const inquiry = createInquiry(engine, { subject: { kind: "member", member: "a" } }, world);
  const { causes = [] } = await checkPortConflict(engine.id)(inquiry);
  return causes.map(({ message }) => ({ name: message.code.split("/cause.")[1], ...message.facts }));
}

it.each([
  ["redis", "6379", redisLog(6379)],
  ["etcd", "2380", "2026-12-30 06:18:43.476000 C | etcdmain: listen tcp 10.0.0.1:2380: bind: address already in use"],
  [
    "postgresql",
    "5432",
    `2026-12-30 06:18:43.476 UTC [57] LOG:  could not bind IPv4 address "0.0.0.0": Address already in use
2026-12-30 06:18:43.476 UTC [57] HINT:  Is another postmaster already running on port 5432? If not, wait a few seconds and retry.
2026-12-30 06:18:43.476 UTC [57] FATAL:  could not create any TCP/IP sockets`,
  ],
  [
    "patroni",
    "8008",
    `2026-12-30 06:18:43,476 ERROR: Couldn't start a service on '0.0.0.0:8008', please check your \`restapi.listen\` configuration
Traceback (most recent call last):
OSError: [Errno 98] Address already in use`,
  ],
  [
    "mysql",
    "3306",
    `2026-12-30T06:18:43.476000Z 0 [ERROR] [MY-010262] [Server] Can't start server: Bind on TCP/IP port: Address already in use
2026-12-30T06:18:43.476000Z 0 [ERROR] [MY-010257] [Server] Do you already have another mysqld server running on port: 3306 ?`,
  ],
  [
    "kafka",
    "9092",
    `[2026-12-30 06:18:43,476] ERROR Exiting Kafka due to fatal exception during startup. (kafka.Kafka$)
org.apache.kafka.common.KafkaException: Socket server failed to bind to m3:9092: Address already in use.
Caused by: java.net.BindException: Address already in use`,
  ],
  [
    "hdfs",
    "9866",
    `2026-12-30 06:18:43,476 ERROR org.apache.hadoop.hdfs.server.datanode.DataNode: Exception in secureMain
java.net.BindException: Problem binding to [0.0.0.0:9866] java.net.BindException: Address already in use`,
  ],
  [
    "zookeeper",
    "2181",
    `2026-12-30 06:18:43,400 - INFO  [main:NIOServerCnxnFactory@660] - binding to port /0.0.0.0:2181
2026-12-30 06:18:43,476 - ERROR [main:QuorumPeerMain@114] - Unexpected exception, exiting abnormally
java.net.BindException: Address already in use`,
  ],
  [
    "flink",
    "8081",
    `2026-12-30 06:18:43,476 ERROR org.apache.flink.runtime.entrypoint.ClusterEntrypoint [] - Could not start cluster entrypoint StandaloneSessionClusterEntrypoint.
Caused by: java.net.BindException: Could not start rest endpoint on any port in port range 8081`,
  ],
  [
    "cassandra",
    "7000",
    `ERROR [main] 2026-12-30T06:18:43,476 CassandraDaemon.java:887 - Exception encountered during startup
org.apache.cassandra.exceptions.ConfigurationException: /10.0.0.31:7000 is in use by another process.`,
  ],
])("names the program on the port of %s", async (name, port, log) => {
  expect(await findCauses(engines[name], log, () => nginx)).toMatchObject([
    { name: "port-taken", port, program: "nginx", pid: 812 },
  ]);
});

it("names the account if the login has no sudo", async () => {
  const respond = ({ command }) => (command.runAs === "root" ? undefined : "account www-data\nread\n");
  expect(await findCauses(redis, redisLog(6379), respond)).toMatchObject([{ name: "port-taken-by-account" }]);
});

it("does not blame the port for an address that the host lacks", async () => {
  const log = redisLog(6379, "Cannot assign requested address");
  expect(await findCauses(redis, log, () => nginx)).toMatchObject([{ name: "address-foreign" }]);
});

it.runIf(process.platform === "linux")("finds a real listener, and then that it has gone", async () => {
  const listener = createListener().listen(0, "127.0.0.1");
  await once(listener, "listening");
  const log = redisLog(listener.address().port);
  const respond = ({ command: { argv } }) => execFileSync(argv[0], argv.slice(1), { encoding: "utf8" });
  const taken = await findCauses(redis, log, respond).finally(() => listener.close());
  expect(taken).toMatchObject([{ name: "port-taken", pid: process.pid }]);
  expect(await findCauses(redis, log, respond)).toMatchObject([{ name: "port-was-taken" }]);
});

it.each([
  ["zookeeper", /z3/, "srvr"],
  ["etcd", /./, "status"],
  ["kafka", /q1/, "served"],
  ["mysql", /ma1/, "variables"],
  ["postgresql", /./, "state"],
  ["patroni", /./, "status"],
])("does not take a silent program on the port for a server of %s that has no process", (name, members, probe) => {
  const { findings } = editCase(engines[name], name === "postgresql" ? "primary-killed" : "leader-killed")
    .fail(members, [probe], "wire/silent", { service: name, node: "a", deadlineMs: 3_000 })
    .assess();
  expect(findings.filter(({ reason }) => reason?.code === `${name}/port-without-process`)).toHaveLength(1);
});

it.each([
  ["redis-cluster/port-without-process", "a failed bind", [["redis-cluster/cause.port-taken", true]]],
  ["redis-cluster/port-without-process", "nothing", [["redis-cluster/cause.port-probably-taken", false]]],
  ["wire/login-refused", "a failed bind", []],
])(
  "examines the port of a server that cannot be read because of %s, and has logged %s",
  async (code, logged, expected) => {
    const server = createServer("a");
    const subject = { kind: "member", member: "a" };
    const doubt = { code: "redis-cluster/NodeNotRead", level: "unknown", subject, reason: { code, facts: {} } };
    const respond = ({ command }) => (command?.argv.at(-1) === "18EB" ? nginx : undefined);
    const logs = { a: logged === "nothing" ? "" : redisLog(6379) };
    const inquiry = createInquiry(redis, doubt, { servers: [server], logs, respond });
    const { causes } = await examineAfter(inquiry, {});
    expect(causes.map((one) => [one.message.code, isProved(one)])).toEqual(expected);
  },
);

it("counts a port that responds without a process as open, so that no recovery takes the server for dead", () => {
  const signals = { liveness: { kind: "value", value: { kind: "not-running" } }, receivers: [] };
  const state = classifyUnresponsiveMember("mysql", "a", { code: "wire/garbled", facts: {} }, signals);
  expect(state).toMatchObject({ kind: "refusing", reason: { code: "mysql/port-without-process" } });
  expect(doesErrorProvePortOpen(state.reason)).toBe(true);
});
