import { describe, expect, it } from "vitest";
import { createMessage } from "../../../contract/i18n/message";
import { hdfs } from "../../../main/engines/hdfs";
import { needsKerberos, parseDiscoveredConfig, parseListeners } from "../../../main/engines/kafka/discovery";
import { applyCustomStopStartCommands } from "../../../main/engines/shared/control/service-control";
import { setInFile, runInShell } from "../../../main/engines/shared/verify/instructions";
import { yarn } from "../../../main/engines/yarn";
import { followProcessDirectory } from "../../../main/fleet/inventory/process-directory";
import { describeDependents } from "../../../main/operations/platform/dependents";
import { interruptsService } from "../../../main/recovery/runner/plan/interruption";
import { deferToManager } from "../../../main/monitor/verify/correction";
import { editCase, type UntypedValue } from "../../support/field-cases";

const underAmbari = 'managed:{"manager":"Ambari","found":{"kind":"systemd","unit":"session-c4.service"}}';
const withOwnCommands = applyCustomStopStartCommands(underAmbari, {
  stopCommand: "/bin/stop",
  startCommand: "/bin/start",
});

describe("files that a manager rewrites", () => {
  it.each([
    ["empty-datanode", "decommission", hdfs],
    ["return-datanode", "recommission", hdfs],
    ["empty-nodemanager", "decommission", yarn],
    ["return-nodemanager", "recommission", yarn],
  ])("are not edited by %s", (action, task, engine) => {
    const listObjections = (settings: object) =>
      editCase(engine, "healthy")
        .set(/./, settings)
        .assess()
        .recoveries.find((one) => one.action === `${engine.id}/${action}`).objections;
    const refusal = createMessage("control/managed-files", { manager: "Ambari", task });
    expect(listObjections({})).not.toContainEqual(refusal);
    expect(listObjections({ control: underAmbari })).toEqual([refusal]);
    expect(listObjections({ control: withOwnCommands })).toEqual([refusal]);
  });

  it("get no correction of their own, unlike a setting that the server stores", () => {
    const cluster = { members: [{ member: "k1", node: "k1", settings: { control: underAmbari } }] };
    const inFile = { steps: [setInFile("k1", "/etc/kafka/server.properties", "a=1")], needsRestart: true };
    const dynamic = { steps: [runInShell("k1", "kafka-configs.sh")], needsRestart: false };
    expect(deferToManager(cluster, "k1", inFile)).toEqual(
      createMessage("verify/correction.managed", { member: "k1", manager: "Ambari" }),
    );
    expect(deferToManager(cluster, "k1", dynamic)).toBe(dynamic);
    expect(deferToManager({ members: [] }, "k1", inFile)).toBe(inFile);
  });
});

it("follows Cloudera Manager's directory to the running process of the same role, and keeps it while none runs", async () => {
  const parent = "/var/run/cloudera-scm-agent/process";
  const saved = {
    member: "nn",
    node: "h1",
    settings: { port: 8020, excludeFile: `${parent}/12-hdfs-NAMENODE/dfs_hosts_exclude.txt` },
  };
  const follow = async (output: string) => {
    const take = ({ processDirectory: probe }: UntypedValue): UntypedValue => {
      const reading = output === "" ? { kind: "not-there" } : { kind: "value", value: probe.parse(output) };
      return Promise.resolve({ processDirectory: { reading: { ...reading, evidence: { id: "x" } } } });
    };
    return (await followProcessDirectory(saved, take, new Map())).settings;
  };
  const moved = { port: 8020, excludeFile: `${parent}/40-hdfs-NAMENODE/dfs_hosts_exclude.txt` };
  expect(
    await follow(
      ["40-hdfs-NAMENODE", "41-hdfs-DATANODE", "42-hdfs-NAMENODE-refresh"].map((one) => `${parent}/${one}\n`).join(""),
    ),
  ).toEqual(moved);
  expect(await follow("")).toEqual(moved);
  expect(
    followProcessDirectory({ ...saved, settings: { excludeFile: "/etc/hadoop/conf/dfs.exclude" } }, null, new Map()),
  ).toBeNull();
});

describe("what relies on a cluster", () => {
  it.each([
    ["healthy", "stop-cluster", "all", true],
    ["healthy", "save-namespace", "active", true],
    ["healthy", "save-namespace", "standby", false],
    ["healthy", "restart-daemon", "standby", false],
    ["healthy", "rolling-restart", "all", false],
  ])("%s: %s of %s interrupts HDFS: %s", (name, action, role, isInterrupted) => {
    const cluster = editCase(hdfs, name);
    const snapshot = cluster.snapshot();
    const target = snapshot.nameNodes.find(({ memberState }) => memberState.kind === role)?.member ?? role;
    const { steps } = cluster.plan(`hdfs/${action}`, target);
    const traits = hdfs.listRecoveryTraits(`hdfs/${action}`);
    expect(steps).not.toEqual([]);
    expect(interruptsService({ traits }, steps, () => cluster.assess().ifGone)).toBe(isInterrupted);
  });

  it("names the processes that were never added, and the hosts that hide theirs", () => {
    const running = (...value: string[]): UntypedValue => ({ kind: "value", value });
    const readings = new Map<string, UntypedValue>([
      ["a", running("hadoop.hbase.regionserver.HRegionServer", "hadoop.hive.metastore.HiveMetaStore")],
      ["b", running("hadoop.hbase.regionserver.HRegionServer")],
      ["c", { kind: "not-there" }],
    ]);
    const saved: UntypedValue = { name: "store", engine: "hbase", members: [{ node: "b" }] };
    const describeFor = (engine: string) =>
      describeDependents({ name: "lake", engine }, [saved], { clusters: [saved] }, readings);
    expect(describeFor("hdfs").map(({ facts }) => facts)).toEqual([
      { name: "lake", names: "store", hasHbase: "true" },
      { name: "lake", servers: "HBase RegionServer (a), Hive metastore (a)", hasHbase: "true" },
      { nodes: "c" },
    ]);
    expect(describeFor("zookeeper")[1].facts["servers"]).toBe("HBase RegionServer (a)");
  });
});

it.each([
  ["listeners=SASL_PLAINTEXT://:6667", true],
  ["listeners=PLAINTEXTSASL://:6667\nline sasl.enabled.mechanisms=GSSAPI", true],
  ["listeners=SASL_SSL://:9093\nline sasl.enabled.mechanisms=GSSAPI,SCRAM-SHA-512", false],
  ["listeners=SASL_SSL://:9093\nline listener.name.sasl_ssl.sasl.enabled.mechanisms=PLAIN", false],
  ["listeners=SSL://:9093", false],
])("Kafka's %j needs Kerberos: %s", (lines, isNeeded) => {
  const configured = parseDiscoveredConfig(`line ${lines}\n`);
  expect(needsKerberos(configured, parseListeners(configured)[0])).toBe(isNeeded);
});
