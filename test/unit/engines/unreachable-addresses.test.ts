// Members that advertise an address that their host does not have, rebuilt from the recordings of healthy clusters.
import { describe, expect, it } from "vitest";
import { cassandra } from "../../../main/engines/cassandra";
import { etcd } from "../../../main/engines/etcd";
import { flink } from "../../../main/engines/flink";
import { hdfs } from "../../../main/engines/hdfs";
import { kafka } from "../../../main/engines/kafka";
import { mysql } from "../../../main/engines/mysql";
import { patroni } from "../../../main/engines/postgresql/patroni";
import { redisClusterEngine } from "../../../main/engines/redis/cluster";
import { redisReplicationEngine } from "../../../main/engines/redis/replication";
import { redisSentinelEngine } from "../../../main/engines/redis/sentinel";
import { yarn } from "../../../main/engines/yarn";
import { zookeeper } from "../../../main/engines/zookeeper";
import { editCase, listFindingLevels, readAdvice } from "../../support/field-cases";

const announce = (engine, who: RegExp, host: string) =>
  editCase(engine, "healthy").answer(
    who,
    "announcedAddress",
    JSON.stringify(["replica-announce-ip", host, "replica-announce-port", "0"]),
  );
const replaceIn = (engine, probe: string, from: RegExp) => (host: string) =>
  editCase(engine, "healthy", (raw, name) => (name === probe ? raw.replace(from, host) : raw));

const hourMs = 3_600_000;
const registerNodeManager = (host: string, ageMs: number) =>
  editCase(yarn, "healthy")
    .age(/^y2:nodemanager$/, ageMs)
    .answer(/^y2:nodemanager$/, "nodeId", `HTTP/1.1 200 OK\n\n{"nodeInfo":{"id":"${host}:8041"}}`);

const container = {
  runtime: "docker",
  id: "1f",
  name: "db-2",
  image: "db",
  runAs: "",
  user: "0:0",
  restartPolicy: "no",
  canUpdatePolicy: true,
  isRemovedOnStop: false,
  composeProject: "",
  mounts: [],
  mountMarks: [],
  networkMode: "bridge",
  address: "172.17.0.2",
  ports: [],
};

