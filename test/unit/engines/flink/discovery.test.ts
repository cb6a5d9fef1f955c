import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { mergeDiscovery } from "../../../../main/fleet/discover/merge";
import { flinkDiscovery } from "../../../../main/engines/flink/discovery";
import {
  buildReadConfigurationScript,
  parseConfigurationOutput,
} from "../../../../main/engines/flink/discovery/configuration";
import { detectFlinkServiceControl } from "../../../../main/engines/flink/discovery/launch";
import { formatStorage } from "../../../../main/engines/flink/discovery/query";
import { generalizeLogFiles } from "../../../../main/engines/flink/discovery/standalone";
import { flinkLogs } from "../../../../main/engines/flink/health/logs";
import { buildLogQueries } from "../../../../main/monitor/logs/log-queries";
import { getOption, readHighAvailability } from "../../../../main/engines/flink/reading/options";
import { flinkMainClasses } from "../../../../main/engines/flink/settings";

function readConfiguration(files, args = []) {
  const home = mkdtempSync(join(tmpdir(), "evenkeel-flink-"));
  onTestFinished(() => rmSync(home, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), text);
  }
  const output = execFileSync("/bin/sh", ["-c", buildReadConfigurationScript(), "sh", "0", `${home}/conf`, home], {
    encoding: "utf8",
  });
  const process = { argv: ["java", "-Drest.port=1", flinkMainClasses.session, ...args] };
  return { output, ...parseConfigurationOutput(process, output) };
}

describe("the configuration", () => {
  it("is read from nested and dotted keys of config.yaml, and its secrets stay on the host", () => {
    const { options, output } = readConfiguration({
      "conf/config.yaml": `s3:
  secret-key: hunter2
security.ssl:
  rest: { enabled: true, keystore-password: hunter2 }
rest:
  bind-address: localhost # only here
  bind-port: "8080-8090"
high-availability:
  type: ZOOKEEPER
  zookeeper.quorum: 'z1:2181, z2:2181/apps'
  zookeeper:
    path:
      root: /streaming/
  cluster-id: orders
`,
    });
    expect(output).not.toContain("hunter2");
    expect(["restTls", "restBindHost", "restBindPort"].map((name) => getOption(options, name))).toEqual([
      "true",
      "localhost",
      "8080-8090",
    ]);
    expect(readHighAvailability(options)).toMatchObject({
      highAvailability: "zookeeper",
      zooKeepers: "z1:2181,z2:2181",
      electionPath: "/apps/streaming/orders",
    });
  });

  it("is read from a flink-conf.yaml that is not valid YAML, with the names of Flink 1.14", () => {
    const { options, output, isRead } = readConfiguration({
      "conf/flink-conf.yaml": `env.java.opts: "-Da=b" -Dpassword=hunter2
rest.port: 8081
#rest.port: 1
  rest.port: 18581 # moved
high-availability: zookeeper
high-availability.zookeeper.quorum: z1
state.checkpoints.dir: s3://key:hunter2@bucket/checkpoints
`,
    });
    expect([isRead, output.includes("hunter2"), getOption(options, "restBindPort")]).toEqual([true, false, "18581"]);
    expect(readHighAvailability(options).electionPath).toBe("/flink/default");
  });

  it.each([
    ["1.20.5", "1111"],
    ["2.3.0", "2222"],
  ])("comes from the file that Flink %s uses if both exist", (version, port) => {
    const files = {
      "conf/flink-conf.yaml": "rest.port: 1111\n",
      "conf/config.yaml": "rest.port: 2222\n",
      [`lib/flink-dist-${version}.jar`]: "",
    };
    expect(getOption(readConfiguration(files).options, "restBindPort")).toBe(port);
  });

  it("is overridden by the program's arguments, but not by the JVM's", () => {
    const files = {
      "conf/config.yaml": "jobmanager.rpc.address: a1\nrest.port: 8081\n",
      "conf/masters": "a1:8081\n# old\na2:8081",
      "conf/workers": "rack1/a3\n",
    };
    const { options, listedHosts } = readConfiguration(files, [
      "-D",
      "high-availability.cluster-id=x",
      "-Dtaskmanager.host=t",
      "--host",
      "a2",
    ]);
    expect(["clusterId", "taskManagerHost", "rpcHost", "restBindPort"].map((name) => getOption(options, name))).toEqual(
      ["x", "t", "a2", "8081"],
    );
    expect(listedHosts).toEqual(["a1", "a2", "a3"]);
  });

  it("is not taken to be the default one if no file can be read", () => {
    expect(readConfiguration({ "conf/masters": "a1" }).isRead).toBe(false);
  });
});

