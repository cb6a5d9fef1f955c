// One member's view of the others differs from theirs, rebuilt from the recordings of healthy clusters.
import { describe, expect, it } from "vitest";
import { cassandra } from "../../../main/engines/cassandra";
import { etcd } from "../../../main/engines/etcd";
import { kafka } from "../../../main/engines/kafka";
import { redisSentinelEngine } from "../../../main/engines/redis/sentinel";
import { zookeeper } from "../../../main/engines/zookeeper";
import { editCase, listFindingLevels, readAdvice } from "../../support/field-cases";

const editView = (engine, which: string, edit: (raw: string) => string) =>
  editCase(engine, "healthy", (raw, probe, member) => (`${member} ${probe}` === which ? edit(raw) : raw));

describe.each([
  { engine: etcd, viewer: "e3", peer: "e2", probe: "members", address: /198.18.0.62(?=:2379)/ },
  { engine: kafka, viewer: "k3", peer: "k2", probe: "layout", address: /(?<="nodeId":2,"host":")[^"]+/ },
])("$viewer lists $peer at an old address", ({ engine, viewer, peer, probe, address }) => {
  const simulate = () => editView(engine, `${viewer} ${probe}`, (raw) => raw.replace(address, "198.18.9.9"));

  it("is reported if it lasts", () => {
    const seen = simulate().persist(/./, probe, 10_000).assess();
    expect(listFindingLevels(seen)).toEqual([`watch ${engine.id}/PeerAddressOutdated`]);
    expect(readAdvice(seen)).toMatch(new RegExp(`${viewer} lists ${peer} at .*198.18.9.9`));
  });

  it("is not reported while the change may still be spreading", () => {
    expect(simulate().assess().level).toBe("ok");
    expect(simulate().persist(/./, probe, 500).assess().level).toBe("ok");
  });
});

it("accepts a Kafka broker that is read through another listener than the rest", () => {
  const cluster = editView(kafka, "k3 layout", (raw) => raw.replaceAll('"port":9092', '"port":9094'));
  expect(cluster.persist(/./, "layout", 10_000).assess().level).toBe("ok");
});

describe("a member that only one node believes in", () => {
  const addEntry = (list: string, change: object) => (raw: string) => {
    const body = raw.slice(raw.indexOf("{"));
    const parsed = JSON.parse(body);
    return raw.replace(
      body,
      JSON.stringify({ ...parsed, [list]: [...parsed[list], { ...parsed[list][0], ...change }] }),
    );
  };
  const addSentinel = (raw: string) => {
    const [first, ...rest] = JSON.parse(raw);
    const changes = { ip: "198.18.9.9", runid: "f".repeat(40), flags: "s_down,sentinel" };
    return JSON.stringify([first, ...rest, first.map((value, at) => changes[first[at - 1]] ?? value)]);
  };

  it.each([
    ["degraded etcd/MemberListsDiffer", etcd, "e3 members", addEntry("members", { ID: "99", name: "e9" })],
    ["watch assess/MembersDisagree", kafka, "k3 layout", addEntry("brokers", { nodeId: 9, host: "198.18.9.9" })],
    ["watch redis-sentinel/GhostCounted", redisSentinelEngine, "s3 sentinels", addSentinel],
    [
      "critical zookeeper/ServerListsDiffer",
      zookeeper,
      "z3 conf",
      (raw: string) => raw.replace(/^server\.3=.*/gm, "$&\nserver.9=198.18.9.9:2888:3888:participant"),
    ],
  ])("is %s", (finding, engine, which, edit) => {
    expect(listFindingLevels(editView(engine, which, edit).assess())).toContain(finding);
  });
});

it("reports a Cassandra node whose gossip about one peer has stopped", () => {
  const isOther = ({ address }) => !address.endsWith(".133");
  const cluster = editView(cassandra, "cs1 outbound", (raw) => JSON.stringify(JSON.parse(raw).filter(isOther)));
  const seen = cluster.persist(/^cs1$/, "gossip", 60_000).persist(/^cs1$/, "outbound", 60_000).assess();
  expect(listFindingLevels(seen)).toContain("degraded cassandra/Split");
});
