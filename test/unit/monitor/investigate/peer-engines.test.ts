// The causes in ZooKeeper, etcd, Kafka and Cassandra that the lab does not provoke, and the lines that must prove none.
import { describe, expect, it } from "vitest";
import { listUnfilledPlaceholders } from "../../../../contract/i18n/format-message";
import { catalogues } from "../../../../main/catalogue";
import { cassandra } from "../../../../main/engines/cassandra";
import { etcd } from "../../../../main/engines/etcd";
import { kafka } from "../../../../main/engines/kafka";
import { explainStall } from "../../../../main/engines/kafka/health/diagnostics/consumers";
import { explainTopicSize } from "../../../../main/engines/kafka/health/diagnostics/disk";
import { findReplicationAddress } from "../../../../main/engines/kafka/health/diagnostics/listener-settings";
import { zookeeper } from "../../../../main/engines/zookeeper";
import { replayCase } from "../../../../tools/record/case";
import { editCase, listFindingLevels } from "../../../support/field-cases";
import { createInquiry, createServer, diagnoseFinding } from "../../../support/inquiry";

const loadSnapshot = (engine, name = "healthy") => engine.open((one) => one.reading.snapshot(replayCase(one, name)));
const listCodes = (causes) => causes.map(({ message }) => message.code);

async function diagnose(engine, name, member, logs, snapshot = loadSnapshot(engine)) {
  const finding = { code: `${engine.id}/${name}`, subject: { kind: "member", member } };
  const servers = [...new Set([member, ...Object.keys(logs)])].map((one) => createServer(one));
  const diagnosis = await diagnoseFinding(engine, finding, { servers, snapshot, logs });
  const messages = diagnosis.causes.flatMap(({ message, repair }) => [message, repair]);
  expect(messages.filter(({ code }) => !(code in catalogues.en))).toEqual([]);
  expect(messages.flatMap((one) => listUnfilledPlaceholders(catalogues.en, one))).toEqual([]);
  return diagnosis;
}

describe("a ZooKeeper server that does not join", () => {
  const timeOutIn = (
    method,
  ) => `2026-12-29 12:00:00,000 - WARN [QuorumPeer:Follower@131] - Exception when following the leader
java.net.SocketTimeoutException: Read timed out
\tat org.apache.zookeeper.server.quorum.${method}(Learner.java:550)`;

  it.each([
    ["Learner.syncWithLeader", ["zookeeper/cause.snapshot-too-slow"]],
    ["Follower.followLeader", []],
  ])("after a timeout in %s", async (method, codes) => {
    const { causes } = await diagnose(zookeeper, "ServerCutOff", "z1", { z1: timeOutIn(method) });
    expect(listCodes(causes)).toEqual(codes);
  });
});

describe("an etcd member that is cut off", () => {
  const snapshot = loadSnapshot(etcd);
  const leader = snapshot.members.find(({ memberState }) => memberState.kind === "leader");
  const [own, other] = snapshot.members.filter((one) => one !== leader);
  const reject = ({ id }) => ({
    [leader.member]: `{"level":"warn","ts":"2026-12-29T12:00:00.000Z","caller":"rafthttp/probing_status.go:68","msg":"prober detected unhealthy status","round-tripper-name":"ROUND_TRIPPER_SNAPSHOT","remote-peer-id":"${id}","rtt":"0s","error":"tls: failed to verify certificate: x509: certificate signed by unknown authority"}`,
  });

  it("gets the reason from the leader's log", async () => {
    const { causes } = await diagnose(etcd, "MemberCutOff", own.member, reject(own));
    expect(causes).toMatchObject([
      { message: { code: "etcd/cause.certificate-untrusted", facts: { peer: own.member } } },
    ]);
  });

  it("is not given another member's certificate as its cause", async () => {
    expect((await diagnose(etcd, "MemberCutOff", own.member, reject(other))).causes).toEqual([]);
  });

  it("is not reported as left out while the leader is connected to it", () => {
    const who = new RegExp(own.member);
    const cluster = editCase(etcd, "healthy")
      .age(who, 60_000)
      .fail(who, ["status"], "ssh/dial-refused", { problem: "" });
    expect(listFindingLevels(cluster.assess())).toEqual(["unknown etcd/MemberNotRead"]);
  });
});

describe("a stalled Kafka group", () => {
  const progress = (partition, read) => ({ partition, at: 40, read, waiting: 9, waitingBefore: 9 });
  const partitions = [progress("orders-0", 0), progress("orders-1", 7)];
  const group = { name: "billing", state: "Stable", isEmpty: false, since: { seconds: 60, partitions } };
  const consumer = (clientId, ...held) => ({ clientId, host: "10.0.0.7", partitions: held });

  it("blames only the consumer that holds the stalled partition", () => {
    expect(explainStall(group, [consumer("a", "orders-0"), consumer("b", "orders-1")])).toMatchObject([
      { message: { code: "kafka/cause.consumer-stuck", facts: { clientId: "a" } } },
    ]);
  });

  it("is traced to a client ID and host in the coordinator's recorded response", async () => {
    const responses = new Map();
    const keepResponse = (raw, probe, member) => (probe === "assigned" && responses.set(member, raw), raw);
    const snapshot = kafka.open((one) => one.reading.snapshot(replayCase(one, "consumer-lag", keepResponse)));
    const finding = { code: "kafka/GroupStandsStill", facts: { group: "billing" } };
    const respond = (_ask, node) => responses.get(node);
    const [cause] = (await diagnoseFinding(kafka, finding, { servers: [], snapshot, respond })).causes;
    expect(cause.message).toMatchObject({
      code: "kafka/cause.consumer-stuck",
      facts: { clientId: "console-consumer", host: expect.stringMatching(/^[\d.]+$/) },
    });
  });

  it("names the offset if that consumer advances elsewhere", () => {
    expect(explainStall(group, [consumer("a", "orders-0", "orders-1")])).toMatchObject([
      { message: { code: "kafka/cause.partition-stuck", facts: { partition: "orders-0", offset: "40" } } },
    ]);
  });
});

