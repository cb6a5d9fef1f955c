import { describe, expect, it } from "vitest";
import { parseProcesses } from "../../../../main/fleet/discover/processes";
import { toHostReachableAddress, mapPathToHost } from "../../../../main/engines/shared/control/container";
import { listUnsupportedStopStartReasons } from "../../../../main/engines/shared/control/blockers";
import { listSystemdUnitBlockers } from "../../../../main/engines/shared/control/unit-check";
import { parseProcessTable } from "../../../../main/engines/shared/control/process-table";
import {
  applyCustomStopStartCommands,
  parseServiceControl,
  serializeServiceControl,
} from "../../../../main/engines/shared/control/service-control";
import { knownPrograms } from "../../../../tools/setup/all-engines";

/** Builds process table rows for one unit. Each row is given as `pid parent name [worker]`. */
function listRows(cgroup: string, ...rows: string[]): string {
  return rows
    .map((row) => row.split(" "))
    .map(([pid, parent, name, role = "-"]) => `row\t${pid}\t${parent}\t${role}\t${cgroup}\t${name}\n`)
    .join("");
}

/** Describes process 20, which is the first of the rows. */
function describeServer(cgroup: string, rows: string[], ...lines: string[]) {
  const [, parent, name] = rows[0].split(" ");
  const block = [
    `process 20 ${parent} ${name}`,
    "account app",
    "cwd /srv",
    `cgroup 0::${cgroup}`,
    `arg /usr/bin/${name}`,
    ...lines,
  ];
  return parseProcesses(`${listRows(cgroup, ...rows)}${block.join("\n")}\n`)[0];
}

describe("a systemd unit is treated as the server's own", () => {
  it.each([
    ["with its workers", ["20 1 postgres", "21 20 postgres worker", "22 21 gzip"]],
    ["started by a wrapper script, with a log writer", ["20 19 java", "19 1 start.sh", "21 19 tee"]],
    ["with the postmaster that Patroni detached", ["20 1 patroni", "30 1 postgres", "31 30 postgres worker"]],
    ["with the containers that a NodeManager runs", ["20 1 java", "21 20 bash", "22 21 java"]],
  ])("%s, whatever its name", (_, rows) => {
    expect(describeServer("/system.slice/orders.service", rows).service).toEqual({
      kind: "systemd",
      unit: "orders.service",
    });
  });

  it.each([
    ["a second server", "orders", ["20 1 redis-server", "21 1 redis-server"]],
    ["another program", "orders", ["20 19 etcd", "19 1 sh", "21 19 nginx"]],
    ["a second server that became its child", "orders", ["20 1 redis-server", "21 20 redis-server"]],
    ["nothing else, if it is rc.local", "rc-local", ["20 1 etcd"]],
  ])("but not if it runs %s", (_, unit, rows) => {
    expect(describeServer(`/system.slice/${unit}.service`, rows).service).toMatchObject({
      kind: "plain",
      workingDirectory: "/srv",
    });
  });

  it("also under a per-user service manager", () => {
    const { service } = describeServer("/user.slice/user-1000.slice/user@1000.service/app.slice/kv.service", [
      "20 9 etcd",
    ]);
    expect(parseServiceControl(serializeServiceControl(service))).toEqual({
      kind: "systemd",
      unit: "kv.service",
      user: { account: "app", uid: 1000 },
    });
  });
});

it.each([
  ["Pacemaker", "/system.slice/pacemaker.service", []],
  ["Pacemaker", "/user.slice/session-c4.scope", ["withheld OCF_RESOURCE_INSTANCE"]],
  [
    "Cloudera Manager",
    "/",
    ["keeper supervisord", "variable HADOOP_CONF_DIR=/var/run/cloudera-scm-agent/process/12-hdfs-DATANODE"],
  ],
  ["Ambari", "/user.slice/session-c4.scope", ["agent ambari", "arg -Dhadoop.home.dir=/usr/hdp/3.1.4.0-315/hadoop"]],
])("a server under %s (%s) is not stopped or started until commands are entered", (manager, cgroup, lines) => {
  const { service } = describeServer(cgroup, ["20 1 java"], ...lines);
  expect(listUnsupportedStopStartReasons(service, "n1")).toEqual([
    { code: "control/managed", facts: { node: "n1", manager } },
  ]);
  const entered = parseServiceControl(
    applyCustomStopStartCommands(serializeServiceControl(service), { stopCommand: "a stop", startCommand: "a start" }),
  );
  expect(entered).toMatchObject({ kind: "commands", stop: "a stop", start: "a start", found: { manager } });
  expect(listUnsupportedStopStartReasons(entered!, "n1")).toEqual([]);
});

