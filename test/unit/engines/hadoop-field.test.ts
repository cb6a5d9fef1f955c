import { describe, expect, it } from "vitest";
import { formatMessage } from "../../../contract/i18n/format-message";
import { catalogues } from "../../../main/catalogue";
import { hdfs } from "../../../main/engines/hdfs";
import { yarn } from "../../../main/engines/yarn";
import { listOfferedActions } from "../../support/altered";
import { editCase, explainLogLine, listFindingLevels, listBlockerCodes, readAdvice } from "../../support/field-cases";

const setNumbers = (raw: string, values: Record<string, number>) =>
  Object.entries(values).reduce(
    (text, [name, value]) => text.replace(new RegExp(`("${name}" : )-?\\d+`, "g"), `$1${value}`),
    raw,
  );
/** Hides the named fields, including those in JSON that a JMX bean stores as a string. */
const hide = (raw: string, ...names: string[]) =>
  raw.replace(new RegExp(`"(${names.join("|")})(?=\\\\?" ?:)`, "g"), '"Hidden$1');
const withNameNode = (change: (raw: string) => string, name = "healthy") =>
  editCase(hdfs, name, (raw, probe) => (probe === "nameNode" ? change(raw) : raw));
const ok = (body: unknown) => `HTTP/1.1 200 OK\n\n${JSON.stringify(body)}`;

/** One NameNode and three DataNodes. */
const withoutHa = (change = (raw: string) => raw) =>
  editCase(hdfs, "healthy", (raw, probe) =>
    probe === "nameNode"
      ? change(raw)
      : raw.replace(/(failover.enabled<\/name><value>)true/, "$1false").replaceAll("h2:8020", "h1:8020"),
  )
    .keep(/^h1:namenode|datanode/)
    .set(/./, { nameNodeId: "", journalNodes: "", nameDirectories: "/var/lib/hadoop/name" })
    .forget(/./);

