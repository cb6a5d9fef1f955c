import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, it, onTestFinished } from "vitest";
import { buildProcessMatcher, mainClasses } from "../../../main/engines/hbase/settings";
import { detectControl } from "../../../main/engines/hive/discovery/launch";
import { buildPostgresStartCommand } from "../../../main/engines/postgresql/replication/recovery/pg-ctl";
import {
  buildLaunchCommand,
  buildStartupFailureCheckCommand,
} from "../../../main/engines/shared/control/launch-commands";
import { buildLivenessScript } from "../../../main/engines/shared/process/process-liveness";

const run = ({ argv: [program, ...words] }) => execFileSync(program, words, { encoding: "utf8" });

function createDirectory() {
  const directory = mkdtempSync(`${tmpdir()}/evenkeel-launcher-`);
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

it("does not call a start failed while the script that it left behind still runs", async () => {
  const directory = createDirectory();
  const script = `${directory}/daemon.sh`;
  writeFileSync(script, '#!/bin/sh\nwhile [ -e "$0" ]; do sleep 0.1; done >/dev/null 2>&1 &\n', { mode: 0o755 });
  const control = { kind: "script", start: [script], stop: null, workingDirectory: "/", processName: "no-such-name" };
  const check = () => run(buildStartupFailureCheckCommand(control, ""));
  run(buildLaunchCommand(control, ""));
  expect(check()).toBe("");
  rmSync(script);
  await expect.poll(check, { timeout: 60_000 }).toBe("failed\n");
});

it.each([
  ["start", true],
  ["clear", false],
])("`hbase master %s` is a Master: %s", async (word, isMaster) => {
  const java = `${createDirectory()}/java`;
  symlinkSync("/bin/sh", java);
  const child = spawn(java, ["-c", "echo ready; read -r line", mainClasses.master, word]);
  onTestFinished(() => void child.kill());
  await once(child.stdout, "data");
  const script = buildLivenessScript(buildProcessMatcher({ settings: { kind: "master", control: "" } }));
  expect(run({ argv: ["/bin/sh", "-c", script] }).includes(`process ${child.pid} `)).toBe(isMaster);
});

it("gives bin/hive the operator's arguments and class path, without those that it adds itself", () => {
  const mainClass = "org.apache.hadoop.hive.metastore.HiveMetaStore";
  const argv = ["java", "-Xmx1g", mainClass, "--hiveconf", "hive.aux.jars.path=file:///a.jar", "-p", "9084"];
  const environment = { HIVE_HOME: "/h", HADOOP_OPTS: "-Xmx1g", HADOOP_CLASSPATH: "/h/lib/old.jar:/tez/*" };
  const service = { kind: "plain", argv, environment, workingDirectory: "/" };
  const control = detectControl({ argv, service }, "metastore", "/h/bin/hive", false);
  expect(control.start).toEqual(["/h/bin/hive", "--service", "metastore", "-p", "9084"]);
  expect(control.environment).toEqual({ HIVE_HOME: "/h", HADOOP_CLASSPATH: "/tez/*" });
});

it.each([
  [{}, "- - -"],
  [{ LANG: "en_US.UTF-8" }, "en_US.UTF-8 - -"],
  [{ LC_ALL: "C", TZ: "Asia/Shanghai" }, "- C Asia/Shanghai"],
])("starts a server with its own locale and time zone, and none of Evenkeel's: %j", (environment, expected) => {
  const directory = createDirectory();
  const script = `${directory}/pg_ctl`;
  writeFileSync(script, '#!/bin/sh\necho "${LANG--} ${LC_ALL--} ${TZ--}" >"$0.seen"\n', { mode: 0o755 });
  const pairs = Object.entries(environment).map((pair) => pair.join("="));
  const paths = { binDirectory: directory, dataDirectory: directory, configFile: "", logFile: "" };
  const settings = { ...paths, control: "pg_ctl", account: "", port: 5432, environment: pairs.join(" ") };
  const starts = [
    buildPostgresStartCommand({ settings }, 60_000).command,
    buildLaunchCommand({ kind: "script", start: [script], stop: null, workingDirectory: "/", environment }, ""),
  ];
  for (const { argv } of starts) {
    run({ argv: ["env", "LANG=C", "LC_ALL=C", "TZ=UTC", ...argv] });
    expect(readFileSync(`${script}.seen`, "utf8")).toBe(`${expected}\n`);
    rmSync(`${script}.seen`);
  }
});