describe("a process that no service manager controls", () => {
  function detect(mainClass, args, extra = {}) {
    const argv = ["java", "-Dlog.file=/opt/f/log/flink-0.log", mainClass, ...args, "--configDir", "/opt/f/conf"];
    const service = { kind: "plain", argv, workingDirectory: "/", environment: { JVM_ARGS: "-Xmx1g" }, ...extra };
    const process = { argv, service, outputFile: "/opt/f/log/flink-0.out" };
    return detectFlinkServiceControl(process, { directory: "/opt/f/conf", home: "/opt/f", hasStartScripts: true });
  }

  it("is started by Flink's script with its own arguments, but without those that the script computes", () => {
    const args = [
      "-D",
      "jobmanager.memory.heap.size=1b",
      "-D",
      "rest.port=1",
      "--executionMode",
      "cluster",
      "--host",
      "a2",
      "--webui-port",
      "8082",
    ];
    expect(detect(flinkMainClasses.session, args)).toMatchObject({
      kind: "script",
      start: ["/opt/f/bin/jobmanager.sh", "start", "a2", "8082", "-D", "rest.port=1"],
      stop: null,
    });
  });

  it("is started directly and recognized by its log file if the host has another one of its kind", () => {
    expect(detect(flinkMainClasses.taskManager, [], { hasTwin: true })).toMatchObject({
      kind: "plain",
      match: ["-Dlog.file=/opt/f/log/flink-0.log"],
    });
  });
});

it("stores only the file systems of the checkpoint directories, without credentials", () => {
  const directories = { checkpointDirectory: "hdfs:///flink", highAvailabilityDirectory: "s3://key:secret@bucket/ha" };
  expect(formatStorage(directories, ["hdfs://ns1/a/chk-1", "hdfs://ns1/b/chk-2", ""])).toBe(
    "hdfs://,hdfs://ns1,s3://bucket",
  );
});

it("updates a saved YARN application from its resubmission, never from another application on the same ResourceManager", () => {
  const describeApplication = (applicationId, applicationName) => ({
    engine: "flink",
    nodes: [],
    members: [
      {
        member: "rm:flink",
        node: "rm",
        settings: {
          kind: "application",
          port: 8088,
          account: "flink",
          followsName: true,
          applicationId,
          applicationName,
        },
      },
    ],
  });
  const [saved, other] = [
    describeApplication("application_1_1", "orders"),
    describeApplication("application_1_2", "clicks"),
  ];
  const findId = (found) =>
    mergeDiscovery(saved, found, flinkDiscovery.scoreMatch).cluster.members.map(
      ({ settings }) => settings.applicationId,
    );
  expect(findId([other])).toEqual(["application_1_1"]);
  expect(findId([other, describeApplication("application_1_3", "orders")])).toEqual(["application_1_3"]);
});

it.each([
  [{ rpcPort: 6123 }, { rpcPort: 6124 }],
  [{ electionPath: "/flink/orders" }, { electionPath: "/flink/clicks" }],
])("follows the JobManager with %j when it swaps its REST port with another cluster's", (own, other) => {
  const describeCluster = (identity, port) => ({
    engine: "flink",
    nodes: [],
    members: [{ member: "a1:jobmanager", node: "a1", settings: { kind: "jobmanager", port, ...identity } }],
  });
  const { cluster } = mergeDiscovery(
    describeCluster(own, 8081),
    [describeCluster(other, 8081), describeCluster(own, 8082)],
    flinkDiscovery.scoreMatch,
  );
  expect(cluster.members).toMatchObject([{ settings: { ...own, port: 8082 } }]);
});

it("reads the newest log of a process whose log number rises, but keeps the numbers of two TaskManagers", () => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-flink log-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const getPath = (name) => join(directory, `flink-rt-${name}-a-1.log`);
  const twins = ["taskexecutor-0", "taskexecutor-1"].map(getPath);
  const [logFile, ...others] = generalizeLogFiles([getPath("standalonesession-0"), ...twins]);
  expect(others).toEqual(twins);
  for (const [number, seconds] of [
    [0, 100],
    [10, 300],
    [2, 200],
  ]) {
    writeFileSync(getPath(`standalonesession-${number}`), `log ${number}\n`);
    utimesSync(getPath(`standalonesession-${number}`), seconds, seconds);
  }
  const [source] = flinkLogs.sources({ settings: { kind: "jobmanager", logFile, control: "" } });
  const [{ command, read }] = buildLogQueries(source, 10, null);
  const output = execFileSync(command.argv[0], command.argv.slice(1), { encoding: "utf8" });
  expect(read(output)).toMatchObject({ text: "log 10\n", position: expect.stringMatching(/:7$/) });
});