describe("HDFS availability", () => {
  const noDataNodes = (raw: string) => raw.replace(/"LiveNodes" : ".*"/, '"LiveNodes" : "{}"');

  it("is critical without any DataNode, and tolerates no DataNode failure", () => {
    const seen = withoutHa(noDataNodes)
      .keep(/namenode/)
      .assess();
    expect(listFindingLevels(seen)).toEqual(["critical hdfs/NoDataNode"]);
    expect(seen.tolerances.at(-1)).toMatchObject({ has: 0, tolerates: -1 });
  });

  it("is critical as soon as all DataNodes are stopped, while the NameNode still lists them", () => {
    expect(
      listFindingLevels(
        withoutHa()
          .kill(/datanode/)
          .assess(),
      ),
    ).toContain("critical hdfs/NoDataNode");
  });

  it("tolerates no more DataNode failures than it has DataNodes", () => {
    const oneNode = (raw: string) => raw.replace(/("LiveNodes" : "\{.*?\}),\\"h.*"/, '$1}"');
    expect(
      withoutHa(oneNode)
        .keep(/namenode/)
        .assess()
        .tolerances.at(-1),
    ).toMatchObject({ has: 1, tolerates: 0 });
  });

  it("warns of unreadable blocks when as many DataNodes are down as there are replicas", () => {
    const twoDown = (change?: (raw: string) => string) =>
      withoutHa(change)
        .set(/./, { replication: 2 })
        .kill(/h[23]:datanode/)
        .assess();
    expect(
      listFindingLevels(twoDown((raw) => setNumbers(raw, { BlocksTotal: 7 }).replace(/(numBlocks\\":)\d+/g, "$17"))),
    ).toContain("unknown hdfs/BlocksUnavailable");
    expect(listFindingLevels(twoDown((raw) => setNumbers(raw, { BlocksTotal: 10 })))).toContain(
      "critical hdfs/BlocksUnavailable",
    );
  });

  it("reports both cluster IDs after the NameNode is reformatted, and offers to adopt the DataNodes, but not to start them", () => {
    const seen = withoutHa(noDataNodes)
      .set(/datanode/, { dataDirectories: "/data/1" })
      .kill(/datanode/)
      .answer(/datanode/, "storedIds", "clusterID=CID-old\n")
      .assess();
    expect(new Set(listFindingLevels(seen))).toEqual(
      new Set(["critical hdfs/NoDataNode", "degraded hdfs/DataNodeOfOtherCluster"]),
    );
    expect(readAdvice(seen)).toContain("CID-old");
    expect(listOfferedActions(seen).filter((one) => one.endsWith("datanode"))).toEqual(
      ["h1", "h2", "h3"].map((host) => `hdfs/adopt-datanodes ${host}:datanode`),
    );
    expect(
      explainLogLine(hdfs, "java.io.IOException: Incompatible clusterIDs in /data/1: namenode clusterID = a"),
    ).toBe("hdfs/log.cluster-id-mismatch");
  });

  it("reports a DataNode that is not monitored", () => {
    expect(
      listFindingLevels(
        withoutHa()
          .keep(/^h[12]/)
          .assess(),
      ),
    ).toEqual(["watch discover/MemberNotMonitored"]);
  });
});

describe("HDFS blocks", () => {
  it("do not count as fully replicated while they are being copied", () => {
    const seen = withNameNode((raw) =>
      setNumbers(raw, { PendingReconstructionBlocks: 5, PendingReplicationBlocks: 5 }),
    ).assess();
    expect(listBlockerCodes(seen, "hdfs/restart-daemon", "h3:datanode")).toEqual(["hdfs/blocks-not-whole"]);
    expect(seen.tolerances[2]?.tolerates).toBe(0);
  });

  it("have no redundancy left in an erasure-coded group of highest priority", () => {
    const seen = withNameNode((raw) =>
      setNumbers(raw, { HighestPriorityLowRedundancyECBlocks: 5, UnderReplicatedBlocks: 5 }),
    ).assess();
    expect([seen.level, seen.tolerances[2]?.tolerates]).toEqual(["degraded", 0]);
  });

  it("prevent decommissioning a DataNode if an erasure coding policy needs all DataNodes", () => {
    const coded = (raw: string) =>
      setNumbers(raw, { TotalECBlockGroups: 4 }).replaceAll("RS-6-3-1024k", "XOR-2-1-1024k");
    const seen = withNameNode(coded, "healthy-two-replicas").assess();
    expect(listBlockerCodes(seen, "hdfs/empty-datanode", "h3:datanode")).toEqual(["hdfs/too-few-for-erasure-coding"]);
  });
});

describe("an observer NameNode", () => {
  const observe = (lagMs: number, transactions: string) =>
    editCase(hdfs, "healthy", (raw, probe, member) => {
      if (probe !== "nameNode") return raw;
      if (member !== "h2:namenode") return raw.replace(/(LastAppliedOrWrittenTxId\\":\\"\d+)/, `$1${transactions}`);
      return setNumbers(raw, { MillisSinceLastLoadedEdits: lagMs }).replace(
        '"State" : "standby"',
        '"State" : "observer"',
      );
    }).assess();

  it("is degraded when it lags", () => {
    expect(listFindingLevels(observe(3_600_000, "999"))).toEqual(["degraded hdfs/StandbyBehind"]);
  });

  it("can be restarted, and blocks a rolling restart only if there is no standby", () => {
    expect(listOfferedActions(observe(0, ""))).toContain("hdfs/restart-daemon h2:namenode");
    expect(listBlockerCodes(observe(0, ""), "hdfs/rolling-restart", "all")).toEqual(["recovery/nobody-takes-over"]);
  });
});

describe("HDFS without high availability", () => {
  it("is healthy, has no JournalNode tolerance, and restarts its NameNode with a warning", () => {
    const seen = withoutHa().assess();
    expect([seen.level, seen.tolerances.length]).toEqual(["ok", 2]);
    expect(listOfferedActions(seen)).toEqual(
      expect.arrayContaining(["hdfs/restart-daemon h1:namenode", "hdfs/rolling-restart all"]),
    );
    expect(withoutHa().plan("hdfs/restart-daemon", "h1:namenode").warnings).toMatchObject([
      { code: "hdfs/warning.only-namenode" },
    ]);
  });

  it("does not restart its NameNode while a DataNode is down", () => {
    const seen = withoutHa()
      .kill(/h3:datanode/)
      .assess();
    expect(listBlockerCodes(seen, "hdfs/restart-daemon", "h1:namenode")).toEqual(["hdfs/would-stay-in-safe-mode"]);
  });

  it("gets no advice about failover when its NameNode is down", () => {
    const seen = withoutHa()
      .kill(/namenode/)
      .assess();
    expect(seen.level).toBe("critical");
    expect(readAdvice(seen)).toContain("only NameNode");
    expect(readAdvice(seen)).not.toMatch(/failover|ZKFC|JournalNode|standby/i);
  });

  it("preserves the advice of a previously stored finding", () => {
    expect(formatMessage(catalogues.en, "en", { code: "hdfs/NameNodeStopped.remedy", facts: {} })).toContain(
      "as a standby",
    );
  });

  it("leaves safe mode only when the disk has free space again", () => {
    const low = () =>
      withoutHa((raw) => raw.replace('"Safemode" : ""', '"Safemode" : "Safe mode is ON. Resources are low on NN."'));
    const free = (kb: number) =>
      low().answer(/namenode/, "freeBytes", `/dev/sda1 1046528 946000 ${kb} 91% /var/lib/hadoop\n`);
    const objections = (one: ReturnType<typeof low>) =>
      listBlockerCodes(one.assess(), "hdfs/leave-safe-mode", "h1:namenode");
    expect([low().fail(/namenode/, ["freeBytes"], "ssh/deadline"), free(528), free(500_000)].map(objections)).toEqual([
      ["hdfs/free-space-unread"],
      ["hdfs/disk-still-low"],
      [],
    ]);
  });

  it("monitors its SecondaryNameNode", () => {
    const bean = { name: "Hadoop:service=SecondaryNameNode,name=SecondaryNameNodeInfo", SoftwareVersion: "3.4.3" };
    const secondary = () =>
      editCase(hdfs, "healthy")
        .set(/h3:journalnode/, { kind: "secondarynamenode" })
        .forget(/./)
        .answer(/h3:journalnode/, "secondary", ok({ beans: [bean] }));
    expect(secondary().assess().members.at(-1)?.role).toMatchObject({ value: "hdfs/role.running" });
    const seen = secondary()
      .kill(/h3:journalnode/)
      .assess();
    expect(listFindingLevels(seen)).toContain("degraded hdfs/SecondaryStopped");
    expect(listOfferedActions(seen)).toContain("hdfs/restart-daemon h3:journalnode");
  });
});

it("is degraded by a long edit log, and warns before a NameNode restarts", () => {
  const cluster = withNameNode((raw) => setNumbers(raw, { TransactionsSinceLastCheckpoint: 400_000_000 }));
  expect(cluster.assess().findings).toMatchObject([{ level: "degraded", facts: { count: 400_000_000 } }]);
  expect(cluster.plan("hdfs/rolling-restart", "all").warnings).toContainEqual(
    expect.objectContaining({ code: "hdfs/warning.slow-start" }),
  );
});

describe("older Hadoop releases", () => {
  it.each([
    ["3.3.4", ["LastHeartbeatResponseTime", "NamenodeHaState"]],
    ["3.2", ["LastHeartbeatResponseTime", "NamenodeHaState", "Version", "ClusterIds", "StorageInfos"]],
    [
      "2.7",
      [
        "BPServiceActorInfo",
        "DatanodeHostname",
        "DataPort",
        "storageType",
        "NNStartedTimeInMillis",
        "PendingReconstructionBlocks",
        "GcTimePercentage",
      ],
    ],
  ])("are healthy and can be restarted without the fields that %s lacks", (_, fields) => {
    const seen = editCase(hdfs, "healthy", (raw) => hide(raw, ...fields)).assess();
    expect(listFindingLevels(seen)).toEqual([]);
    expect(listOfferedActions(seen)).toEqual(
      expect.arrayContaining(["hdfs/rolling-restart all", "hdfs/failover h2:namenode"]),
    );
  });

  it("are read with a NaN among their metrics", () => {
    expect(withNameNode((raw) => raw.replace(/("RpcQueueTimeAvgTime" : )[\d.]+/, "$1NaN")).assess().level).toBe("ok");
  });

  it.each([
    ["serves its metrics", (raw: string) => raw],
    ["redirects", (raw: string) => (raw.includes('"State" : "standby"') ? "HTTP/1.1 307 Temporary Redirect\n\n" : raw)],
  ])("have a healthy YARN without RMInfo, where the standby %s", (_, standby) => {
    const seen = editCase(yarn, "healthy", (raw, probe) =>
      hide(
        probe === "resourceManager" ? standby(raw).replace("name=RMInfo", "name=Other") : raw,
        "ApplicationsRunning",
      ),
    ).assess();
    expect([listFindingLevels(seen), seen.tolerances[0]?.has]).toEqual([[], 2]);
  });
});

it.each([
  ["is written True", (raw: string) => raw.replace(/(failover.enabled<\/name><value>)true/, "$1True")],
  [
    "is in an unread include",
    (raw: string) => raw.replace(/<property><name>dfs.ha.automatic-failover.*/, '<xi:include href="ha.xml"/>'),
  ],
])("reports a dead failover controller if the setting %s", (_, change) => {
  expect(listFindingLevels(editCase(hdfs, "controller-killed", change).assess())).toContain(
    "degraded hdfs/FailoverControllerStopped",
  );
});

describe("YARN", () => {
  const waiting = (more: object) =>
    editCase(yarn, "healthy")
      .answer(
        /resourcemanager/,
        "waiting",
        ok({ apps: { app: [{ id: "a", name: "n", user: "u", queue: "q", elapsedTime: 864e6, ...more }] } }),
      )
      .assess();

  it("uses an application's age as its wait time only if it never ran", () => {
    expect(listFindingLevels(waiting({ launchTime: 0 }))).toEqual(["degraded yarn/ApplicationsWait"]);
    expect([listFindingLevels(waiting({ launchTime: 1 })), listFindingLevels(waiting({}))]).toEqual([[], []]);
  });

  it("is read when the fair scheduler reports negative memory", () => {
    expect(editCase(yarn, "healthy", (raw) => setNumbers(raw, { AvailableMB: -1024 })).assess().level).toBe("ok");
  });

  it("reports a NodeManager that is not monitored", () => {
    expect(
      listFindingLevels(
        editCase(yarn, "healthy")
          .keep(/^y[12]/)
          .assess(),
      ),
    ).toEqual(["watch discover/MemberNotMonitored"]);
  });

  it("gets no advice about failover with one ResourceManager", () => {
    const seen = editCase(yarn, "healthy")
      .keep(/y1:|nodemanager/)
      .set(/./, { resourceManagers: "y1:8088" })
      .kill(/resourcemanager/)
      .assess();
    expect(seen.level).toBe("critical");
    expect(readAdvice(seen)).not.toMatch(/failover|ZooKeeper|standby|other one/i);
  });
});

it("reports a DataNode and a NodeManager that are registered under a loopback address", () => {
  const dataNode = withNameNode((raw) => raw.replace(/(xferaddr\\":\\")[\d.]+/, "$1127.0.1.1"));
  const nodeManager = editCase(yarn, "healthy", (raw) => raw.replace('HostName\\":\\"y3', 'HostName\\":\\"localhost'));
  expect([dataNode, nodeManager].map((cluster) => listFindingLevels(cluster.assess()))).toEqual([
    ["degraded hdfs/AdvertisesLoopback"],
    ["degraded yarn/AdvertisesLoopback"],
  ]);
});

it("still shows the other DataNodes when one has unusable metrics", () => {
  const seen = withNameNode((raw) => raw.replace(/(\\"remaining\\":)\d+/, "$1-1")).assess();
  expect([seen.level, seen.tolerances[2]?.has]).toEqual(["ok", 3]);
});

it("does not stop a DataNode or JournalNode that is shared with another nameservice", () => {
  const seen = editCase(hdfs, "healthy").set(/./, { otherNameNodes: "h9:8020" }).assess();
  expect(listOfferedActions(seen).filter((one) => /datanode|journalnode|rolling/.test(one))).toEqual([]);
  expect(listOfferedActions(seen)).toContain("hdfs/failover h2:namenode");
});
