// Incidents that Kafka administrators have described in public, rebuilt from the recordings of real clusters.
import { expect, it } from "vitest";
import { kafka } from "../../../../main/engines/kafka";
import { editCase, type UntypedValue } from "../../../support/field-cases";
import { readLogAdvice, readOverview } from "../../../support/incident";

const offsets = "__consumer_offsets";

/** Edits every broker's metadata. The recorded topic `payments` stands in for the consumer offsets topic. */
const editLayout = (name: string, edit: (layout: UntypedValue, member: string) => void) =>
  editCase(kafka, name, (recorded, probe, member) => {
    const raw = recorded.replaceAll('"payments"', `"${offsets}"`);
    if (probe !== "layout") return raw;
    const layout = JSON.parse(raw);
    edit(layout, member);
    return JSON.stringify(layout);
  });
const listPartitions = ({ topics }: UntypedValue, topic?: string): UntypedValue[] =>
  topics.flatMap(({ name, partitions }: UntypedValue) => (topic === undefined || name === topic ? partitions : []));
const describeSettings = (settings: Record<string, string>) =>
  JSON.stringify({
    results: [{ errorCode: 0, configs: Object.entries(settings).map(([name, value]) => ({ name, value })) }],
  });

it("consumers hang, because the offsets topic needs more replicas than there are brokers", () => {
  const settings = describeSettings({ "offsets.topic.replication.factor": "4" });
  const seen = readOverview(editCase(kafka, "healthy").answer(/^k/, "misadvertised", settings).assess());
  expect(seen).toMatchObject({
    level: "critical",
    remedy: expect.stringContaining("offsets.topic.replication.factor"),
  });
  const created = editLayout("healthy", () => {}).answer(/^k/, "misadvertised", settings);
  expect(created.assess().level).toBe("ok");
});

it("no consumer can commit, because the offsets topic has one replica and min.insync.replicas is 2", () => {
  const cluster = editLayout("healthy-zookeeper", (layout) => {
    for (const one of listPartitions(layout, offsets)) one.replicaNodes = one.isrNodes = [one.leaderId];
  }).answer(/./, "versions", JSON.stringify({ errorCode: 0, apiKeys: [{ apiKey: 60, maxVersion: 0 }] }));
  const seen = readOverview(cluster.assess());
  expect(seen).toMatchObject({ level: "critical", meaning: expect.stringMatching(/consumer groups/i) });
  expect(seen.remedy).toMatch(/lower min\.insync\.replicas/);
  expect(seen.remedy).not.toMatch(/Start the brokers/);
});

it("consumers of healthy topics stop, because the only replica of their offsets is on a dead broker", () => {
  const seen = readOverview(
    editLayout("member-killed", (layout) => {
      const dead = [1, 2, 3].find((id) => !layout.brokers.some(({ nodeId }: UntypedValue) => nodeId === id));
      Object.assign(listPartitions(layout, offsets)[0], { leaderId: -1, replicaNodes: [dead], isrNodes: [dead] });
    }).assess(),
  );
  expect(seen).toMatchObject({ level: "critical", meaning: expect.stringMatching(/consumer groups/i) });
  expect(seen.offered).toContainEqual(expect.stringMatching(/^kafka\/restart-server/));
  expect(seen.offered).not.toContainEqual(expect.stringMatching(/unclean/));
});

it("a broker lost its ZooKeeper session for a moment, and has never rejoined the in-sync replicas", () => {
  const seen = readOverview(
    editLayout("healthy-zookeeper", (layout) => {
      for (const one of listPartitions(layout))
        one.isrNodes = one.leaderId === 1 ? [1] : one.isrNodes.filter((id: number) => id !== 1);
    }).assess(),
  );
  expect(seen.level).toBe("critical");
  expect(seen.remedy).toMatch(/is running/);
  expect(seen.remedy).not.toMatch(/Start the brokers/);
  expect(
    readLogAdvice(kafka, "INFO Partition [a,1] on broker 20: Cached zkVersion [27] not equal to that in zookeeper"),
  ).toMatch(/controller/);
});

it("a broker exits when its only log directory fails", () => {
  expect(
    readLogAdvice(kafka, "ERROR Shutdown broker because all log dirs in /data have failed (kafka.log.LogManager)"),
  ).toMatch(/log directories.*Do not delete/);
});

it("a broker came back under a new ID, and its partitions wait for the old one", () => {
  const seen = readOverview(
    editLayout("healthy-zookeeper", (layout) => {
      layout.brokers.find(({ nodeId }: UntypedValue) => nodeId === 3).nodeId = 1004;
      for (const one of listPartitions(layout)) {
        one.isrNodes = one.isrNodes.filter((id: number) => id !== 3);
        if (one.leaderId === 3) one.leaderId = one.isrNodes[0];
      }
    })
      .set(/w3/, { nodeId: 1004 })
      .assess(),
  );
  expect(seen).toMatchObject({ level: "degraded", headline: expect.stringMatching(/broker IDs? .*3/) });
  expect(seen.remedy).toContain("broker.id");
});

it("a copied configuration makes every broker advertise the address of the first", () => {
  const seen = readOverview(
    editLayout("healthy", ({ brokers }) => {
      for (const one of brokers) one.host = "k1";
    }).assess(),
  );
  expect(seen).toMatchObject({ level: "critical", headline: expect.stringContaining("k1:9092") });
  expect(seen.remedy).toContain("advertised.listeners");
});

it("every broker advertises the host 0, which clients take for their own host", () => {
  const settings = describeSettings({ listeners: "PLAINTEXT://:9092", "advertised.listeners": "PLAINTEXT://0:9092" });
  const seen = readOverview(editCase(kafka, "healthy").answer(/^k/, "misadvertised", settings).assess());
  expect(seen).toMatchObject({ level: "critical", remedy: expect.stringContaining("advertised.listeners") });
});

it("a group coordinator never finishes loading its offsets", () => {
  const loading = JSON.stringify({ errorCode: 14, groups: [] });
  const cluster = editCase(kafka, "consumer-lag").answer(/k2/, "groups", loading);
  expect(cluster.assess().level).not.toBe("critical");
  const seen = readOverview(cluster.persist(/k2/, "groups", 300_000).age(/k2/, 3_600_000).assess());
  expect(seen).toMatchObject({ level: "critical", headline: expect.stringMatching(/k2.*loading/) });
});
