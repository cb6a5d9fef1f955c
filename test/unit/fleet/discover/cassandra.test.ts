import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { DiscoveryContext, HostProcess } from "../../../../main/engines/api/discovery";
import { cassandraDiscovery } from "../../../../main/engines/cassandra/discovery";
import { parseServiceControl } from "../../../../main/engines/shared/control/service-control";
import type { CqlCall } from "../../../../main/remote/probe/probe";
import type { Command, HostSshClient } from "../../../../main/remote/ssh/access";
import { readResponse } from "../../../../tools/record/case";

let home = "";
/** The output that was sent from the host. */
let sent = "";

beforeAll(() => {
  home = mkdtempSync(join(tmpdir(), "cassandra-"));
  for (const name of ["bin", "conf"]) mkdirSync(join(home, name));
  for (const name of ["cassandra", "nodetool"]) writeFileSync(join(home, "bin", name), "", { mode: 0o755 });
  writeFileSync(join(home, "conf/cassandra.yaml"), "cluster_name: lab\n");
  writeFileSync(
    join(home, "conf/passwords"),
    "# old hunter2\nwatcher=hunter2\nlong \\\n  hunter2 hunter2\nhunter2\n operator  hunter2\n",
  );
  writeFileSync(join(home, "conf/access"), "watcher readonly\noperator readwrite \\\n  create javax.management.*\n");
});
afterAll(() => rmSync(home, { recursive: true }));

/** Discovers a node that bin/cassandra started with these additional options. */
async function discoverWith(...options: readonly string[]) {
  const argv = [
    "java",
    "-Dlogback.configurationFile=logback.xml",
    ...options,
    "-cp",
    `${home}/conf:${home}/lib/a.jar`,
    "org.apache.cassandra.service.CassandraDaemon",
  ] as const;
  const launch = { argv, environment: {}, workingDirectory: home };
  const process: HostProcess = {
    ...launch,
    pid: 214,
    parentPid: 1,
    name: "java",
    account: "ops",
    program: "/usr/bin/java",
    outputFile: "",
    service: { kind: "plain", ...launch },
  };
  const access = {
    node: "cs1",
    run: ({ argv: [program, ...words] }: Command) => {
      const stdout = execFileSync(program, words, { encoding: "utf8" });
      sent += stdout;
      return Promise.resolve({ stdout });
    },
  } as unknown as HostSshClient;
  const ask = {
    address: "192.0.2.1",
    given: { user: "monitor", certFile: "", keyFile: "" },
    processes: () => Promise.resolve([process]),
    call: ({ statement }: CqlCall) =>
      Promise.resolve(readResponse("cassandra", "healthy", "cs1", statement.endsWith("local") ? "local" : "peers")),
  } as unknown as DiscoveryContext;
  const { members, problems } = await cassandraDiscovery.detect(access, ask);
  expect(problems).toEqual([]);
  return members[0]!.member.settings;
}

it("restarts a node that was started by hand with bin/cassandra", async () => {
  const { control, configFile } = await discoverWith("-Dcassandra.jmx.local.port=7299");
  expect(parseServiceControl(String(control))).toMatchObject({
    kind: "script",
    start: [`${home}/bin/cassandra`, "-Dcassandra.jmx.local.port=7299"],
  });
  expect(configFile).toBe(`${home}/conf/cassandra.yaml`);
});

const jmx = "-Dcom.sun.management.jmxremote";

it.each([
  ["no login, although a password file is named", [], ""],
  ["the role that may write", [`${jmx}.authenticate=true`, `${jmx}.access.file=conf/access`], "operator"],
  ["the first role if there is no access file", [`${jmx}.authenticate=true`], "watcher"],
  ["a login by default for the JVM's own agent", [`${jmx}.port=7199`], "watcher"],
  [
    "the CQL role if Cassandra checks the login",
    [`${jmx}.authenticate=true`, "-Dcassandra.jmx.remote.login.config=CassandraLogin"],
    "monitor",
  ],
])("finds for JMX %s, and sends no password from the host", async (_, options, jmxUser) => {
  expect(await discoverWith(`${jmx}.password.file=conf/passwords`, ...options)).toMatchObject({ jmxUser });
  expect(sent).not.toContain("hunter2");
});