const cases = [
  {
    setting: "report_host",
    who: /^ma2$/,
    port: 3306,
    advertise: (host: string) =>
      editCase(mysql, "healthy", (raw) => raw.replace(/(?<="report_host","Value":")198\.18\.\d+\.172/, host)),
  },
  {
    setting: "postgresql.connect_address",
    who: /^t3$/,
    port: 5432,
    advertise: replaceIn(patroni, "cluster", /(?<="host": ")198.18.2.43/),
  },
  {
    setting: "restapi.connect_address",
    who: /^t3$/,
    port: 8008,
    advertise: replaceIn(patroni, "cluster", /198.18.2.43(?=:8008)/),
  },
  {
    setting: "cluster-announce-ip",
    who: /^r2$/,
    port: 6379,
    advertise: replaceIn(redisClusterEngine, "nodes", /198.18.0.12(?=:)/),
  },
  {
    setting: "replica-announce-ip",
    who: /^g2$/,
    port: 6379,
    advertise: (host: string) => announce(redisReplicationEngine, /^g2$/, host),
  },
  {
    setting: "replica-announce-ip",
    who: /^s1:6379$/,
    port: 6379,
    advertise: (host: string) => announce(redisSentinelEngine, /^s1:6379$/, host),
  },
  {
    setting: "--advertise-client-urls",
    who: /^e2$/,
    port: 2379,
    advertise: replaceIn(etcd, "members", /198.18.0.62(?=:2379)/),
  },
  { setting: "--peer-urls", who: /^e2$/, port: 2380, advertise: replaceIn(etcd, "members", /198.18.0.62(?=:2380)/) },
  {
    setting: "advertised.listeners",
    who: /^k2$/,
    port: 9092,
    advertise: replaceIn(kafka, "layout", /(?<="nodeId":2,"host":")[^"]+/),
  },
  {
    setting: "advertised.listeners",
    who: /^k3$/,
    port: 19092,
    advertise: (host: string) => {
      const configs = [{ name: "advertised.listeners", value: `EXTERNAL://${host}:19092` }];
      return editCase(kafka, "healthy")
        .age(/^k3$/, hourMs)
        .answer(/^k3$/, "misadvertised", JSON.stringify({ results: [{ errorCode: 0, configs }] }));
    },
  },
  {
    setting: "broadcast_rpc_address",
    who: /^cs2$/,
    port: 9042,
    advertise: (host: string) =>
      editCase(cassandra, "healthy", (raw) => raw.replace(/(?<="(?:rpc|native)_address": ")198.18.0.132/, host)),
  },
  {
    setting: "broadcast_rpc_address",
    who: /^cs3$/,
    port: 9042,
    advertise: (host: string) =>
      editCase(cassandra, "healthy")
        .age(/^cs3$/, hourMs)
        .answer(/^cs3$/, "options", JSON.stringify([{ name: "broadcast_rpc_address", value: host }])),
  },
  {
    setting: "dfs.datanode.hostname",
    who: /^h3:datanode$/,
    port: 9866,
    hostAddress: "198.18.1.73",
    advertise: (host: string) =>
      editCase(hdfs, "healthy", (raw) => raw.replace(/h3(?=:9866)|(?<="DatanodeHostname" : ")h3/g, host)),
  },
  {
    setting: "jobmanager.rpc.address",
    who: /^f2:jobmanager$/,
    port: 6123,
    advertise: (host: string) =>
      editCase(flink, "healthy", (raw, probe, member) =>
        probe === "configuration" && member === "f2:jobmanager"
          ? raw.replace(/(?<=rpc.address","value":")f2/, host).replace(/(?<=rpc.port","value":")\d+/, "6123")
          : raw,
      ),
  },
  {
    setting: "yarn.nodemanager.hostname",
    who: /^y2:nodemanager$/,
    port: 8041,
    advertise: (host: string) => registerNodeManager(host, hourMs),
  },
];

describe.each(cases)(
  "$setting of $who",
  ({ setting, who, port, advertise, hostAddress: ownAddress = "198.18.9.1" }) => {
    const simulate = (host: string, outcome: string, hostAddress = ownAddress) =>
      advertise(host)
        .answer(who, "hostAddresses", `address ${ownAddress}\naddress ${hostAddress}\n`)
        .answer(who, "advertisedAddresses", `${host}:${port} ${outcome}\n`);
    const finding = expect.stringMatching(/^watch .*\/AdvertisedAddressUnreachable$/);

    it.each([
      ["198.18.9.9", "no-route", "no route"],
      ["198.18.9.9", "refused", "is refused"],
      ["198.18.9.9", "unanswered", "nothing answers"],
      ["old.invalid", "unresolved", "does not resolve"],
    ])("is reported if the test of %s ends with %s", (host, outcome, text) => {
      const seen = simulate(host, outcome).assess();
      expect(listFindingLevels(seen)).toEqual([finding]);
      expect(seen.level).toBe("watch");
      expect(readAdvice(seen)).toMatch(new RegExp(`${host}:${port}.*${text}[^]*${setting}`));
    });

    it.each(["connected", "unknown"])("may be a NAT address whose test ends with %s", (outcome) => {
      expect(simulate("198.18.9.9", outcome).assess().level).toBe("ok");
    });

    it("is no longer reported once the host has the address", () => {
      expect(simulate("198.18.9.9", "no-route", "198.18.9.9").assess().level).toBe("ok");
    });

    it("is no longer reported once the member advertises another address", () => {
      const cluster = simulate("198.18.9.8", "").answer(who, "advertisedAddresses", `198.18.9.9:${port} no-route\n`);
      expect(cluster.assess().level).toBe("ok");
    });

    it("is not blamed while the member is stopped", () => {
      expect(listFindingLevels(simulate("198.18.9.9", "refused").kill(who).assess())).not.toContainEqual(finding);
    });

    it("may be a name that resolves only inside a container network", () => {
      const cluster = simulate("db-2", "unresolved").set(who, {
        control: `container:${JSON.stringify({ container })}`,
      });
      expect(listFindingLevels(cluster.assess())).not.toContainEqual(finding);
    });
  },
);

describe("a replica of a Sentinel deployment that announces a dead address", () => {
  const dead = { ip: "198.18.9.9", runid: "", flags: "s_down,slave,disconnected" };
  const simulate = (keepsOldEntry: boolean, entry = dead) =>
    editCase(redisSentinelEngine, "healthy", (raw, probe) => {
      if (probe === "info") return raw.replace("ip=198.18.2.22,", "ip=198.18.9.9,");
      if (probe !== "replicas") return raw;
      const entries = JSON.parse(raw).flatMap((fields: string[]) => {
        if (!fields.includes("198.18.2.22:6379")) return [fields];
        const edited = fields.map((value, at) => (at % 2 === 1 ? (entry[fields[at - 1]!] ?? value) : value));
        return keepsOldEntry ? [fields, edited] : [edited];
      });
      return JSON.stringify(entries);
    }).assess();

  it("is degraded, because the sentinels cannot promote it", () => {
    expect(listFindingLevels(simulate(false))).toContain("degraded redis-sentinel/ReplicaNeverReached");
  });

  it("is only watched while the sentinels reach it at its earlier address", () => {
    expect(listFindingLevels(simulate(true))).toEqual(["watch redis-sentinel/GhostCounted"]);
  });

  it("is only watched if the sentinels have reached it before, as after a restart", () => {
    expect(simulate(false, { ...dead, runid: "a".repeat(40) }).level).toBe("watch");
  });
});

it("ignores the port that a NodeManager reported before its restart", () => {
  const seen = registerNodeManager("y2", -hourMs)
    .answer(/^y2:nodemanager$/, "hostAddresses", "address 198.18.9.1\n")
    .answer(/^y2:nodemanager$/, "advertisedAddresses", "y2:8041 refused\n")
    .assess();
  expect(seen.level).toBe("ok");
});

describe("the address under which a DataNode is registered", () => {
  const simulate = (addresses: string) => editCase(hdfs, "healthy").answer(/^h3:datanode$/, "hostAddresses", addresses);

  it("is reported if the host no longer has it", () => {
    const seen = simulate("address 198.18.9.1\n").assess();
    expect(listFindingLevels(seen)).toEqual(["watch hdfs/DataNodeAddressOutdated"]);
    expect(readAdvice(seen)).toContain("h3:datanode is registered under 198.18.1.73");
  });

  it.each(["address 198.18.9.1\naddress 198.18.1.73\n", ""])("is not reported if the host lists %j", (addresses) => {
    expect(simulate(addresses).assess().level).toBe("ok");
  });

  it("may be that of a container", () => {
    const cluster = simulate("address 198.18.9.1\n").set(/^h3:datanode$/, {
      control: `container:${JSON.stringify({ container })}`,
    });
    expect(listFindingLevels(cluster.assess())).toEqual([]);
  });
});

describe("the line of a ZooKeeper server", () => {
  const simulate = (who: RegExp, host: string) =>
    editCase(zookeeper, "healthy", (raw, _probe, member) =>
      who.test(member) ? raw.replaceAll("198.18.0.53", host) : raw,
    ).answer(/^z3$/, "hostAddresses", "address 198.18.0.53\n");

  it("is reported if one peer still has an old address", () => {
    const seen = simulate(/^z1$/, "198.18.9.9").assess();
    expect(listFindingLevels(seen)).toEqual(["watch zookeeper/PeerAddressOutdated"]);
    expect(readAdvice(seen)).toMatch(/z1 lists z3 at 198.18.9.9.*198.18.0.53[^]*server.3/);
  });

  it.each([
    ["a name on one peer", /^z1$/, "z3.example.org"],
    ["a NAT address on all peers", /^z[12]$/, "198.18.9.9"],
    ["a wildcard on the server itself", /^z3$/, "0.0.0.0"],
  ])("may have %s", (_, who, host) => {
    expect(simulate(who, host).assess().level).toBe("ok");
  });

  it("is reported if the server's own line leads nowhere", () => {
    const cluster = simulate(/^z/, "198.18.9.9").answer(/^z3$/, "advertisedAddresses", "198.18.9.9:3888 no-route\n");
    expect(listFindingLevels(cluster.assess())).toEqual(["watch zookeeper/AdvertisedAddressUnreachable"]);
  });
});
