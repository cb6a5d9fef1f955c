import { describe, expect, it } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import { yarn } from "../../main/engines/yarn";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { shareCluster } from "./between-scenarios";
import {
  runAllCleanups,
  openLabConsole,
  summarizeRun,
  listAvailableTargets,
  summarizeFindings,
  type LabConsole,
} from "../../tools/lab/console";
import { createCaseRecorder } from "./record-case";
import { killAllApplications, submitApplication } from "./yarn-application";
import { expectNoTracesOn } from "./traces/traces";

const why = checkLabRequirements("yarn");

describe.skipIf(why !== null)(`YARN on the lab ${why ?? ""}`, { timeout: 300_000 }, () => {
  let lab: Lab;
  let console: LabConsole;
  const cleanUps: (() => Promise<unknown>)[] = [];
  /** The host whose NodeManager one test decommissions and the next test recommissions. */
  let decommissionedHost = "";

  shareCluster({
    start: async () => {
      lab = await startLab("yarn");
      console = openLabConsole(lab.sshConfigPath);
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      if (console.hasCluster()) await console.until(isHealthy, 120_000);
    },
  });

  const isHealthy = (seen: Assessment): boolean => summarizeFindings(seen).length === 0;
  const has =
    (reported: string) =>
    (seen: Assessment): boolean =>
      summarizeFindings(seen).includes(reported);
  /**
   * Matches an assessment with exactly these findings, so a transient finding on a busy machine causes another poll.
   */
  const hasOnly =
    (...reported: readonly string[]) =>
    (seen: Assessment): boolean =>
      summarizeFindings(seen).join() === reported.join();
  const listMembersInRole = (seen: Assessment, wanted: string): readonly string[] =>
    seen.members.flatMap(({ member, role }) =>
      role.state === "known" && role.value === `yarn/role.${wanted}` ? [member] : [],
    );
  /** Returns the host of the active ResourceManager, or an empty string if there is none. */
  const findActiveHost = (seen: Assessment): string =>
    listMembersInRole(seen, "active").join().replace(":resourcemanager", "");
  const waitForHealthyActive = async (): Promise<string> => findActiveHost(await console.until(isHealthy));
  const otherThan = (host: string): string => (host === "y1" ? "y2" : "y1");
  /** Returns the first columns of one row in a table on the consistency page. */
  const getTableRow = ({ consistency }: Assessment, table: string, subject: string): readonly unknown[] =>
    (consistency.tables.find(({ name }) => name === `yarn/table.${table}`)?.rows ?? [])
      .filter((row) => row.subject === subject)
      .flatMap(({ cells }) => cells.map((cell) => (cell.state === "known" ? cell.value : null)));
  const recordCase = createCaseRecorder(yarn, "3.4.3", () => ({ lab, console }));
  /** Runs the `yarn` command on a host without a ResourceManager and returns its output. */
  const tool = (words: string): Promise<string> => lab.run("y3", `runuser -u yarn -- yarn ${words} 2>&1`);
  async function kill(host: string, daemon: string): Promise<void> {
    await lab.faults.kill(host, `hadoop-yarn-${daemon}`);
    cleanUps.push(() => lab.faults.revive(host, `hadoop-yarn-${daemon}`));
  }
  /** Returns a NodeManager's state as the active ResourceManager reports it. */
  const getNodeManagerState = (seen: Assessment, host: string): unknown =>
    getTableRow(seen, "nodeManagers", `${host}:nodemanager`)[0];
  const containersOn = (seen: Assessment, host: string): number =>
    Number(getTableRow(seen, "nodeManagers", `${host}:nodemanager`)[2] ?? 0);
  const containersOf = (seen: Assessment): number =>
    ["y1", "y2", "y3"].reduce((sum, host) => sum + containersOn(seen, host), 0);
  /** Waits until an application is running in three containers. Several tests reuse the same application. */
  async function ensureApplicationRuns(): Promise<Assessment> {
    const before = await console.until(isHealthy);
    if (containersOf(before) === 0)
      await submitApplication(lab, findActiveHost(before), {
        name: "nightly",
        queue: "default",
        containers: 2,
        containerMb: 64,
        masterMb: 128,
      });
    return console.until((now) => containersOf(now) === 3 && isHealthy(now));
  }
  /** Kills every application and waits for its containers to exit. */
  async function stopApplications(): Promise<void> {
    await killAllApplications(lab, findActiveHost(await console.until((now) => findActiveHost(now) !== "")));
    await console.until((now) => containersOf(now) === 0 && findActiveHost(now) !== "");
  }

  it("live: yarn / A: finds every daemon from a host that has no ResourceManager", async () => {
    const found = await console.discover("y3");
    expect(found.problems).toEqual([]);
    const cluster = found.clusters.find(({ engine }) => engine === "yarn");
    expect(cluster?.members.map(({ member }) => member)).toEqual([
      "y1:nodemanager",
      "y1:resourcemanager",
      "y2:nodemanager",
      "y2:resourcemanager",
      "y3:nodemanager",
    ]);
    expect(cluster?.members.find(({ member }) => member === "y2:resourcemanager")?.settings).toMatchObject({
      name: "y2:8088",
      resourceManagers: "y1:8088,y2:8088",
      excludeFile: "/etc/hadoop/conf/yarn.exclude",
      control: "systemd:hadoop-yarn-resourcemanager.service",
      logFile: "/var/log/hadoop/hadoop-yarn-resourcemanager-y2.log",
    });
    await console.keep(cluster!, "yarn");
  });

  it("live: yarn / B: a healthy cluster has no findings, and the ResourceManager roles match `yarn rmadmin`", async () => {
    const seen = await console.until(isHealthy);
    expect([seen.level, seen.unknowns]).toEqual(["ok", 0]);
    const reported = await tool("rmadmin -getAllServiceState");
    for (const state of ["active", "standby"])
      expect(listMembersInRole(seen, state).map((member) => member.replace("resourcemanager", "8033"))).toEqual(
        [...reported.matchAll(/^(\S+)\s+(\w+)/gm)].flatMap(([, name, says]) => (says === state ? [name] : [])),
      );
    await recordCase("healthy", "Nothing; looked at twice.");
  });

  it("live: yarn / no-traces: watch, status, an examination and readiness cause no warning", async () => {
    await expectNoTracesOn(lab, "yarn");
  });

  it("live: yarn / C: shows the allocated memory of each NodeManager, as `yarn node` does", async () => {
    const seen = await ensureApplicationRuns();
    const report = await tool("node -list -showDetails");
    for (const host of ["y1", "y2", "y3"]) {
      const used = new RegExp(`^\\s*${host}:8041[^]*?Allocated Resources : <memory:(\\d+)`, "m").exec(report)?.[1];
      expect(seen.balances[0]?.shares.find(({ member }) => member === `${host}:nodemanager`)?.amount).toMatchObject({
        value: Number(used) / 512,
      });
    }
  });

  it("live: yarn / D: every NodeManager is connected to the ResourceManager that reports itself as active", async () => {
    const { consistency } = await console.until((now) => now.consistency.witnesses[0]?.verdict === "holds");
    expect(consistency.witnesses[0]?.witnesses).toHaveLength(4);
  });

  it("live: yarn / E: one ResourceManager may fail, and two NodeManagers may fail before running applications lack capacity", async () => {
    const { tolerances } = await console.until(isHealthy);
    expect(tolerances.map(({ needs, has: there, tolerates }) => [needs, there, tolerates])).toEqual([
      [1, 2, 1],
      [1, 3, 2],
    ]);
  });

  it("live: yarn / H: shows queued calls, call latency, connections and heap usage", async () => {
    const seen = await console.until(isHealthy);
    const figures =
      seen.members.find(({ member }) => member === `${findActiveHost(seen)}:resourcemanager`)?.figures ?? [];
    const names = figures.filter(({ figure }) => figure.state === "known").map(({ name }) => name);
    for (const name of ["waiting", "queueTime", "callTime", "connections", "heap"])
      expect(names).toContain(`yarn/figure.${name}`);
  });

  it(
    "live: yarn / safety: files that a standby would reject block the failover, and stopped queues are critical",
    { tags: ["core"] },
    async () => {
      const active = await waitForHealthyActive();
      await recordCase("healthy-with-files", "A healthy cluster, with its configuration files and queues.");
      const edit = async (host: string, script: string): Promise<readonly string[]> => {
        await lab.run(
          host,
          `cd /etc/hadoop/conf; [ -d /root/conf ] || cp -a . /root/conf; cp -p /root/conf/* .; ${script}`,
        );
        const answer = await console.plan("yarn/failover", `${active}:resourcemanager`);
        return answer.state === "refused" ? answer.objections.map(({ code }) => code) : [];
      };
      const standby = otherThan(active);
      cleanUps.push(() => edit(standby, ""));
      expect(await edit(standby, "sed -i '/reports.capacity/s/50/60/' capacity-scheduler.xml")).toContain(
        "yarn/queues.sum",
      );
      expect((await console.until(has("degraded safety/FailoverBlocked"))).tolerances[0]?.tolerates).toBe(0);
      expect(await edit(standby, "sed -i 's/,reports//; s/>50</>100</' capacity-scheduler.xml")).toContain(
        "yarn/queues.removed",
      );
      expect(await edit(standby, "")).toEqual([]);
      const setState = (state: string) =>
        edit(
          active,
          `for queue in default reports; do
sed -i "1a <property><name>yarn.scheduler.capacity.root.$queue.state</name><value>${state}</value></property>" capacity-scheduler.xml
done; runuser -u yarn -- yarn rmadmin -refreshQueues 2>&1`,
        );
      cleanUps.push(() => setState("RUNNING"));
      await setState("STOPPED");
      await console.until(has("critical yarn/QueuesRejectApplications"));
    },
  );

  it("live: yarn / failover: the other ResourceManager takes over, and a running application continues", async () => {
    const old = findActiveHost(await ensureApplicationRuns());
    expect(summarizeRun(await console.recover("yarn/failover", `${old}:resourcemanager`))).toBe("done");
    expect(await tool("rmadmin -getAllServiceState")).toMatch(new RegExp(`^${otherThan(old)}:8033\\s+active`, "m"));
    const seen = await console.until((now) => containersOf(now) === 3);
    expect(listMembersInRole(seen, "standby")).toEqual([`${old}:resourcemanager`]);
    expect(
      await lab.run("y3", `curl -s http://${findActiveHost(seen)}:8088/ws/v1/cluster/apps?states=RUNNING`),
    ).toContain("nightly");
  });

  it("live: yarn / kill-application: ends the chosen application only, also through the command line, as on a Kerberos cluster", async () => {
    const active = findActiveHost(await ensureApplicationRuns());
    const member = `${active}:resourcemanager`;
    cleanUps.push(() => console.change(member, { kerberos: false }));
    for (const kerberos of [false, true]) {
      await console.change(member, { kerberos });
      const request = { name: "unwanted", queue: "reports", containers: 1, containerMb: 64, masterMb: 128 };
      const id = await submitApplication(lab, active, request);
      expect(await console.plan("yarn/kill-application", id)).not.toHaveProperty("plan.backups");
      expect(summarizeRun(await console.recover("yarn/kill-application", id))).toBe("done");
      expect(await lab.run("y3", `curl -s http://${active}:8088/ws/v1/cluster/apps/${id}/state`)).toContain("KILLED");
    }
    expect(await lab.run("y3", `curl -s http://${active}:8088/ws/v1/cluster/apps?states=RUNNING`)).toContain("nightly");
  });

  it("live: yarn / job-log: lists a failed run with an error that is only in the container's log", async () => {
    const active = await waitForHealthyActive();
    const post = (path: string, body = {}) =>
      lab.run(
        "y3",
        `curl -sSf ${active}:8088/ws/v1/cluster/apps${path} --json @- <<'END'\n${JSON.stringify(body)}\nEND`,
      );
    const id = JSON.parse(await post("/new-application"))["application-id"];
    await post("", {
      "application-id": id,
      "application-name": "script",
      queue: "reports",
      "max-app-attempts": 2,
      resource: { memory: 64, vCores: 1 },
      "am-container-spec": { commands: { command: "python3 -c 'import billing' ><LOG_DIR>/stdout 2>&1" } },
    });
    const readRuns = async () => {
      const { clusterId } = await console.read();
      return (await console.ask("jobs:read", { clusterId, search: id })).jobs.flatMap(({ runs }) => runs);
    };
    await expect.poll(readRuns, { timeout: 90_000, interval: 2_000 }).toMatchObject([{ outcome: "failed" }]);
    expect(await readRuns()).toMatchObject([
      { attemptCount: 2, failure: { sign: "environment", error: expect.stringContaining("No module named") } },
    ]);
  });

  it("live: yarn / empty-nodemanager: the NodeManager gets no new containers and exits after its last container finishes", async () => {
    const before = await ensureApplicationRuns();
    decommissionedHost = ["y3", "y2", "y1"].find((host) => containersOn(before, host) > 0) ?? "";
    const member = `${decommissionedHost}:nodemanager`;
    // The ResourceManager counts a container before the NodeManager has launched it.
    await expect
      .poll(() => console.plan("yarn/restart-daemon", member), { timeout: 60_000, interval: 1_000 })
      .toMatchObject({ state: "refused", objections: [{ code: "yarn/runs-containers" }] });
    expect(summarizeRun(await console.recover("yarn/empty-nodemanager", member))).toBe("done");
    await console.until(hasOnly("watch yarn/NodeManagerEmptying"));
    await recordCase("emptying", "A NodeManager with running containers is being emptied.");
    await stopApplications();
    await console.until((now) => isHealthy(now) && getNodeManagerState(now, decommissionedHost) === "DECOMMISSIONED");
    expect(await tool("node -list -states DECOMMISSIONED")).toMatch(
      new RegExp(`${decommissionedHost}:8041\\s+DECOMMISSIONED`),
    );
    // The NodeManager exits shortly afterwards.
    await console.until((now) => listMembersInRole(now, "stopped").includes(member));
    await recordCase("after-emptying", "One of three NodeManagers was emptied.");
  });

  it("live: yarn / return-nodemanager: recommissions and starts a decommissioned NodeManager through the command line, as on a Kerberos cluster", async () => {
    const member = `${await waitForHealthyActive()}:resourcemanager`;
    await console.change(member, { kerberos: true });
    cleanUps.push(() => console.change(member, { kerberos: false }));
    expect(summarizeRun(await console.recover("yarn/return-nodemanager", `${decommissionedHost}:nodemanager`))).toBe(
      "done",
    );
    expect(await tool("node -list")).toMatch(new RegExp(`${decommissionedHost}:8041\\s+RUNNING`));
  });

  it("live: yarn / refresh-nodes: applies manually edited host lists, and is refused while the ResourceManagers' lists differ", async () => {
    const member = `${await waitForHealthyActive()}:resourcemanager`;
    const exclude = (host: string) => lab.run(host, "echo y3 >/etc/hadoop/conf/yarn.exclude");
    await exclude("y1");
    expect(await console.plan("yarn/refresh-nodes", member)).toMatchObject({
      objections: [{ code: "yarn/list-differs" }],
    });
    await exclude("y2");
    expect(summarizeRun(await console.recover("yarn/refresh-nodes", member))).toBe("done");
    await console.until(
      (now) =>
        getNodeManagerState(now, "y3") === "DECOMMISSIONED" &&
        listMembersInRole(now, "stopped").includes("y3:nodemanager"),
    );
    expect(summarizeRun(await console.recover("yarn/return-nodemanager", "y3:nodemanager"))).toBe("done");
  });

  it("live: yarn / rolling-restart: every daemon is restarted, the active ResourceManager last", async () => {
    const old = findActiveHost(
      await console.until((now) => listAvailableTargets(now, "yarn/rolling-restart").length > 0),
    );
    const run = await console.recover("yarn/rolling-restart", "all");
    expect([summarizeRun(run), run.steps.length, run.steps.at(-1)?.step.turnOf]).toEqual([
      "done",
      10,
      `${old}:resourcemanager`,
    ]);
    expect(await waitForHealthyActive()).toBe(otherThan(old));
  });

  it("live: yarn / leader-killed: the standby takes over the running application, and the dead ResourceManager is reported and restarted as standby", async () => {
    const old = findActiveHost(await ensureApplicationRuns());
    expect(await console.plan("yarn/restart-daemon", `${old}:resourcemanager`)).toMatchObject({ state: "refused" });
    await kill(old, "resourcemanager");
    const seen = await console.until(
      (now) =>
        findActiveHost(now) === otherThan(old) &&
        hasOnly("degraded yarn/ResourceManagerStopped")(now) &&
        containersOf(now) === 3,
    );
    expect(seen.tolerances[0]).toMatchObject({ has: 1, tolerates: 0 });
    await recordCase("leader-killed", "The active ResourceManager was killed and kept dead while an application ran.");
    expect(summarizeRun(await console.recover("yarn/restart-daemon", `${old}:resourcemanager`))).toBe("done");
    expect(listMembersInRole(await console.until(isHealthy), "standby")).toEqual([`${old}:resourcemanager`]);
  });

  it("live: yarn / G: the logs explain which ResourceManager became active", async () => {
    expect(await console.explained()).toContain("yarn/log.became-active");
  });

  it("live: yarn / split-view: reports two active ResourceManagers when a replaced one resumes without access to ZooKeeper", async () => {
    await stopApplications();
    const old = await waitForHealthyActive();
    await lab.faults.hang(old, "hadoop-yarn-resourcemanager");
    cleanUps.push(() => lab.faults.resume(old, "hadoop-yarn-resourcemanager"));
    await lab.faults.cutPort(old, 2181);
    cleanUps.push(() => lab.faults.healPorts(old));
    await console.until((now) => findActiveHost(now) === otherThan(old));
    await lab.faults.resume(old, "hadoop-yarn-resourcemanager");
    const seen = await console.until(has("critical yarn/TwoActiveResourceManagers"));
    expect(listMembersInRole(seen, "active")).toEqual(["y1:resourcemanager", "y2:resourcemanager"]);
    expect(seen.recoveries.find(({ action }) => action === "yarn/failover")?.objections).toMatchObject([
      { code: "yarn/no-one-active" },
    ]);
    await recordCase(
      "split-view",
      "The active ResourceManager was frozen until the other took over, and resumed without ZooKeeper.",
    );
  });

  it(
    "live: yarn / minority-partition: an isolated NodeManager is reported as lost, not stopped, and YARN keeps running",
    { tags: ["recording"] },
    async () => {
      await lab.faults.partition(["y3"], ["y1", "y2"]);
      cleanUps.push(() => lab.faults.healPartitions());
      const seen = await console.until(hasOnly("degraded yarn/NodeManagerLost"));
      expect(getNodeManagerState(seen, "y3")).toBe("LOST");
      expect(listMembersInRole(seen, "running")).toContain("y3:nodemanager");
      await recordCase("minority-partition", "The host without a ResourceManager was cut off from the two others.");
    },
  );

  it(
    "live: yarn / disk-full: a NodeManager with a full disk is unhealthy, with its health report, and recovers once space is freed",
    { tags: ["recording"] },
    async () => {
      await lab.faults.fillDisk("y3");
      cleanUps.push(() => console.change("y3:nodemanager", {}));
      cleanUps.push(() => lab.attempt("y3", "rm -f /data/1/.lab-fills-the-disk"));
      const seen = await console.until(has("degraded yarn/NodeManagerUnhealthy"));
      const { facts } = seen.findings.find(({ code }) => code === "yarn/NodeManagerUnhealthy") ?? {};
      expect(facts?.["said"]).toContain("used space above threshold");
      await recordCase("disk-full", "The disk of one NodeManager was filled.");
    },
  );

  it(
    "live: yarn / wrong-port: a daemon configured with a closed port is reported as unreadable, not stopped",
    { tags: ["recording"] },
    async () => {
      await console.change("y2:nodemanager", { httpPort: 9999 });
      cleanUps.push(() => console.change("y2:nodemanager", { httpPort: 8042 }));
      await console.until(hasOnly("unknown yarn/DaemonNotRead"));
      await recordCase("refused", "The port of one NodeManager's web server is wrong.");
    },
  );

  it(
    "live: yarn / garbled: another service on the port is not mistaken for YARN",
    { tags: ["recording"] },
    async () => {
      await console.change("y2:nodemanager", { httpPort: 22 });
      cleanUps.push(() => console.change("y2:nodemanager", { httpPort: 8042 }));
      await console.until(hasOnly("unknown yarn/DaemonNotRead"));
      await recordCase("garbled", "The port of one NodeManager's web server is that of its host's SSH service.");
    },
  );

  it("live: yarn / host-gone: a host that only Evenkeel cannot reach is not reported as down, and its ResourceManager is not replaced", async () => {
    const old = await waitForHealthyActive();
    await lab.faults.partition(["desktop"], [old]);
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until(has("unknown yarn/NoActiveResourceManager"));
    expect(summarizeFindings(seen).filter((reported) => !reported.startsWith("unknown"))).toEqual([]);
    expect(await console.plan("yarn/restart-daemon", `${old}:resourcemanager`)).toMatchObject({ state: "refused" });
    await recordCase("one-node-silent", "The desktop was cut off from the host of the active ResourceManager.");
  });
});
