import { describe, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { parseNumbers, startLedgerClient } from "./clients";
import { failEveryRehearsalStep, failEveryStep, useSite } from "./harness";

async function leaveTwoStandbys({ lab }, active: string) {
  const hosts = active === "h1" ? ["h2", "h1"] : ["h1", "h2"];
  for (const host of hosts) await lab.run(host, "systemctl stop hadoop-hdfs-zkfc");
  await lab.run(
    "h3",
    `echo Y | runuser -u hdfs -- hdfs haadmin -ns lab -transitionToStandby --forcemanual ${active.replace("h", "nn")}`,
  );
  // Evenkeel's advice starts the controllers, the active NameNode's first. In another order, both NameNodes become active.
  return () => Promise.resolve();
}

const siteFile = "/etc/hadoop/conf/hdfs-site.xml";

async function loseHostThatCannotBeFenced({ lab, app }, active: string) {
  const standby = active === "h1" ? "h2" : "h1";
  await lab.run(
    standby,
    `sed -i '/^shell(/d; s|sshfence$|sshfence</value></property>|' ${siteFile}; systemctl restart hadoop-hdfs-zkfc`,
  );
  await app.change(`${standby}:namenode`, {});
  await app.until(({ findings }) => findings.some(({ code }) => code === "hdfs/FencingNeedsHost"));
  await lab.faults.switchOff(active);
  return () => lab.faults.switchOn(active);
}

async function restartWithoutControllers({ lab, app }) {
  const script = `systemctl stop hadoop-hdfs-zkfc hadoop-hdfs-namenode
sed -i '/automatic-failover.enabled/s/true/false/' ${siteFile}; systemctl start hadoop-hdfs-namenode`;
  await Promise.all(["h1", "h2"].map((host) => lab.run(host, script)));
  await app.change("h1:namenode", {});
  // A plan assumes the roles that it saw, so its approval would be refused if a NameNode finished starting meanwhile.
  await app.until(({ members }) => members.filter(({ role }) => role.value === "hdfs/role.standby").length === 2);
  return () => Promise.resolve();
}

describe.skipIf(checkLabRequirements("hdfs") !== null)("failed steps in hdfs", { timeout: 600_000 }, () => {
  const site = useSite("hdfs", "hdfs", "h1", (lab) =>
    startLedgerClient(
      ["h1", "h2"],
      (host, id) =>
        lab.run("h3", `curl -sSf -m 5 -X PUT 'http://${host}:9870/webhdfs/v1/written/${id}?op=MKDIRS&user.name=hdfs'`),
      async (host) =>
        parseNumbers(
          await lab.run("h3", `curl -sSf 'http://${host}:9870/webhdfs/v1/written?op=LISTSTATUS&user.name=hdfs'`),
          /"pathSuffix":"(\d+)"/g,
        ),
    ),
  );

  it("live: hdfs / failover: survives the failure of each step of a rehearsal", () => failEveryRehearsalStep(site));

  it("live: hdfs / restart-daemon: survives the failure of each step", () =>
    failEveryStep(site, { action: "hdfs/restart-daemon", role: /standby$/ }));

  it("live: hdfs / force-active: survives the failure of each step", () =>
    failEveryStep(site, { action: "hdfs/force-active", causeOutage: leaveTwoStandbys }));

  it("live: hdfs / take-over: survives the failure of each step", () =>
    failEveryStep(site, { action: "hdfs/take-over", causeOutage: loseHostThatCannotBeFenced }));

  // This scenario runs last, because it leaves automatic failover off.
  it("live: hdfs / make-active: survives the failure of each step", () =>
    failEveryStep(site, { action: "hdfs/make-active", causeOutage: restartWithoutControllers }));
});
