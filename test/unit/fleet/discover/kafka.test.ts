import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { DiscoveryContext, HostProcess } from "../../../../main/engines/api/discovery";
import { kafkaDiscovery } from "../../../../main/engines/kafka/discovery";
import { createKafkaProbes } from "../../../../main/engines/kafka/reading/probes";
import type { KafkaMemberConfig } from "../../../../main/engines/kafka/settings";
import type { Command, HostSshClient } from "../../../../main/remote/ssh/access";
import { readResponse } from "../../../../tools/record/case";

let folder = "";
/** The output that was sent from the host. */
let reported = "";

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "kafka-"));
  mkdirSync(join(folder, "config"));
  mkdirSync(join(folder, "data"));
  writeFileSync(join(folder, "data", "meta.properties"), "version=1\ncluster.id=ZXZlbmtlZWwta2Fma2EtMQ\nnode.id=1\n");
  writeFileSync(
    join(folder, "config", "server.properties"),
    `# broker
process.roles=broker,controller
node.id = 1
controller.quorum.voters=1@k1:9093,2@k2:9093
controller.listener.names=CONTROLLER
listeners=CLIENTS://:9092,CONTROLLER://k1:9093
listener.security.protocol.map=CLIENTS:SSL,CONTROLLER:PLAINTEXT
ssl.keystore.password=hunter2
sasl.jaas.config=PlainLoginModule required \\
  username="ops" password="hunter2";
log.dirs=${folder}/data
`,
  );
});
afterAll(() => rmSync(folder, { recursive: true }));

async function discovered(): Promise<{
  readonly process: HostProcess;
  readonly settings: KafkaMemberConfig["settings"];
}> {
  // A broker started from its installation directory, as in Kafka's quick start.
  const process: HostProcess = {
    pid: 214,
    parentPid: 1,
    name: "java",
    argv: ["java", "-cp", "/opt/kafka/bin/../libs/*", "kafka.Kafka", "config/server.properties"],
    account: "kafka",
    program: "/usr/bin/java",
    workingDirectory: folder,
    outputFile: "",
    service: { kind: "supervisor", program: "kafka" },
  };
  const access = {
    node: "k1",
    run: ({ argv: [program, ...words] }: Command) => {
      const stdout = execFileSync(program, words, { encoding: "utf8" });
      reported += stdout;
      return Promise.resolve({ stdout });
    },
  } as unknown as HostSshClient;
  const ask = {
    given: { user: "", certFile: "", keyFile: "" },
    processes: () => Promise.resolve([process]),
    call: () => Promise.resolve(readResponse("kafka", "healthy", "k1", "served")),
    describeReason: () => ({ code: "ssh/deadline", facts: {} }),
  } as unknown as DiscoveryContext;
  const { members, problems } = await kafkaDiscovery.detect(access, ask);
  expect(problems).toEqual([]);
  return { process, settings: members[0]?.member.settings as KafkaMemberConfig["settings"] };
}

it("finds a broker's process by strings in its command line, even if it was started with a relative configuration path", async () => {
  const { process, settings } = await discovered();
  const { liveness } = createKafkaProbes({ member: "k1", node: "k1", settings });
  const script = liveness.ask.kind === "read" ? liveness.ask.script : "";
  const wanted = [...script.matchAll(/case \$line in \*'?([^'*]+)'?\*\)/g)].map(([, word = ""]) => word);
  expect(wanted).toHaveLength(2);
  // The shell reads the command line without the NUL bytes between the arguments.
  for (const word of wanted) expect(process.argv.join("")).toContain(word);
});

it("reads only the required settings and sends no password from the host", async () => {
  const { settings } = await discovered();
  expect(settings).toMatchObject({
    nodeId: 1,
    isBroker: true,
    port: 9092,
    tls: true,
    controllerHost: "k1",
    controllerPort: 9093,
    controllerTls: false,
    dataDirectory: `${folder}/data`,
  });
  expect(reported).toContain("meta cluster.id=ZXZlbmtlZWwta2Fma2EtMQ");
  expect(reported).not.toMatch(/hunter2|ops/);
});