describe("Kafka", () => {
  it.each([
    ["orders", "delete", "kafka/cause.topic-large", 1],
    ["orders", "compact", "kafka/cause.topic-compacted", 0],
    ["__consumer_offsets", "compact,delete", "kafka/cause.offsets-large", 0],
  ])("limits the retention of %s (%s) only if that is safe and helps", async (name, value, code, commandCount) => {
    const response = JSON.stringify({ results: [{ errorCode: 0, configs: [{ name: "cleanup.policy", value }] }] });
    const server = createServer("k1");
    const respond = ({ kind }) => (kind === "kafka" ? response : "");
    const inquiry = createInquiry(kafka, {}, { servers: [server], snapshot: loadSnapshot(kafka), respond });
    const cause = await explainTopicSize(inquiry, { server, content: "kafka/content.topic", name, bytes: 2 ** 32 });
    expect([cause.message.code, cause.commands.length]).toEqual([code, commandCount]);
  });

  it.each([
    ["CLIENTS://k1.example.com:9094, internal://[fd00::1]:9092", { host: "fd00::1", port: 9092 }],
    ["INTERNAL://:9092", null],
  ])("finds the inter-broker listener in %s", (listeners, address) => {
    const settings = new Map(Object.entries({ listeners, "inter.broker.listener.name": "INTERNAL" }));
    expect(findReplicationAddress(settings)).toEqual(address);
  });

  it("does not take a client's failed login for the broker's own", async () => {
    const client =
      "[2026-12-29 12:00:00,000] INFO [SocketServer] Failed authentication with /10.0.0.9 (SSL handshake failed)";
    const own =
      "[2026-12-29 12:00:00,000] ERROR [NodeToControllerChannelManager id=1] Connection to node 101 (q1/10.0.0.1:9093) failed authentication due to: SSL handshake failed";
    expect((await diagnose(kafka, "BrokerFenced", "k1", { k1: client })).causes).toEqual([]);
    expect(listCodes((await diagnose(kafka, "BrokerFenced", "k1", { k1: own })).causes)).toEqual([
      "kafka/cause.peer-tls",
    ]);
  });

  it("says why no preferred leader can be elected while a broker is down", () => {
    const snapshot = loadSnapshot(kafka, "member-killed");
    const blockers = kafka.open(({ recovery }) =>
      recovery.actions.find(({ action }) => action === "kafka/elect-preferred").blockers(snapshot),
    );
    expect(blockers).toMatchObject([{ code: "kafka/preferred-unavailable" }]);
  });
});

describe("a Cassandra node", () => {
  const line = (level, text) => `${level} [Thread-1] 2026-12-29 12:00:00,000 StorageService.java:400 - ${text}`;

  it("that a disk error has withdrawn is not told to enable gossip", async () => {
    const cs1 = [
      line("ERROR", "Exception in thread Thread[PerDiskMemtableFlushWriter_0:1]"),
      "org.apache.cassandra.io.FSWriteError: java.io.IOException: Input/output error",
      line("ERROR", "Stopping transports as disk_failure_policy is stop"),
      line("WARN ", "Stopping gossip by operator request"),
    ].join("\n");
    const { causes } = await diagnose(cassandra, "GossipStopped", "cs1", { cs1 });
    expect(listCodes(causes)).toEqual(["investigate/error.io", "cassandra/cause.disk-policy"]);
  });

  it("that drops messages has its connections tested, although every node is up", async () => {
    const snapshot = loadSnapshot(cassandra);
    const servers = snapshot.nodes.map(({ member }) => createServer(member));
    const [{ member }, { address }] = snapshot.nodes;
    const finding = { code: "cassandra/MessagesDropped", subject: { kind: "member", member }, facts: { member } };
    const respond = ({ kind }) => (kind === "connect" ? `${address} unanswered\n` : undefined);
    const { causes } = await diagnoseFinding(cassandra, finding, { servers, snapshot, respond });
    expect(causes).toMatchObject([{ message: { code: "investigate/link.unanswered", facts: { member, address } } }]);
  });

  it("that finds its directory closed gets the chown", async () => {
    const path = "/var/lib/cassandra/data";
    const files = { directories: [{ path, content: "investigate/content.data" }], configuration: [] };
    const servers = [createServer("cs1", { account: "cassandra", files })];
    const finding = { code: "cassandra/NodeStopped", subject: { kind: "member", member: "cs1" } };
    const logs = { cs1: line("ERROR", `Insufficient permissions on directory ${path}`) };
    const world = { servers, logs, snapshot: loadSnapshot(cassandra), respond: () => `path drx root 755 ${path}\n` };
    const { causes } = await diagnoseFinding(cassandra, finding, world);
    expect(causes).toMatchObject([{ commands: [{ node: "cs1", text: `chown -R cassandra: ${path}` }] }]);
  });

  it("that aborts reads names the table, and not the query's values", async () => {
    const cs2 = line(
      "ERROR",
      "Scanned over 100001 tombstones during query 'SELECT * FROM jobs.queue WHERE name = alice'",
    );
    const { causes } = await diagnose(cassandra, "RequestsFail", "cs1", { cs2 });
    expect(causes).toMatchObject([{ message: { facts: { member: "cs2", table: "jobs.queue" } } }]);
    expect(JSON.stringify(causes)).not.toContain("alice");
  });
});