it("secrets in arguments or the environment are not stored, and arguments that contained them are not run", () => {
  const lines = [
    "arg --requirepass",
    "arg hunter2",
    "arg -Dssl.keyStorePassword=hunter3",
    "variable KAFKA_OPTS=-Dapi_key=hunter4",
  ];
  const { service } = describeServer("/", ["20 1 java"], ...lines);
  expect(serializeServiceControl(service)).not.toContain("hunter");
  expect(service).toMatchObject({ required: ["KAFKA_OPTS"] });
  expect(listUnsupportedStopStartReasons(service, "n1")).toMatchObject([{ code: "control/arguments-withheld" }]);
});

describe("a stored process control string", () => {
  it.each([
    "systemd:rc-local.service",
    "supervisor:shop:redis",
    "runit:/etc/sv/etcd",
    'plain:["/usr/bin/etcd","a] {"] /var/lib/my etcd',
  ])("from an earlier release is read unchanged: %s", (text) =>
    expect(serializeServiceControl(parseServiceControl(text)!)).toBe(text),
  );

  it.each(["", "pg_ctl", "plain:[] /", "plain:[1] /", "container:{}", "script:null", "systemd:{", "docker:etcd"])(
    "is parsed as null if malformed: %s",
    (text) => expect(parseServiceControl(text)).toBeNull(),
  );

  it("is refused for a Hadoop daemon without its class path", () => {
    const control = parseServiceControl('plain:["/usr/bin/java","-Dproc_datanode","org.apache.hadoop.DataNode"] /')!;
    expect(listUnsupportedStopStartReasons(control, "n1")).toMatchObject([{ code: "control/environment-not-stored" }]);
  });
});

describe("the check of a unit before a restart", () => {
  const evaluate = (shown: string, rows: string[], pid = 20) =>
    listSystemdUnitBlockers(
      { unit: "kv.service" },
      { node: "n1", account: "app", pid, stops: true, needsStart: true },
      `LoadState=loaded\nMainPID=20\n${shown}`,
      parseProcessTable(listRows("/system.slice/kv.service", ...rows) + listRows("/", "99 1 etcd"), knownPrograms),
    ).map(({ code }) => code);

  it.each([
    ["", ["20 1 etcd"], 20, []],
    ["", ["20 1 etcd", "21 1 nginx"], 0, ["control/unit-shared"]],
    ["ControlPID=21", ["20 1 postgres", "21 1 pg_ctlcluster", "22 21 pg_ctl"], 20, []],
    ["ControlPID=21", ["20 1 postgres", "21 1 pg_ctlcluster", "23 1 nginx"], 20, ["control/unit-shared"]],
    ["", ["20 1 etcd"], 99, ["control/outside-unit"]],
    ["LoadState=masked", ["20 1 etcd"], 20, ["control/unit-not-loaded"]],
    ["Transient=yes", ["20 1 etcd"], 20, ["control/unit-transient"]],
    ["dependent kafka.service", ["20 1 java"], 20, ["control/unit-required"]],
    ["file /etc/kv.conf", ["20 1 etcd"], 20, ["control/start-needs.file"]],
    ["DropInPaths=/run/systemd/system/kv.service.d/50-pacemaker.conf", ["20 1 etcd"], 20, ["control/managed"]],
  ])("with %j, %j and process %d gives %j", (shown, rows, pid, codes) =>
    expect(evaluate(shown, rows, pid)).toEqual(codes),
  );
});

it("paths and addresses of a container are mapped to the host's", () => {
  const container = {
    address: "172.17.0.2",
    ports: [{ port: 2379, host: "0.0.0.0", hostPort: 12379 }],
    mounts: [
      { source: "/srv/data", destination: "/data" },
      { source: "/fast/wal", destination: "/data/wal" },
    ],
  };
  const control = { kind: "container", container } as never;
  const paths = ["/data", "/data/wal/0.wal", "/database"].map((path) => mapPathToHost(control, path));
  expect(paths).toEqual(["/srv/data", "/fast/wal/0.wal", null]);
  expect([2379, 2381].map((port) => toHostReachableAddress(control, "127.0.0.1", port))).toEqual([
    { host: "127.0.0.1", port: 12379 },
    { host: "172.17.0.2", port: 2381 },
  ]);
});
