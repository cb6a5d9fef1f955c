import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { cassandra } from "../../../main/engines/cassandra";
import { findCassandraServiceControl } from "../../../main/engines/cassandra/discovery/launch";
import type { HostProcess } from "../../../main/engines/api/discovery";
import { findKafkaServiceControl, findStartScript } from "../../../main/engines/kafka/discovery/launch";
import { detectHadoopServiceControl } from "../../../main/engines/shared/hadoop/launch";
import { mapServerAddressToHost, mapServerPathsToHost } from "../../../main/engines/shared/process/java-process";
import { editCase } from "../../support/field-cases";

function startByHand(words: string, environment: Record<string, string> = {}): HostProcess {
  const argv = ["java", ...words.split(" ")] as const;
  const common = { argv, environment, workingDirectory: "/srv/app" };
  return {
    ...common,
    pid: 7,
    parentPid: 1,
    name: "java",
    account: "ops",
    program: "",
    outputFile: "",
    service: { kind: "plain", ...common },
  };
}

describe("a manually started Hadoop daemon", () => {
  const scripts = {
    configurationDirectory: "/conf",
    isHadoop2: false,
    tool: "/h/bin/hdfs",
    daemonScript: "/h/sbin/hadoop-daemon.sh",
    assigned: ["HDFS_NAMENODE_OPTS"],
  };
  const daemon = startByHand("-Dproc_datanode -Dhadoop.log.file=hadoop-ops-datanode-t1.log DataNode", {
    JAVA_HOME: "/jdk",
    CLASSPATH: "/h/lib/*",
    HADOOP_ENV_PROCESSED: "true",
    HDFS_NAMENODE_OPTS: "-Xmx4g",
    HDFS_DATANODE_OPTS: "-javaagent:/jmx.jar",
    HADOOP_OPTS: "-Djava.library.path=/native -javaagent:/jmx.jar -Dhadoop.log.dir=/logs",
  });

  it("is started by its script, without the variables that the script added to the environment", () => {
    const control = detectHadoopServiceControl(daemon, scripts);
    expect(control).toMatchObject({
      start: ["/h/bin/hdfs", "--config", "/conf", "--daemon", "start", "datanode"],
      workingDirectory: "/srv/app",
    });
    expect(control).toHaveProperty("environment", {
      JAVA_HOME: "/jdk",
      HDFS_DATANODE_OPTS: "-javaagent:/jmx.jar",
      HADOOP_OPTS: "-Djava.library.path=/native",
    });
  });

  it("is started by hadoop-daemon.sh on Hadoop 2", () => {
    expect(detectHadoopServiceControl(daemon, { ...scripts, isHadoop2: true })).toMatchObject({
      start: ["/h/sbin/hadoop-daemon.sh", "--config", "/conf", "start", "datanode"],
    });
  });

  it("keeps its own arguments and class path if there is no script", () => {
    expect(detectHadoopServiceControl(daemon, { ...scripts, tool: "" })).toBe(daemon.service);
  });
});

it.each([
  ["bin/../libs/a.jar", "/srv/app/bin/kafka-server-start.sh"],
  ["./../libs/a.jar", "/srv/app/./kafka-server-start.sh"],
  ["/usr/bin/../share/java/kafka/*", "/usr/bin/kafka-server-start"],
])("starts a broker with the class path %s using %s", (classPath, script) => {
  const broker = startByHand(`-Dkafka.logs.dir=logs -cp ${classPath} kafka.Kafka config/s.properties --override a=b`);
  expect(findKafkaServiceControl(broker, findStartScript(broker))).toMatchObject({
    start: [script, "-daemon", "config/s.properties", "--override", "a=b"],
  });
});

