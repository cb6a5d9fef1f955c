import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { cassandraDiscovery } from "../../../../main/engines/cassandra/discovery";
import type { EngineDiscovery } from "../../../../main/engines/api/discovery";
import { etcdDiscovery } from "../../../../main/engines/etcd/discovery";
import { hdfsDiscovery } from "../../../../main/engines/hdfs/discovery";
import { kafkaDiscovery } from "../../../../main/engines/kafka/discovery";
import {
  readPatroniConfigScript,
  parsePatroniConfig as parsePatroni,
} from "../../../../main/engines/postgresql/patroni/discovery/configuration";
import { parseFilteredYaml } from "../../../../main/engines/shared/config-files/yaml";
import { buildYamlFilter } from "../../../../main/engines/shared/config-files/yaml-filter";
import { parseHadoopConfiguration } from "../../../../main/engines/shared/hadoop/configuration";
import { buildSiteXmlFilterScript } from "../../../../main/engines/shared/hadoop/site-filter";
import { zookeeperDiscovery } from "../../../../main/engines/zookeeper/discovery";
import type { Command } from "../../../../main/remote/ssh/access";

/** In file contents and arguments, `@` is replaced by the folder's path. */
function writeFiles(files: Record<string, string>) {
  const folder = mkdtempSync(join(tmpdir(), "config-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text.replaceAll("@/", `${folder}/`));
  }
  return folder;
}

/**
 * Runs the real discovery scripts on these files. The server does not respond, so every setting comes from the files.
 */
async function discover(
  discovery: EngineDiscovery,
  name: string,
  argv: string[],
  files: Record<string, string>,
  isRoot = false,
) {
  const folder = writeFiles(files);
  let sent = "";
  const run = ({ argv: [program, ...words] }: Command) => {
    const stdout = execFileSync(program, words, { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });
    sent += stdout;
    return Promise.resolve({ stdout, stderr: "", ending: { kind: "exited", code: 0 } });
  };
  const server = {
    pid: process.pid,
    parentPid: 1,
    name,
    argv: argv.map((word) => word.replaceAll("@/", `${folder}/`)),
    account: "ops",
    program: "",
    workingDirectory: folder,
    outputFile: "",
    service: { kind: "supervisor", program: name },
  };
  const ask = {
    address: "127.0.0.1",
    addresses: [],
    given: { user: "", certFile: "", keyFile: "" },
    processes: () => Promise.resolve([server]),
    call: () => Promise.reject(new Error("no answer")),
    describeReason: () => ({ code: "probe/not-told", facts: {} }),
  };
  const state = () => ({ state: "ready", account: "ops", isRoot });
  const found = await discovery.detect({ node: "n1", run, state, ready: async () => {} } as never, ask as never);
  expect(sent).not.toContain("hunter2");
  return { ...found, folder, settings: found.members[0]?.member.settings };
}

describe("the YAML filter", () => {
  const filter = (input: string) =>
    execFileSync("/bin/sh", ["-c", buildYamlFilter("file", { values: ["host"], sections: ["db"] })], {
      input,
      encoding: "utf8",
    });

  it.each([
    ["flow style", "db: {password: hunter2, host: h1, other: [hunter2, {a: hunter2}]}"],
    ["JSON", '{"db":{"password":"hunter2\\", host: hunter2","host":"h1"}}'],
    ["flow style over several lines", "db: {\n  host: h1,\n  password:\n    hunter2\n    hunter2, hunter2\n}"],
    ["a literal block", "db:\n  password: |\n    host: hunter2\n\n    hunter2\n  host: h1"],
    ["a folded block in a list", "db:\n  keys:\n  - >-\n    host: hunter2\n  host: >-\n    h1"],
    ["a quoted scalar over several lines", "db:\n  password: 'it''s\n    host: hunter2'\n  host: h1"],
    ["a plain scalar over several lines", 'db:\n  password: a\n    "hunter2\n    - hunter2\n  host: h1'],
    ["a comment", "db:\n  # host: hunter2\n  host: h1 # hunter2"],
    ["an explicit key", "db:\n  host: h1\n  ? password\n  : hunter2"],
    ["a key", "db:\n  host: h1\n  hunter2: x"],
    ["an anchor and a tag", "a: &hunter2 !!str hunter2\nb: &h h1\ndb: {password: *hunter2, host: *h}"],
    ["a merged map", "base: &base\n  host: h1\n  password: hunter2\ndb:\n  <<: *base"],
    [
      "a file with CRLF and a document marker",
      "\uFEFF---\r\ndb:\r\n    password: hunter2\r\n    host:\r\n      h1\r\n",
    ],
  ])("withholds a secret in %s and returns the requested value", (_, text) => {
    const sent = filter(text);
    expect(sent).not.toContain("hunter2");
    expect(parseFilteredYaml("file", sent).text("db", "host")).toBe("h1");
  });

  it("removes credentials from a requested URL", () => {
    expect(filter("host: https://ops:hunter2@h1:2379")).toBe("file host: https://h1:2379\n");
  });

  it("reports a file that is not YAML", () => {
    expect(parseFilteredYaml("file", filter("db: {host: h1")).isValid).toBe(false);
  });
});

it("reads Patroni's YAML with any indentation, and later files of a directory win", () => {
  const folder = writeFiles({
    "a.yml": `scope: old
restapi:
    listen: 0.0.0.0:8009
    authentication: {password: hunter2, username: ops}
etcd3:
    hosts: [e1:2379, e2]
    password: >
        hunter2
postgresql:
    connect_address: t1:5433
    data_dir: /data/pg # ssd
    parameters: {unix_socket_directories: /tmp}
`,
    "b.yaml": "scope: lab\n",
  });
  const sent = execFileSync("/bin/sh", ["-c", readPatroniConfigScript, "sh", String(process.pid), folder]).toString();
  expect(sent).not.toContain("hunter2");
  expect(parsePatroni(sent)).toMatchObject({
    scope: "lab",
    listen: "0.0.0.0:8009",
    restUser: "ops",
    postgresAddress: "t1:5433",
    dataDirectory: "/data/pg",
    socketDirectory: "/tmp",
    store: { kind: "etcd3", isTls: false, hosts: ["e1:2379", "e2:2379"] },
  });
});

it("reads etcd's YAML without its comments, and the client certificate from its section", async () => {
  const { settings } = await discover(etcdDiscovery, "etcd", ["etcd", "--config-file", "@/etcd.yml"], {
    "etcd.yml": `name: e1
data-dir: /data/etcd # ssd
initial-cluster: e1=http://127.0.0.1:2380
initial-cluster-token: hunter2
peer-transport-security: {cert-file: /peer.crt}
client-transport-security:
  client-cert-auth: true
  cert-file: /client.crt
  key-file: /client.key
`,
  });
  expect(settings).toMatchObject({ name: "e1", dataDirectory: "/data/etcd", certFile: "host:/client.crt" });
});

it("reads Cassandra's YAML in flow style", async () => {
  const argv = ["java", "-Dcassandra.config=file://@/c.yaml", "org.apache.cassandra.service.CassandraDaemon"];
  const { settings, peers } = await discover(cassandraDiscovery, "java", argv, {
    "c.yaml": `"native_transport_port": 9142
data_file_directories: [ "/data/a b", /data/2 ]
server_encryption_options: {keystore_password: hunter2}
seed_provider: [{class_name: Simple, parameters: [{seeds: "cs2, cs3", token: hunter2}]}]
`,
  });
  expect(settings).toMatchObject({ port: 9142, dataDirectory: "/data/a b" });
  expect(peers).toEqual([{ names: ["cs2"] }, { names: ["cs3"] }]);
});

it("reads ZooKeeper's properties with colons and continuation lines", async () => {
  const argv = ["java", "org.apache.zookeeper.server.quorum.QuorumPeerMain", "@/zoo.cfg"];
  const { settings, peers } = await discover(zookeeperDiscovery, "java", argv, {
    "zoo.cfg":
      "dataDir: @/\\\r\n  data\r\nclientPort 2182\r\nssl.keyStore.password=hunter2\r\nserver.1=z1\\:2888:3888\r\nserver.2 : z2:2888:3888",
    "data/myid": "2",
  });
  expect(settings).toMatchObject({ port: 2182, serverId: 2 });
  expect(peers).toEqual([{ names: ["z1"] }]);
});

it.each([
  ["server.1=z1:2888:3888", -1, true],
  ["", 0, false],
])(
  "does not invent a ZooKeeper ID if the data directory is closed and the servers are %j",
  async (servers, serverId, isReported) => {
    const argv = ["java", "org.apache.zookeeper.server.quorum.QuorumPeerMain", "@/zoo.cfg"];
    const { settings, problems } = await discover(
      zookeeperDiscovery,
      "java",
      argv,
      { "zoo.cfg": `dataDir=@/closed\n${servers}` },
      true,
    );
    expect(settings).toMatchObject({ serverId });
    expect(problems.some(({ code }) => code === "zookeeper/id-unread")).toBe(isReported);
  },
);

describe("Kafka's properties", () => {
  const plain = `process.roles=broker,controller
controller.listener.names=CONTROLLER
log.dirs=@/data
sasl.jaas.config=PlainLoginModule required \\
listeners=hunter2;
# a comment is not continued \\
listener.security.protocol.map=CLIENT:SSL,CONTROLLER:PLAINTEXT
listeners=CLIENT://:9094,CONTROLLER://:9093
`;
  const read = (text: string, ...more: string[]) =>
    discover(kafkaDiscovery, "java", ["java", "kafka.Kafka", "server.properties", ...more], {
      "server.properties": text,
      "data/meta.properties": "cluster.id=abc\r\nnode.id=1\r\n",
    });

  it.each([
    ["a continuation line", plain.replace("9094,", "9094,\\\n  ")],
    ["colons as separators", plain.replace(/^([\w.]+)=/gm, "$1: ")],
    ["escaped colons", plain.replaceAll(":", "\\:")],
    ["a listener name in lower case", plain.replace("listeners=CLIENT", "listeners=client")],
    ["CRLF line ends", plain.replaceAll("\n", "\r\n")],
  ])("are read with %s", async (_, text) => {
    const { settings, members } = await read(text);
    expect(settings).toMatchObject({ port: 9094, tls: true, controllerPort: 9093, nodeId: 1, usesZooKeeper: false });
    expect(members[0]?.clusterKeys).toEqual(["abc"]);
  });

  it("are overridden from the command line", async () => {
    const { settings } = await read(plain, "--override", "listeners=CLIENT://:19094,CONTROLLER://:19093");
    expect(settings).toMatchObject({ port: 19094, controllerPort: 19093 });
  });

  it("select the inter-broker listener, which every broker has", async () => {
    const { settings } = await read(
      "listeners=NEW://:9095,INNER://:9092\ninter.broker.listener.name=inner\nlog.dirs=@/data",
    );
    expect(settings?.port).toBe(9092);
  });
});

describe("Hadoop's site files", () => {
  const property = (name: string, value: string, more = "") =>
    `<property><name>${name}</name><value>${value}</value>${more}</property>`;
  function read(site: string, others = {}) {
    const folder = writeFiles({
      "site.xml": `<?xml version="1.0"?>\n<configuration>${site}</configuration>`,
      ...others,
    });
    const script = `${buildSiteXmlFilterScript(["a", "dfs.ha.*"])}\nhx_read "" "$1"`;
    // An empty PATH proves that only builtins are used.
    const sent = execFileSync("/bin/sh", ["-c", script, "sh", `${folder}/site.xml`], { env: { PATH: "" } }).toString();
    expect(sent).not.toContain("hunter2");
    return parseHadoopConfiguration(sent);
  }
  const included = {
    "more/b.xml": `<configuration>${property("a", "1")}${property("key", "hunter2")}</configuration>`,
  };

  it.each([
    ["attributes", `<property value='1'\n name = "a"/><property name="key" value="> name='a' hunter2"/>`],
    ["a final attribute", `<property final="true"><name>a</name><value>1</value></property>${property("a", "2")}`],
    ["a final element", property("a", "1", "<final>true</final>") + property("a", "2")],
    [
      "CDATA",
      property("a", "<![CDATA[1]]>") + property("key", `<![CDATA[</value></property>\n${property("a", "hunter2")}]]>`),
    ],
    [
      "comments",
      `<!-- ${property("a", "hunter2")}\n -->${property(" a\n", "<!-- hunter2 -->&#49;", "<description>hunter2</description>")}`,
    ],
    ["a variable", property("my.b", "${my.c}") + property("a", "${my.b}") + property("my.c", "1")],
    ["an include", `${property("a", "2")}<xi:include href="more/b.xml"/>`],
    [
      "an include whose fallback is not needed",
      `<xi:include href="@/more/b.xml"><xi:fallback>${property("a", "2")}</xi:fallback></xi:include>`,
    ],
    ["a fallback", `<xi:include href="none.xml"><xi:fallback>${property("a", "1")}</xi:fallback></xi:include>`],
  ])("are read with %s", (_, site) => {
    const { setting, unread } = read(site, included);
    expect([setting("a"), unread]).toEqual(["1", []]);
  });

  it("report an include that is missing or includes itself", () => {
    expect(read('<xi:include href="none.xml"/>').unread).toEqual([expect.stringContaining("none.xml")]);
    expect(read('<xi:include href="site.xml"/>').unread).toHaveLength(1);
  });

  it.each([
    property("dfs.ha.fencing.methods", "<![CDATA[sshfence\nshell(/sbin/fence -p 'hunter2</value>')]]>"),
    '<property name="dfs.ha.fencing.methods" value="sshfence&#10;shell(/sbin/fence\t-p hunter2)"/>',
  ])("are read without the arguments of a fencing command: %s", (site) => {
    expect(read(site).setting("dfs.ha.fencing.methods")).toBe("sshfence\nshell(/sbin/fence ...)");
  });

  it("expand system properties and environment variables", () => {
    const variables = { properties: new Map([["user.name", "hdfs"]]), environment: new Map([["A", "x"]]) };
    const { setting } = parseHadoopConfiguration(property("a", "/${user.name}/${env.A}/${env.B:-y}"), variables);
    expect(setting("a")).toBe("/hdfs/x/y");
  });

  it.each([
    ["namenode.NameNode", ["a"]],
    ["datanode.DataNode", ["a", "b"]],
  ])("put a federated %s into the nameservices that it serves", async (daemon, names) => {
    const site = [
      property("dfs.nameservices", "a,b"),
      property("dfs.namenode.rpc-address.a", "127.0.0.1:8020"),
      property("dfs.namenode.rpc-address.b", "192.0.2.1:8020"),
    ];
    const argv = ["java", "-Dhadoop.home.dir=@/home", `org.apache.hadoop.hdfs.server.${daemon}`];
    const { members, settings } = await discover(hdfsDiscovery, "java", argv, {
      "home/etc/hadoop/core-site.xml": `<configuration>${site.join("")}</configuration>`,
    });
    expect([members.map(({ clusterName }) => clusterName), settings?.otherNameNodes]).toEqual([
      names,
      "192.0.2.1:8020",
    ]);
  });

  it("let a nameservice or one NameNode override the directories and the journal", async () => {
    const argv = ["java", "-Dhadoop.home.dir=@/home", "org.apache.hadoop.hdfs.server.namenode.NameNode"];
    const site = Object.entries({
      "dfs.nameservices": "lab",
      "dfs.ha.namenodes.lab": "nn1",
      "dfs.namenode.rpc-address.lab.nn1": "localhost:8020",
      "dfs.namenode.name.dir": "/unused",
      "dfs.namenode.name.dir.lab.nn1": "/name",
      "dfs.namenode.edits.dir.lab": "/edits",
      "dfs.namenode.shared.edits.dir.lab.nn1": "qjournal://localhost:8485/lab",
    }).map(([name, value]) => property(name, value));
    const { settings } = await discover(hdfsDiscovery, "java", argv, {
      "home/etc/hadoop/core-site.xml": "<configuration/>",
      "home/etc/hadoop/hdfs-site.xml": `<configuration>${site.join("")}</configuration>`,
    });
    expect(settings).toMatchObject({ nameDirectories: "/name,/edits", journalNodes: "localhost:8485" });
  });

  it("support a Hadoop 2 NameNode with deprecated keys, the default port and upper-case Kerberos", async () => {
    const argv = ["java", "-Dhadoop.home.dir=@/home", "org.apache.hadoop.hdfs.server.namenode.NameNode"];
    const core = [
      property("fs.default.name", "hdfs://localhost:9000"),
      property("hadoop.security.authentication", "KERBEROS"),
      property("fs.s3a.secret.key", "hunter2"),
    ];
    const { settings } = await discover(hdfsDiscovery, "java", argv, {
      "home/share/hadoop/common/hadoop-common-2.10.2.jar": "",
      "home/etc/hadoop/core-site.xml": `<configuration>${core.join("")}</configuration>`,
      "home/etc/hadoop/hdfs-site.xml": `<configuration>${property("dfs.name.dir", "${hadoop.tmp.dir}/name")}</configuration>`,
    });
    expect(settings).toMatchObject({
      port: 9000,
      httpPort: 50070,
      kerberos: true,
      nameDirectories: "/tmp/hadoop-ops/name",
    });
  });
});
