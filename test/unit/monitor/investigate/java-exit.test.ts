// Exits of Java servers for reasons that no log pattern knows.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { describe, expect, it, onTestFinished } from "vitest";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { catalogues } from "../../../../main/catalogue";
import { cassandra } from "../../../../main/engines/cassandra";
import { flink } from "../../../../main/engines/flink";
import { hdfs } from "../../../../main/engines/hdfs";
import { kafka } from "../../../../main/engines/kafka";
import { spark } from "../../../../main/engines/spark";
import { yarn } from "../../../../main/engines/yarn";
import { zookeeper } from "../../../../main/engines/zookeeper";
import { replayCase } from "../../../../tools/record/case";
import { createServer, diagnoseFinding } from "../../../support/inquiry";
import "../../../../tools/setup/all-engines";

const time = "2026-12-30 06:52:43,395";
const root = "java.security.UnrecoverableKeyException: failed to decrypt safe contents entry";
const trace = `java.io.IOException: keystore password was incorrect
\tat sun.security.pkcs12.PKCS12KeyStore.engineLoad(PKCS12KeyStore.java:2159)
Caused by: ${root}
\t... 12 more`;
const format = (message) => formatMessage(catalogues.en, "en", message);

describe.each([
  ["hdfs", hdfs, "DataNodeStopped", `${time} ERROR DataNode: Exception in secureMain`],
  ["yarn", yarn, "NodeManagerStopped", `${time} ERROR NodeManager: Error starting NodeManager`],
  ["spark", spark, "DaemonStopped", 'Exception in thread "main" org.apache.spark.SparkException: SSL'],
  [
    "flink",
    flink,
    "JobManagerStopped",
    `${time} ERROR Entrypoint [] - Fatal error occurred in the cluster entrypoint.`,
  ],
  ["kafka", kafka, "ServerStopped", `[${time}] ERROR Exiting Kafka due to fatal exception during startup.`],
  ["zookeeper", zookeeper, "ServerStopped", `${time} - ERROR [main] - Unexpected exception, exiting abnormally`],
  [
    "cassandra",
    cassandra,
    "NodeStopped",
    `ERROR [main] ${time} Daemon.java:887 - Exception encountered during startup`,
  ],
])("%s", (id, engine, name, heading) => {
  function diagnose(log) {
    const files = { directories: [], configuration: ["/etc/old.conf", "/etc/new.conf"] };
    return diagnoseFinding(
      engine,
      { code: `${id}/${name}`, subject: { kind: "member", member: "a" } },
      {
        servers: [createServer("a", { files })],
        snapshot: engine.open((one) => one.reading.snapshot(replayCase(one, "healthy"))),
        logs: { a: log },
        respond: ({ command }) =>
          command.argv.includes("/etc/new.conf") ? "9000\n8000 /etc/old.conf\n8900 /etc/new.conf\n" : undefined,
      },
    );
  }

  it("gives the innermost exception, and the file that was edited last", async () => {
    const { causes } = await diagnose(`${heading}\n${trace}`);
    expect(causes.map(({ message }) => format(message))).toEqual([`a ended with this error: ${root}`]);
    expect(causes[0].quotes.at(-1).text).toContain("keystore password was incorrect");
    expect(format(causes[0].repair)).toMatch(/^Correct what the error names, then start a\. .* \/etc\/new\.conf, at /);
  });

  it.each([
    ["Unrecognized option: --add-exports\nError: Could not create the Java Virtual Machine.", "--add-exports"],
    ["Invalid thread stack size: -Xss1q\nError: Could not create the Java Virtual Machine.", "-Xss1q"],
    ["Error occurred during initialization of VM\nagent library failed to init: instrument", "agent library"],
  ])("gives the JVM's own complaint, and not the error of an earlier run: %s", async (complaint, reason) => {
    const { causes } = await diagnose(`${heading}\n${trace}\n${complaint}`);
    expect(causes).toHaveLength(1);
    expect(JSON.stringify(causes)).toContain(reason);
    expect(JSON.stringify(causes)).not.toContain("keystore");
  });

  if (id === "kafka")
    it("gives the error of the start, and not that of the clean-up after it", async () => {
      const second = "java.util.concurrent.ExecutionException: a publisher is not installed";
      const { causes } = await diagnose(
        `[${time}] ERROR [BrokerServer id=3] Fatal error during broker startup. Prepare to shutdown\n${trace}
[${time}] ERROR [BrokerServer id=3] Fatal error during broker shutdown.\n${second}\n${heading}\n${second}`,
      );
      expect(causes.map(({ message }) => format(message))).toEqual([`a ended with this error: ${root}`]);
    });

  // ZooKeeper logs nothing on SIGTERM.
  for (const { sample } of engine.open(({ health }) => health.logs.marks.filter(({ mark }) => mark === "stop-request")))
    it("takes a request to stop for a shutdown, even if it is logged as an error", async () => {
      const stamp = heading.includes(`[${time}]`) ? `[${time}]` : time;
      const { causes } = await diagnose(`${stamp} ERROR Daemon: ${sample}`);
      expect(causes).toMatchObject([{ message: { code: "investigate/shut-down" } }]);
    });

  it("does not blame an error that the server may have survived", async () => {
    const { causes, lastErrors } = await diagnose(`${time} ERROR Reloader: Cannot reload the keystore\n${trace}`);
    expect(causes).toEqual([]);
    expect(lastErrors.at(-1).text).toContain(root);
  });
});

describe("a DataNode's configuration", () => {
  function diagnose(settings, log) {
    const directory = mkdtempSync(`${tmpdir()}/java-exit-`);
    onTestFinished(() => rmSync(directory, { recursive: true }));
    writeFileSync(`${directory}/settings`, settings);
    const files = { directories: [], configuration: [`${directory}/absent`, `${directory}/settings`] };
    return diagnoseFinding(
      hdfs,
      { code: "hdfs/DataNodeStopped", subject: { kind: "member", member: "a" } },
      {
        servers: [createServer("a", { files })],
        snapshot: hdfs.open((one) => one.reading.snapshot(replayCase(one, "healthy"))),
        logs: { a: log },
        respond: ({ command: { argv } }) => execFileSync(argv[0], argv.slice(1), { encoding: "utf8" }),
      },
    );
  }

  it.each([
    ["<name>a</name>\n<value>1.5g</value>", "investigate/not-a-number", "2"],
    ["# a=1.5g\nb=125g\nc = 1.5g", "investigate/not-a-number", "3"],
    ["a: 1.5g\nb: 1.5g", "investigate/java-failure", undefined],
  ])("is searched for a rejected number: %j", async (settings, code, line) => {
    const log = `${time} ERROR DataNode: Exception in secureMain\njava.lang.NumberFormatException: For input string: "1.5g"\n\tat org.apache.DataNode.main(DataNode.java:3)`;
    const [{ message }] = (await diagnose(settings, log)).causes;
    expect([message.code, message.facts.line]).toEqual([code, line]);
  });

  it("is quoted with the place at which the XML is malformed", async () => {
    const log = `${time} ERROR org.apache.hadoop.conf.Configuration: error parsing conf hdfs-site.xml
com.ctc.wstx.exc.WstxParsingException: Unexpected close tag </propery>; expected </property>.
 at [row,col,system-id]: [3,77,"file:/etc/hadoop/hdfs-site.xml"]
\tat com.ctc.wstx.sr.StreamScanner.constructWfcException(StreamScanner.java:621)`;
    expect((await diagnose("", log)).causes[0].quotes.at(-1).text).toContain("[3,77,");
  });
});