it("starts a Cassandra node by its script with its own properties, but never again as a replacement", () => {
  const words =
    "-Dlogback.configurationFile=logback.xml -Dcassandra-pidfile=/p -Dcassandra.config=file:/c.yaml -Dcassandra.replace_address=192.0.2.1";
  expect(findCassandraServiceControl(startByHand(words), "/c/bin/cassandra")).toMatchObject({
    start: ["/c/bin/cassandra", "-p", "/p", "-Dcassandra.config=file:/c.yaml"],
  });
  expect(findCassandraServiceControl(startByHand(words, { JVM_OPTS: "-Xmx1g" }), "/c/bin/cassandra").kind).toBe(
    "plain",
  );
});

it("maps a container's ports and volumes to its host", () => {
  const container = {
    address: "192.0.2.2",
    ports: [{ port: 9092, host: "", hostPort: 19092 }],
    mounts: [{ source: "/srv/data", destination: "/data" }],
  };
  const server = { ...startByHand("kafka.Kafka"), service: { kind: "container", container } } as never;
  expect([mapServerAddressToHost(server, "kafka", 9092), mapServerAddressToHost(server, "kafka", 9093)]).toEqual([
    { host: "127.0.0.1", port: 19092 },
    { host: "192.0.2.2", port: 9093 },
  ]);
  expect(mapServerPathsToHost(server, "/data/a,/tmp/b")).toBe("/srv/data/a");
});

describe("nodetool", () => {
  /**
   * Runs a plan's first command with a fake nodetool that reports `answerId`, and returns the calls that it received.
   */
  function runFirstStep(action: string, target: string, answerId: (own: string) => string) {
    const folder = mkdtempSync(join(tmpdir(), "nodetool-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const [nodetool, calls] = [join(folder, "nodetool"), join(folder, "calls")];
    const control = `commands:${JSON.stringify({ stop: `${nodetool} stopped`, start: "true", runAs: "cassandra", found: null })}`;
    const { argv } = editCase(cassandra, "healthy").set(/./, { jmxPort: 7299, nodetool, control }).plan(action, target)
      .steps[0].effect.command;
    const own = argv[argv.indexOf(nodetool) - 1];
    writeFileSync(nodetool, `#!/bin/sh\necho "$*" >>${calls}; echo "ID                     : ${answerId(own)}"`, {
      mode: 0o755,
    });
    const { status } = spawnSync(argv[0], argv.slice(1));
    return [status, ...readFileSync(calls, "utf8").trim().split("\n")];
  }

  it("is given the node's JMX port", () => {
    expect(runFirstStep("cassandra/decommission-node", "cs2", (own) => own)).toEqual([
      0,
      "-p 7299 info",
      "-p 7299 decommission",
    ]);
    expect(runFirstStep("cassandra/restart-node", "cs2", (own) => own)).toEqual([
      0,
      "-p 7299 info",
      "-p 7299 drain",
      "stopped",
    ]);
  });

  it("gets the JMX password on standard input, and is not run with one that it cannot read", () => {
    const folder = mkdtempSync(join(tmpdir(), "nodetool-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const nodetool = join(folder, "nodetool");
    const { command } = editCase(cassandra, "healthy")
      .set(/./, { nodetool, jmxUser: "operator" })
      .plan("cassandra/decommission-node", "cs2").steps[0].effect;
    const [program, ...words] = command.argv;
    const hostId = words[words.indexOf(nodetool) - 1];
    writeFileSync(nodetool, `#!/bin/sh\necho "$*"; cat; echo "ID    : ${hostId}"`, { mode: 0o755 });
    const run = (password: string) =>
      spawnSync(program, words, { input: `${password}\n${command.stdin}`, encoding: "utf8" });
    expect(run("a$b\\%s'").stdout).toContain("-p 7199 -u operator -pwf /dev/stdin decommission\noperator a$b\\%s'\n");
    for (const password of ["", "two words"]) expect(run(password)).toMatchObject({ status: 1, stdout: "" });
  });

  it("sends no command if a different node responds", () => {
    expect(runFirstStep("cassandra/decommission-node", "cs2", () => "other")).toEqual([1, "-p 7299 info"]);
    expect(runFirstStep("cassandra/restart-node", "cs2", () => "other")).toEqual([0, "-p 7299 info", "stopped"]);
  });
});
