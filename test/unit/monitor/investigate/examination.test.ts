// Runs the real fingerprint script on files of this machine.
import { execFileSync } from "node:child_process";
import { appendFileSync, chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { addDiagnoses } from "../../../../contract/logic/diagnoses";
import { catalogues } from "../../../../main/catalogue";
import { redisReplicationEngine } from "../../../../main/engines/redis/replication";
import { createCause } from "../../../../main/engines/shared/investigate/causes";
import { diagnose } from "../../../../main/monitor/investigate/diagnose";
import { renewBaselines, selectReference } from "../../../../main/monitor/investigate/examine/baselines";
import { createComparer } from "../../../../main/monitor/investigate/examine/compare";
import { listDifferences, listTakenPorts } from "../../../../main/monitor/investigate/examine/differences";
import { fingerprintSchema, parseHostState } from "../../../../main/monitor/investigate/examine/fingerprint";
import { readHostState } from "../../../../main/monitor/investigate/examine/read-state";
import { parseSettingLines } from "../../../../main/monitor/investigate/examine/setting-lines";
import { listRestrictionErrors } from "../../../../main/monitor/investigate/examine/unit-restrictions";
import { createCertificateAuthority } from "../../../../tools/lab/certificates";
import { createInquiry, createServer, examineAfter, unchanged } from "../../../support/inquiry";
import "../../../../tools/setup/all-engines";

const format = (message) => formatMessage(catalogues.en, "en", message);
const number = (text) => text.replace(/^/gm, (_match, at) => `${text.slice(0, at).split("\n").length}:`);

describe.runIf(process.platform === "linux")("the examination", () => {
  let home, server, baselines;
  const at = (name) => join(home, name);
  const respond = ({ command }) => execFileSync(command.argv[0], command.argv.slice(1), { encoding: "utf8" });
  const open = (finding, nowMs = Date.now()) => ({
    ...createInquiry(
      redisReplicationEngine,
      { subject: { kind: "member", member: "a" }, firstSeenAt: nowMs, ...finding },
      { servers: [server], respond },
    ),
    nowMs,
  });

  beforeEach(async () => {
    home = mkdtempSync(join(tmpdir(), "evenkeel-examination-"));
    for (const name of ["data", "conf.d"]) mkdirSync(at(name));
    writeFileSync(at("users.acl"), "");
    writeFileSync(
      at("main.conf"),
      `# comment\nport 6379\naclfile ${at("users.acl")}\ninclude_dir 'conf.d'\nrequirepass hunter2\n`,
    );
    writeFileSync(at("conf.d/more.conf"), "maxclients 100\n");
    const files = { directories: [{ path: at("data") }], configuration: [at("main.conf")] };
    server = createServer("a", { node: "localhost", account: userInfo().username, files });
    baselines = [{ member: "a", latest: fingerprintSchema.parse((await readHostState(open({}), server, null)).value) }];
  });
  afterEach(() => rmSync(home, { recursive: true }));

  it("notes the packages of MySQL's forks, whatever their vendors call them", () => {
    const names = [
      "MariaDB-server",
      "percona-server-server",
      "Percona-XtraDB-Cluster-server-57",
      "mysql-community-server",
    ];
    // Matches names as dpkg-query and rpm do.
    const list = `for name in ${names.join(" ")} nginx; do for one; do case $name in $one) echo "package $name 1" ;; esac; done; done`;
    writeFileSync(at("dpkg-query"), `#!/bin/sh\n${list}\n`, { mode: 0o755 });
    const script = ["main/monitor/investigate/examine/fingerprint.sh", "", "", "mysql"];
    const output = execFileSync("sh", script, { env: { PATH: `${home}:${process.env.PATH}` }, encoding: "utf8" });
    expect(output.split("\n")).toEqual(expect.arrayContaining(names.map((name) => `package ${name} 1`)));
    expect(output).not.toContain("package nginx");
  });

  async function examine(error, { kind = "stopped", nowMs = Date.now(), consequences = [] } = {}) {
    const quotes = [{ member: "a", at: null, text: error }];
    const found = error ? { causes: [createCause("investigate/error.denied", { member: "a" }, { quotes })] } : {};
    const compare = createComparer({ readBaselines: () => baselines, healthy: [] });
    const { causes, changes, ruledOut } = await examineAfter(open({ kind, consequences }, nowMs), found, { compare });
    return {
      causes: causes.map(
        ({ message, certainty = "proved" }) => `${certainty}: ${format(message).replaceAll(home, "")}`,
      ),
      commands: causes.flatMap(({ commands }) => commands.map(({ text }) => text.replaceAll(home, ""))),
      changes: changes.map(format),
      ruledOut: ruledOut.map(({ code }) => code),
    };
  }

  it("finds no difference where there is none", async () => {
    expect(await examine(null)).toMatchObject({
      causes: [],
      changes: [],
      ruledOut: expect.arrayContaining(["investigate/unchanged"]),
    });
  });

  it("keeps only the packages that a server depends on, also if it has no unit", () => {
    expect(Object.keys(baselines[0].latest.values.package)).not.toContain("bash");
  });

  it("proves the changed line of an included file that the error names, and lists the other", async () => {
    writeFileSync(at("conf.d/more.conf"), "timeout 5\nmaxclients 1OO\n");
    const { causes, changes } = await examine("Bad value for maxclients");
    expect(causes.at(-1)).toBe(
      "proved: Line 2 of /conf.d/more.conf on localhost says “maxclients 1OO”. When a was well, it said “maxclients 100”.",
    );
    expect(changes).toEqual([expect.stringContaining("timeout 5")]);
  });

  it("only lists a changed line if the server failed for a full disk", async () => {
    appendFileSync(at("conf.d/more.conf"), "replicaof b 6379\n");
    const { causes, changes } = await examine("No space left on device");
    expect(causes).toEqual([expect.stringMatching(/^proved: /)]);
    expect(changes).toEqual([expect.stringContaining("replicaof")]);
  });

  it("proves nothing from a setting's name that is a common word", async () => {
    writeFileSync(at("main.conf"), readFileSync(at("main.conf"), "utf8").replace("port 6379", "bind ::"));
    const { causes } = await examine("Failed listening on port 6379: bind: Address already in use");
    expect(causes.at(-1)).toMatch(/^likely: /);
  });

  it("calls a change only likely if the error does not name it", async () => {
    rmSync(at("users.acl"));
    expect((await examine("cannot go on")).causes[0]).toMatch(/^likely: \/users.acl is missing/);
    expect((await examine("cannot open users.acl")).causes).toEqual([
      expect.stringMatching(/^proved: \/users.acl is missing/),
    ]);
  });

  it.each(["a", "peer"])(
    "puts a lost configuration file above a wrong address, by the fingerprint of %s",
    async (member) => {
      rmSync(at("main.conf"));
      const compare = createComparer({ readBaselines: () => [{ ...baselines[0], member }], healthy: ["peer"] });
      const inquiry = { ...open({}), servers: [server, { ...server, member: "peer", node: "other" }] };
      const found = { causes: [createCause("investigate/link.unresolved", { member: "a", host: "alias", port: 1 })] };
      expect((await examineAfter(inquiry, found, { compare })).causes).toMatchObject([
        { certainty: "likely", message: { code: "investigate/differs.missing" } },
        { certainty: "likely", message: { code: "investigate/link.unresolved" } },
      ]);
    },
  );

  it.each([
    ["an error", "investigate/error.denied", () => ({})],
    ["a file", "postgresql/cause.file-rejected", () => ({ path: at("conf.d/more.conf") })],
  ])("adds the line to a cause that names only %s, by a peer that the stop has degraded", async (_, code, getFacts) => {
    writeFileSync(at("conf.d/more.conf"), "maxclients 100\nmaxmemroy 5\n");
    const servers = [
      { ...server, isStopped: true },
      { ...server, member: "peer", node: "other" },
    ];
    const listLines = async (text) => {
      const compare = createComparer({ readBaselines: () => [{ ...baselines[0], member: "peer" }], healthy: [] });
      const found = {
        causes: [createCause(code, { member: "a", ...getFacts() }, { quotes: [{ member: "a", text }] })],
      };
      const { causes } = await examineAfter({ ...open({ kind: "stopped" }), servers }, found, { compare });
      return causes.slice(1).map(({ certainty, message }) => `${certainty} ${message.facts.line}`);
    };
    expect(await listLines("unknown setting maxmemroy")).toEqual(["likely 2"]);
    expect(await listLines("something else")).toEqual([]);
  });

  it.each([
    ["missing", () => rmSync(at("main.conf"))],
    ["line-removed", () => writeFileSync(at("main.conf"), readFileSync(at("main.conf"), "utf8").replace(/acl.*/, ""))],
  ])("advises no new directory to a server whose configuration is %s", async (kind, lose) => {
    lose();
    const quotes = [{ member: "a", at: null, text: "access denied" }];
    const examineDenial = async (path) => {
      const compare = createComparer({ readBaselines: () => baselines, healthy: [] });
      const found = { causes: [createCause("investigate/cannot-create", { member: "a", path }, { quotes })] };
      return (await examineAfter(open({ kind: "stopped" }), found, { compare })).causes;
    };
    expect(await examineDenial("/opt/server/data")).toMatchObject([
      { message: { code: `investigate/differs.${kind}` } },
      { certainty: "likely", repair: null },
    ]);
    expect((await examineDenial(at("data/1")))[0].message.code).toBe("investigate/cannot-create");
  });

  it.each(["<<<<<<< HEAD", "<property><name>a</name><value>x&y=1</value></property>", "<property></propery>"])(
    "gives the line of an XML file that has %s",
    async (line) => {
      writeFileSync(at("main.conf"), `<configuration>\n\n${line}\n</configuration>\n`);
      expect((await examine("error parsing conf main.conf")).causes.at(-1)).toBe(
        "proved: Line 3 of /main.conf on localhost is not valid XML.",
      );
    },
  );

  it("blames another account's file beside the data only if access was denied", async () => {
    server = { ...server, account: "nobody" };
    writeFileSync(at("data/dump.rdb"), "", { mode: 0o600 });
    expect(await examine("dump.rdb: Permission denied")).toMatchObject({
      causes: [expect.stringMatching(/^proved: .* such as \/data\/dump.rdb/)],
      commands: ["chown -R nobody: /data"],
    });
    expect(await examine("dump.rdb: wrong checksum")).toMatchObject({ commands: [], changes: [] });
  });

  it("gives an error that began with any finding as its likely cause", async () => {
    const error = "# Failed to flush the widget: unheard of";
    const lines = ["00:00 * Ready to accept connections", `10:00 ${error}`, `10:05 ${error}`];
    const logs = { a: lines.map((line) => `85:S 30 Dec 2026 06:${line.replace(" ", ".000 ")}`).join("\n") };
    const finding = { subject: { kind: "member", member: "a" }, firstSeenAt: Date.UTC(2026, 11, 30, 6, 10) };
    const inquiry = createInquiry(redisReplicationEngine, finding, { servers: [server], respond, logs });
    const compare = createComparer({ readBaselines: () => baselines, healthy: [] });
    const { causes } = await examineAfter(inquiry, {}, { compare });
    expect(causes).toMatchObject([{ certainty: "likely", message: { code: "logs/cause.new-error" } }]);
  });

  it("does not call data damaged that the server may no longer read", async () => {
    chmodSync(at("users.acl"), 0o200);
    const quotes = [{ member: "a", at: null, text: "system ID is invalid" }];
    const found = { causes: [createCause("patroni/cause.damaged", { member: "a", state: "stopped" }, { quotes })] };
    const compare = createComparer({ readBaselines: () => baselines, healthy: [] });
    const { causes } = await examineAfter(open({ kind: "stopped" }), found, { compare });
    expect(causes).toMatchObject([{ message: { code: "investigate/differs.rights" } }, { certainty: "likely" }]);
  });

  it("blames no mode that takes nothing away", async () => {
    chmodSync(at("users.acl"), 0o606);
    expect(await examine("cannot go on")).toMatchObject({ commands: [], changes: [expect.stringContaining("606")] });
  });

  it("blames a world-writable file if the server ignores such files", async () => {
    server = { ...server, files: { ...server.files, ignoresWorldWritable: true } };
    chmodSync(at("main.conf"), 0o666);
    expect(await examine("cannot go on")).toMatchObject({ commands: ["chmod o-w /main.conf"], changes: [] });
  });

  it("adds a lost file to a finding that states its cause, once the server has restarted", async () => {
    rmSync(at("conf.d/more.conf"));
    server = { ...server, pid: process.pid };
    const compare = createComparer({ readBaselines: () => baselines, healthy: [] });
    const examineRestarted = () =>
      diagnose(open({}), "states-its-cause", { ...unchanged, compare, readBaselines: () => baselines });
    expect((await examineRestarted()).causes).toMatchObject([{ message: { code: "investigate/differs.missing" } }]);
    baselines[0].latest.pid = process.pid;
    expect((await examineRestarted()).causes).toEqual([]);
  });

  it("gives the command that restores a mode", async () => {
    chmodSync(at("users.acl"), 0o200);
    expect((await examine("users.acl: denied")).commands).toEqual([
      `chmod ${baselines[0].latest.paths[at("users.acl")].mode} /users.acl`,
    ]);
  });

  it.each(["stopped", "other"])("blames no edit for its time alone, if the finding is of the kind %s", async (kind) => {
    appendFileSync(at("main.conf"), "timeout 5\n");
    expect(await examine(null, { kind })).toMatchObject({
      causes: [],
      changes: [expect.stringContaining("timeout 5")],
    });
  });

  it("notices a changed password without keeping it", async () => {
    writeFileSync(
      at("main.conf"),
      `port 6379\naclfile ${at("users.acl")}\ninclude_dir 'conf.d'\nrequirepass hunter3\n`,
    );
    const result = await examine(null);
    expect(result.changes).toEqual([expect.stringMatching(/Line 4 .*requirepass.* has changed/)]);
    expect(JSON.stringify([result, baselines])).not.toContain("hunter");
  });

  it("names an expired certificate that the settings name", async () => {
    const { cert } = createCertificateAuthority(at("tls"))("client", 1);
    appendFileSync(at("main.conf"), `primary_conninfo = 'host=p1 sslcert=${cert}'\n`);
    const error = "sslv3 alert certificate expired";
    expect((await examine(error, { kind: "other" })).causes).toHaveLength(1);
    const nowMs = Date.now() + 30 * 86_400_000;
    expect(await examine(null, { kind: "other", nowMs })).toMatchObject({
      causes: [],
      changes: [expect.stringMatching(/^Line 6/)],
    });
    expect((await examine(error, { kind: "other", nowMs })).causes.at(-1)).toMatch(/^likely: The certificate/);
    const { causes } = await examine(error, { kind: "other", nowMs, consequences: ["replication-stops now"] });
    expect(causes.at(-1)).toMatch(/^proved: The certificate \/tls\/client.crt, which the settings of a name, expired/);
  });
});

it.each([
  "masterauth swordfish",
  "user app on >swordfish ~*",
  "primary_conninfo = 'host=a password=swordfish'",
  "wsrep_sst_auth = root:swordfish",
  "password:\n  swordfish",
  "authentication:\n  superuser:\n    word: swordfish",
  'sasl.jaas.config=Plain required \\\nuser_a="swordfish";',
  "Environment=URL=https://a:swordfish@host/",
  "salt = swordfish0123456789abcdef",
  "blob: -----BEGIN X-----\nswordfish\n-----END X-----",
  "<configuration>\n<property><name>ssl.keystore.password</name>\n<value>swordfish</value></property></configuration>",
])("a fingerprint keeps no secret of %j", (text) => {
  const lines = parseSettingLines(number(text));
  expect(lines).toHaveLength(1);
  expect(JSON.stringify(lines)).not.toContain("swordfish");
});

it("a property of XML is one setting with its line, and a comment is none", () => {
  const xml =
    "<a>\n<!-- <property><name>x</name>\n</property> -->\n<property>\n<name>b</name><value>3</value></property>";
  expect(parseSettingLines(number(`${xml}</a>`))).toEqual([{ line: 4, name: "b", text: "b=3" }]);
});

const values = { mount: {}, limit: {}, listener: { 5432: "0.0.0.0" }, name: {}, package: {} };
const empty = { takenAt: 0, pid: 1, files: {}, paths: {}, certificates: {}, values, rules: {}, clockOffsetMs: 0 };

it("of the firewall's new rules, only one that shuts the server's port counts", () => {
  const firewall = ["tcp dport 5432 drop", "ip saddr 203.0.113.9 drop", "tcp dport 5432 accept"];
  const compare = (rules) =>
    listDifferences({ before: { ...empty, rules }, now: { ...empty, rules: { firewall } }, isPeer: false });
  expect(compare({ firewall: [] }).map(({ facts }) => facts.text)).toEqual(["tcp dport 5432 drop"]);
  expect(compare({})).toEqual([]);
});

it("a restarted server is compared with the state in which it started, not with a later mistake", () => {
  const renew = (known, takenAt, pid) => renewBaselines(known, new Map([["a", { ...empty, takenAt, pid }]]));
  const known = renew(renew(renew([], 1, 7), 2, 7), 3, 7);
  expect([7, 8, null].map((pid) => selectReference(known[0], pid).takenAt)).toEqual([3, 1, 1]);
  expect(selectReference(renew(known, 4, 8)[0], null).takenAt).toBe(4);
});

it.each([
  ["Result=success ActiveState=inactive ConditionResult=no ConditionTimestampMonotonic=0", false],
  ["Result=success ActiveState=inactive ConditionResult=no ConditionTimestampMonotonic=7", true],
  ["Result=success ActiveState=activating NRestarts=0", false],
  ["Result=success ActiveState=activating NRestarts=3", true],
  ["Result=exit-code ExecMainStatus=143", false],
  ["Result=exit-code ExecMainStatus=203", true],
])("a unit with %s has failed: %s", (properties, hasFailed) => {
  const text = ["now 1", ...properties.split(" ").map((one) => `unit ${one}`), "end"].join("\n");
  expect(parseHostState(text, { takenAt: 0, pid: null, account: "" })).toMatchObject({ hasFailed });
});

it("only a port that the server had and another account has now is taken", () => {
  const listTaken = (line) => {
    const now = parseHostState(`now 1\naccount 104 postgres\nlistens ${line}\nend`, {
      takenAt: 0,
      account: "postgres",
    });
    return listTakenPorts(now, empty).map(({ facts }) => facts.port);
  };
  expect(["00000000:1538 0", "00000000:1538 104", "00000000:0016 0"].map(listTaken)).toEqual([["5432"], [], []]);
});

it("a port's holder explains a failed start only if it is known to be new", () => {
  const now = { ...empty, values: { ...values, listener: {} }, hasFailed: true, foreignPorts: ["5432"] };
  const judge = (foreignPorts) => listTakenPorts(now, { ...empty, foreignPorts })[0].breaks;
  expect([[], ["5432"], undefined].map(judge)).toEqual(["server", "connections", "connections"]);
});

it("a server in a restart loop keeps its cause when the next poll has another finding", () => {
  const about = (member, kind) => ({
    code: kind,
    kind,
    level: "degraded",
    facts: {},
    subject: { kind: "member", member },
  });
  const later = [{ ...about("a", "start-failure"), diagnosis: "why" }];
  const earlier = [about("a", "stopped"), about("b", "stopped"), about("a", "other")];
  expect(addDiagnoses(earlier, later).map(({ diagnosis }) => diagnosis)).toEqual(["why", undefined, undefined]);
});

it.each([
  ["LimitNOFILE=9", true],
  ["LimitNOFILE=512:65536", true],
  ["LimitNOFILE=64K", false],
  ["LimitAS=40M", true],
  ["LimitAS=infinity", false],
  ["User=nobody", true],
  ["User=root", false],
  ["ReadOnlyPaths=", false],
  ["Restart=always", false],
])("the new line %s of a unit restricts its server: %s", (line, restricts) => {
  const errors = listRestrictionErrors(line, { "open files": "1024", "address space": "unlimited" });
  expect(errors.length > 0).toBe(restricts);
});
