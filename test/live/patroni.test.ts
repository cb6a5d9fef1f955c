import { mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import type { DiscoveredCluster } from "../../contract/model/inventory";
import { patroni } from "../../main/engine/patroni";
import { shouldRecordCase, openRecorder } from "../../tools/record/recorder";
import { createCertificateAuthority } from "../../tools/lab/certificates";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { shareCluster } from "./between-scenarios";
import {
  runAllCleanups,
  openLabConsole,
  summarizeRun,
  summarizeFindings,
  type LabConsole,
} from "../../tools/lab/console";
import { watchTakeover } from "./why-takeover";

const why = checkLabRequirements();
const all = ["t1", "t2", "t3"];
/** The password that the lab's Patroni sets for the postgres account. */
const superuserPassword = "postgres";

describe.skipIf(why !== null)(`Patroni on the lab ${why ?? ""}`, { timeout: 300_000 }, () => {
  let lab: Lab;
  let console: LabConsole;
  const cleanUps: (() => Promise<unknown>)[] = [];

  shareCluster({
    start: async () => {
      lab = await startLab("patroni");
      console = openLabConsole(lab.sshConfigPath);
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      if (console.hasCluster()) await console.until(isWell, 120_000);
    },
  });

  const isWell = (seen: Assessment): boolean => listEngineFindings(seen).length === 0;
  /**
   * Lists the findings, except host findings and the finding about frequent leader changes, which these tests cause.
   */
  const listEngineFindings = (seen: Assessment): readonly string[] =>
    summarizeFindings(seen).filter((one) => one.includes(" patroni/") && !one.endsWith("/LeaderChanging"));
  const inRole = (seen: Assessment, role: string): readonly string[] =>
    seen.members
      .filter((one) => one.role.state === "known" && one.role.value === `patroni/role.${role}`)
      .map(({ member }) => member);
  const leader = (seen: Assessment): string => inRole(seen, "leader")[0] ?? "";
  const others = (name: string): string[] => all.filter((one) => one !== name);
  const has =
    (code: string) =>
    (seen: Assessment): boolean =>
      listEngineFindings(seen).some((one) => one.endsWith(` patroni/${code}`));
  const getFindingParams = (seen: Assessment, code: string): Assessment["findings"][number]["facts"] | undefined =>
    seen.findings.find((one) => one.code === `patroni/${code}`)?.facts;
  const waitForHealthyLeader = async (): Promise<string> =>
    leader(await console.until((seen) => isWell(seen) && leader(seen) !== "", 90_000));
  /** Matches an assessment with exactly these findings. */
  const hasOnly =
    (...said: readonly string[]) =>
    (seen: Assessment): boolean =>
      listEngineFindings(seen).join() === said.join();
  /**
   * Retries, because Patroni rejects requests while it starts or connects to its store. Sending a setting twice is
   * harmless.
   */
  const patch = (host: string, settings: Readonly<Record<string, unknown>>): Promise<string> =>
    lab.run(
      host,
      `curl -sf -m 10 --retry 20 --retry-delay 1 --retry-all-errors -X PATCH -d '${JSON.stringify(settings)}' 127.0.0.1:8008/config`,
    );
  const sql = (host: string, statement: string): Promise<string> =>
    lab.run(host, `cd / && runuser -u postgres -- psql -qAtX -c "${statement}"`);

  async function recordCase(
    name: string,
    what: string,
    {
      cluster = console.cluster(),
      databasePassword = null,
      betweenLooks,
    }: {
      readonly cluster?: DiscoveredCluster;
      readonly databasePassword?: string | null;
      readonly betweenLooks?: () => Promise<void>;
    } = {},
  ): Promise<void> {
    if (!shouldRecordCase("patroni", name)) return;
    await openRecorder(lab.sshConfigPath, databasePassword).record(patroni, cluster, name, {
      what,
      version: "Patroni 3.0.2, PostgreSQL 15",
      origin: "three Debian 12 hosts of the lab",
      withPrevious: name === "healthy" || databasePassword !== null || betweenLooks !== undefined,
      ...(betweenLooks !== undefined && { betweenLooks }),
    });
  }

  it("live: patroni / A: finds all members from one host, and offers none of their servers as plain PostgreSQL", async () => {
    const found = await console.discover("t2");
    expect(found.clusters.map(({ engine }) => engine).sort()).toEqual(["etcd", "patroni"]);
    expect(found.problems.map(({ code }) => code)).toEqual(all.map(() => "postgresql/left-to-patroni"));
    const cluster = found.clusters.find(({ engine }) => engine === "patroni");
    expect(cluster?.members.map(({ member }) => member)).toEqual(all);
    expect(cluster?.members[0]?.settings).toMatchObject({
      scope: "lab",
      name: "t1",
      port: 8008,
      postgresPort: 5432,
      dataDirectory: "/var/lib/postgresql/15/patroni",
      control: "systemd:patroni.service",
      storeKind: "etcd3",
      storePort: 2379,
      changesNeedLogin: false,
    });
    await console.keep(cluster!, "patroni");
  });

  it("live: patroni / B: a healthy cluster has no findings", async () => {
    const seen = await console.until(isWell, 60_000);
    expect([seen.level, seen.unknowns]).toEqual(["ok", 0]);
    expect([inRole(seen, "leader").length, inRole(seen, "replica").length]).toEqual([1, 2]);
    await recordCase("healthy", "Nothing; looked at twice.");
  });

  it("live: patroni / C: shows replica lag and connections, and marks connections as missing if the login is rejected", async () => {
    const states = (seen: Assessment, at: number): readonly (string | undefined)[] | undefined =>
      seen.balances[at]?.shares.map(({ amount }) => amount.state);
    const seen = await console.until((now) => [0, 1].every((at) => states(now, at)?.every((one) => one === "known")));
    expect(seen.balances.map(({ measure }) => measure)).toEqual(["patroni/balance.connections", "patroni/balance.lag"]);
    // The Unix socket accepts only the user that matches the server's operating system account.
    cleanUps.push(() => console.change(all[0]!, { user: "postgres" }));
    await console.change(all[0]!, { user: "nobody" });
    await console.until((now) => states(now, 0)?.join(" ") === "missing known known");
  });

  it("live: patroni / D: all members agree on the leader, timeline, member list and system identifier", async () => {
    const { consistency } = await console.until(
      (seen) => isWell(seen) && seen.consistency.witnesses.every(({ verdict: said }) => said === "holds"),
    );
    expect(consistency.witnesses.map(({ verdict: said }) => said)).toEqual(consistency.witnesses.map(() => "holds"));
    expect(consistency.tables.map(({ rows }) => rows.length).slice(0, 2)).toEqual([3, 3]);
  });

  it("live: patroni / E: two candidates could take over", async () => {
    const { tolerances } = await console.until(isWell);
    expect(tolerances.map(({ object, has: seen, tolerates }) => [object.code, seen, tolerates])).toEqual([
      ["patroni/tolerance.service", 3, 2],
      ["patroni/tolerance.store", null, null],
    ]);
  });

  /**
   * Starts a second cluster on two of the hosts, with the same scope and member names but its own namespace in the same
   * store.
   */
  async function startSecond(): Promise<void> {
    const change = `sed -e 's#^namespace: .*#namespace: /second/#' -e 's/:8008/:8009/g' -e 's/:5432/:5433/g' -e 's#15/patroni#15/second#' -e 's/pgpass_patroni/pgpass_second/'`;
    for (const host of second) {
      cleanUps.push(() =>
        lab.run(
          host,
          "systemctl stop patroni-second; rm -rf /etc/patroni-second.yml /var/lib/postgresql/15/second; ETCDCTL_API=3 etcdctl del --prefix /second/",
        ),
      );
      await lab.run(
        host,
        `install -o postgres -m 600 /dev/null /etc/patroni-second.yml; ${change} /etc/patroni/config.yml >/etc/patroni-second.yml
systemd-run -qG --unit=patroni-second --uid=postgres /usr/bin/patroni /etc/patroni-second.yml`,
      );
    }
  }
  const second = ["t1", "t2"];

  it("live: patroni / same-scope: two clusters with the same scope on the same hosts are discovered and read separately", async () => {
    await startSecond();
    // Patroni responds before its server is running, and the recording must show the complete cluster.
    const roles = async (): Promise<string> =>
      (await lab.attempt("t1", "curl -s -m 2 127.0.0.1:8009/cluster")).stdout.replaceAll(/"tags": \{[^}]*\}/g, "");
    await expect
      .poll(roles, { timeout: 180_000 })
      .toMatch(/^(?=[^]*"role": "leader")(?=[^]*"role": "replica")(?:[^]*"state": "running"[^}]*"timeline": 1\b){2}/);
    const found = (await console.discover("t1")).clusters.filter(({ engine }) => engine === "patroni");
    expect(
      found.map(({ suggestedName, members }) => [
        suggestedName,
        members.map(({ member, settings }) => [member, settings.port]),
      ]),
    ).toEqual([
      ["lab", all.map((host) => [host, 8008])],
      ["lab", second.map((host) => [host, 8009])],
    ]);
    const other = openLabConsole(lab.sshConfigPath);
    cleanUps.push(() => other.close());
    await other.keep(found[1]!, "the second");
    const seen = await other.until((now) => isWell(now) && inRole(now, "replica").length === 1, 60_000);
    expect(inRole(seen, "leader").length).toBe(1);
    await recordCase("healthy-first-of-scope", "A second cluster of the same scope runs on two of the hosts.");
    await recordCase("healthy-second-of-scope", "The second cluster of its scope, in a namespace of its own.", {
      cluster: found[1]!,
    });
  });

  it("live: patroni / switchover: promotes the chosen replica, and all members follow it on a new timeline", async () => {
    const old = await waitForHealthyLeader();
    const [next = "", third = ""] = others(old);
    const run = await console.recover("patroni/switchover", next);
    expect(summarizeRun(run)).toBe("done");
    const seen = await console.until(isWell);
    expect(leader(seen)).toBe(next);
    expect([...inRole(seen, "replica")].sort()).toEqual([old, third].sort());
  });

  /** Queries the server directly. */
  const isPromoted = (host: string): Promise<boolean> =>
    lab
      .attempt(host, "curl -s -m 5 -o /dev/null -w '%{http_code}' 127.0.0.1:8008/primary")
      .then(({ stdout }) => stdout === "200");

  it("live: patroni / leader-changed: a plan made before the leader changed is refused at approval", async () => {
    const old = await waitForHealthyLeader();
    const [next = "", third = ""] = others(old);
    const answer = await console.plan("patroni/switchover", next);
    if (answer.state === "refused") throw new Error(JSON.stringify(answer));
    const asked = JSON.stringify({ leader: old, candidate: third });
    // Patroni refuses the switchover while it considers the candidate to be lagging, so the request is repeated.
    const leads = async (): Promise<boolean> => {
      if (await isPromoted(third)) return true;
      await lab.attempt(old, `curl -s -m 30 -X POST -d '${asked}' 127.0.0.1:8008/switchover`);
      return isPromoted(third);
    };
    await expect.poll(leads, { timeout: 90_000, interval: 1_000 }).toBe(true);
    await console.until((now) => isWell(now) && leader(now) === third, 90_000);
    const { planId, fingerprint, confirmation } = answer.plan;
    const typed = confirmation.kind === "type" ? confirmation.text : "";
    await expect(console.ask("recovery:approve", { planId, fingerprint, typed, reason: "a test" })).rejects.toThrow(
      "recovery:approve: refused",
    );
    expect(leader(await console.read())).toBe(third);
  });

  it("live: patroni / G: explains the change of leader from the journal", async () => {
    const { clusterId } = await console.read();
    const logs = () => console.ask("logs:read", { clusterId, mostLines: 3000 });
    await expect
      .poll(async () => (await logs()).lines.map(({ explanation }) => explanation?.code), { timeout: 30_000 })
      .toEqual(expect.arrayContaining(["patroni/log.promoted", "patroni/log.failover-request"]));
    const { sources } = await logs();
    expect(sources.map(({ reason }) => reason)).toEqual([null, null, null]);
    // Following each journal from its cursor yields a new line within Patroni's ten-second loop, and no old lines.
    const after = sources.flatMap(({ cursor }) => cursor ?? []);
    const readAt = Math.min(...after.map((one) => one.readAt));
    const followed = () => console.ask("logs:read", { clusterId, mostLines: 3000, after });
    await expect
      .poll(async () => new Set((await followed()).lines.map(({ member }) => member)).size, { timeout: 30_000 })
      .toBe(3);
    expect((await followed()).lines.filter(({ at }) => (at ?? 0) < readAt - 2_000)).toEqual([]);
  });

  it("live: patroni / pause: reports a paused cluster and the impact, and a recovery resumes it", async () => {
    await waitForHealthyLeader();
    expect(summarizeRun(await console.recover("patroni/pause", "lab"))).toBe("done");
    const seen = await console.until(hasOnly("watch patroni/Paused"));
    expect(seen.tolerances[0]?.tolerates).toBe(0);
    await recordCase("paused", "Patroni was paused.");
    expect(summarizeRun(await console.recover("patroni/resume", "lab"))).toBe("done");
  });

  it("live: patroni / switchover-paused: promotes the chosen replica while Patroni is paused, and Patroni stays paused", async () => {
    const old = await waitForHealthyLeader();
    const [next = ""] = others(old);
    expect(summarizeRun(await console.recover("patroni/pause", "lab"))).toBe("done");
    cleanUps.push(() => patch(next, { pause: null }));
    expect(await warned("patroni/switchover", next)).toContain("patroni/warning.paused-meanwhile");
    expect(summarizeRun(await console.recover("patroni/switchover", next))).toBe("done");
    // The replicas reconnect to the leader within seconds.
    expect(leader(await console.until(hasOnly("watch patroni/Paused")))).toBe(next);
  });
  it("live: patroni / restart-server: the leader's server is restarted while Patroni is paused, and leads again", async () => {
    const first = await waitForHealthyLeader();
    expect(summarizeRun(await console.recover("patroni/pause", "lab"))).toBe("done");
    cleanUps.push(() => patch(first, { pause: null }));
    expect(await warned("patroni/restart-server", first)).toContain("patroni/warning.paused-meanwhile");
    expect(summarizeRun(await console.recover("patroni/restart-server", first))).toBe("done");
    // The replicas reconnect to the leader within seconds.
    expect(leader(await console.until(hasOnly("watch patroni/Paused")))).toBe(first);
  });

  it("live: patroni / rolling-restart: the server of every member is restarted, the leader's last", async () => {
    const first = await waitForHealthyLeader();
    const run = await console.recover("patroni/rolling-restart", "all");
    expect([summarizeRun(run), run.steps.length, run.steps.at(-1)?.step.node]).toEqual(["done", 3, first]);
    expect(await waitForHealthyLeader()).toBe(first);
  });

  it("live: patroni / reinitialize: rebuilds a replica while Patroni is paused", async () => {
    const first = await waitForHealthyLeader();
    const [replica = ""] = others(first);
    expect(summarizeRun(await console.recover("patroni/pause", "lab"))).toBe("done");
    cleanUps.push(() => patch(first, { pause: null }));
    expect(summarizeRun(await console.recover("patroni/reinitialize", replica))).toBe("done");
    await console.until(hasOnly("watch patroni/Paused"));
  });

  const warned = async (action: string, target: string): Promise<readonly string[]> => {
    const answer = await console.plan(action, target);
    return answer.state === "planned" ? answer.plan.warnings.map(({ code }) => code) : [JSON.stringify(answer)];
  };

  it("live: patroni / synchronous: only a synchronous replica is offered, and it takes over", async () => {
    const old = await waitForHealthyLeader();
    await patch(old, { synchronous_mode: true });
    cleanUps.push(() => patch(old, { synchronous_mode: null }));
    const seen = await console.until((now) => isWell(now) && targetsOf(now, "patroni/switchover").length === 1, 60_000);
    const [next = ""] = targetsOf(seen, "patroni/switchover");
    await recordCase("healthy-synchronous", "Synchronous mode with one synchronous replica.");
    const refused = await console.plan("patroni/switchover", others(old).find((one) => one !== next) ?? "");
    expect(JSON.stringify(refused)).toContain("patroni/is-not-synchronous");
    expect(await warned("patroni/restart-server", next)).toContain("patroni/warning.not-synchronous-meanwhile");
    expect(summarizeRun(await console.recover("patroni/switchover", next))).toBe("done");
  });
  const targetsOf = (seen: Assessment, action: string): readonly string[] =>
    (seen.recoveries.find((one) => one.action === action)?.targets ?? [])
      .filter(({ objections }) => objections.length === 0)
      .map(({ target }) => target);

  it("live: patroni / synchronous-on: a replica becomes synchronous, and a switchover no longer warns of data loss", async () => {
    const first = await waitForHealthyLeader();
    cleanUps.push(async () => {
      await patch(first, { synchronous_mode: null });
      // The leader notices the change in its next loop. If the mode were enabled again before then, it would appear as
      // on, off and on.
      await console.until((now) => targetsOf(now, "patroni/switchover").length === 2, 60_000);
    });
    const [before = ""] = others(first);
    expect(await warned("patroni/switchover", before)).toContain("patroni/warning.link-may-break");
    expect(summarizeRun(await console.recover("patroni/synchronous-on", "lab"))).toBe("done");
    const [next = ""] = targetsOf(await console.read(), "patroni/switchover");
    expect(await warned("patroni/switchover", next)).not.toContain("patroni/warning.link-may-break");
  });

  it("live: patroni / synchronous-off: commits no longer wait for a replica", async () => {
    const first = await waitForHealthyLeader();
    await patch(first, { synchronous_mode: true });
    cleanUps.push(() => patch(first, { synchronous_mode: null }));
    await console.until((now) => isWell(now) && targetsOf(now, "patroni/switchover").length === 1, 60_000);
    expect(summarizeRun(await console.recover("patroni/synchronous-off", "lab"))).toBe("done");
    expect(targetsOf(await console.read(), "patroni/switchover").length).toBe(2);
    expect(await console.plan("patroni/synchronous-off", "lab")).toMatchObject({ state: "refused" });
  });

  it("live: patroni / synchronous-count: reports fewer synchronous replicas than configured, before the last one is lost", async () => {
    const first = await waitForHealthyLeader();
    const [one = ""] = others(first);
    await patch(first, { synchronous_mode: true, synchronous_node_count: 2 });
    cleanUps.push(() => patch(first, { synchronous_mode: null, synchronous_node_count: null }));
    await console.until((now) => isWell(now) && targetsOf(now, "patroni/switchover").length === 2, 60_000);
    await lab.run(one, "printf 'tags: {nosync: true}\n' >> /etc/patroni/config.yml; systemctl reload patroni");
    cleanUps.push(() => lab.run(one, "sed -i '/^tags:/d' /etc/patroni/config.yml; systemctl reload patroni"));
    const seen = await console.until(hasOnly("watch patroni/SynchronousTooFew"));
    expect(getFindingParams(seen, "SynchronousTooFew")).toMatchObject({ leader: first, has: 1, wanted: 2 });
    await recordCase("synchronous-too-few", "Two synchronous replicas are asked for and one replica is tagged nosync.");
  });

  it("live: patroni / resume: is refused if the cluster is not paused", async () => {
    await waitForHealthyLeader();
    expect(await console.plan("patroni/resume", "lab")).toMatchObject({ state: "refused" });
  });

  it("live: patroni / restart-server: reports a pending restart and performs it through Patroni", async () => {
    const [replica = ""] = others(await waitForHealthyLeader());
    // Toggles the value in either direction, so that a retry of the test also changes it.
    const other = "s/shared_buffers: 16MB/shared_buffers: 18MB/;t;s/shared_buffers: 18MB/shared_buffers: 16MB/";
    await lab.run(replica, `sed -i '${other}' /etc/patroni/config.yml; systemctl reload patroni`);
    await console.until(hasOnly("watch patroni/PendingRestart"));
    await recordCase("pending-restart", "shared_buffers was changed on one replica.");
    expect(summarizeRun(await console.recover("patroni/restart-server", replica))).toBe("done");
    await console.until(isWell);
  });

  /**
   * Repairs the old leader if its diverged WAL keeps it from following or starting. Patroni 3.0 does not always fix
   * this automatically.
   */
  async function repairOldLeader(old: string): Promise<void> {
    const stuckOnes = ["degraded patroni/TimelineBehind", "degraded patroni/ServerNotRunning"];
    // A server that is starting or rewinding looks the same for a while, so it counts as stuck only if the state
    // persists.
    let stuckSince: number | null = null;
    const later = await console.until((now) => {
      stuckSince = stuckOnes.includes(listEngineFindings(now).join()) ? (stuckSince ?? Date.now()) : null;
      return isWell(now) || (stuckSince !== null && Date.now() - stuckSince > 15_000);
    }, 90_000);
    if (isWell(later)) return;
    const stuck = has("TimelineBehind")(later) ? "TimelineBehind" : "ServerNotRunning";
    await recordCase(
      stuck === "TimelineBehind" ? "replica-stuck" : "server-not-running",
      "The old leader, which had written alone, was started again and does not follow.",
    );
    expect(summarizeRun(await console.recover("patroni/reinitialize", old))).toBe("done");
  }

  it("live: patroni / leader-killed: another member takes over from a dead leader, which follows after its Patroni is started", async () => {
    const old = await waitForHealthyLeader();
    const expectExplained = await watchTakeover(lab, console, cleanUps);
    await lab.faults.kill(old, "patroni");
    cleanUps.push(() => lab.faults.revive(old, "patroni"));
    await console.until(
      (now) => leader(now) !== "" && leader(now) !== old && isOneLed(now) && has("PatroniStopped")(now),
      90_000,
    );
    await expectExplained(old);
    await recordCase("leader-killed", "Patroni and PostgreSQL of the leader were killed and kept dead; another leads.");
    expect(await console.plan("patroni/failover", others(old)[0] ?? "")).toMatchObject({ state: "refused" });
    expect(summarizeRun(await console.recover("patroni/restart-patroni", old))).toBe("done");
    await repairOldLeader(old);
  });
  const isOneLed = (seen: Assessment): boolean => !has("LeaderViewsDiffer")(seen) && !has("NoLeader")(seen);

  it("live: patroni / leader-restarts: if a crashed leader restarts after 0.1, 5 or 30 seconds, one leader remains with all replicated rows", async () => {
    await sql(await waitForHealthyLeader(), "create table restarts (delay numeric)");
    for (const delaySeconds of [0.1, 5, 30]) {
      const old = await waitForHealthyLeader();
      const count = `select count(*) from restarts where delay = ${delaySeconds}`;
      await sql(old, `insert into restarts select ${delaySeconds} from generate_series(1, 500)`);
      for (const one of others(old)) await expect.poll(() => sql(one, count), { timeout: 30_000 }).toBe("500\n");
      // The PostgreSQL server is killed too, as when the host runs out of memory.
      const restartsAt = await lab.faults.crash(old, "patroni", delaySeconds, { onlyMain: false });
      cleanUps.push(() => lab.faults.revive(old, "patroni"));
      while (Date.now() < restartsAt + 3_000) expect((await primariesNow()).length).toBeLessThan(2);
      await repairOldLeader(old);
      const first = await waitForHealthyLeader();
      expect(await primariesNow()).toEqual([first]);
      expect([delaySeconds, await sql(first, count)]).toEqual([delaySeconds, "500\n"]);
    }
    await sql(await waitForHealthyLeader(), "drop table restarts");
  });
  const primariesNow = async (): Promise<readonly string[]> => {
    const answers = await Promise.all(all.map((one) => lab.attempt(one, takesWrites)));
    return all.filter((_, at) => answers[at]?.code === 0);
  };

  /**
   * Kills a hung Patroni so that its unit restarts it. If it were resumed instead, it would overwrite the new leader's
   * key (3.0.2, etcd3). The promoted member would then step down and lose the writes that it had accepted.
   */
  const killHungPatroni = (host: string): Promise<unknown> =>
    lab.attempt(
      host,
      `pid=$(systemctl show -P MainPID patroni); case $(cut -d' ' -f3 /proc/$pid/stat) in T) kill -KILL $pid;; esac`,
    );

  /**
   * Expects, for `forMs`, that neither the leader nor its server is reported as down, and that no recovery can kill or
   * replace the leader.
   */
  async function expectNoFailoverOffered(first: string, forMs: number): Promise<void> {
    for (const end = Date.now() + forMs; Date.now() < end;) {
      const seen = await console.read();
      expect(listEngineFindings(seen).filter((one) => /^critical|Stopped|Hung/.test(one))).toEqual([]);
      expect(await console.plan("patroni/failover", others(first)[0] ?? "")).toMatchObject({ state: "refused" });
      for (const action of ["end-second-primary", "restart-patroni"])
        expect(await console.plan(`patroni/${action}`, first)).toMatchObject({ state: "refused" });
    }
    expect(await sql(first, "select pg_is_in_recovery()")).toBe("f\n");
  }

  it("live: patroni / leader-unseen: a leader that only Evenkeel cannot reach is not reported as down or replaced", async () => {
    const first = await waitForHealthyLeader();
    await lab.faults.partition(["desktop"], [first]);
    cleanUps.push(() => lab.faults.healPartitions());
    await console.until(has("MemberNotRead"), 90_000);
    await expectNoFailoverOffered(first, 25_000);
  });

  it("live: patroni / leader-hung: reports that a hung Patroni's server still accepts writes, before another member is promoted", async () => {
    const old = await waitForHealthyLeader();
    // A longer ttl leaves time to poll before the leader key expires.
    await patch(old, { ttl: 60 });
    cleanUps.push(() => patch(old, { ttl: 20 }));
    const lease = (): Promise<string> =>
      lab.run(
        old,
        `export ETCDCTL_API=3; etcdctl lease timetolive $(printf %x $(etcdctl get /service/lab/leader -w json | sed 's/.*"lease":\\([0-9]*\\).*/\\1/'))`,
      );
    await expect.poll(lease, { timeout: 60_000 }).toContain("TTL(60s)");
    await lab.faults.hang(old, "patroni", { onlyMain: true });
    cleanUps.push(() => killHungPatroni(old));
    const unguarded = await console.until(has("PrimaryUnguarded"), 50_000);
    expect(listEngineFindings(unguarded)).toContain("critical patroni/PrimaryUnguarded");
    await recordCase("leader-hung", "SIGSTOP to the Patroni of the leader; its key has not expired yet.");
    await killHungPatroni(old);
    await repairOldLeader(old);
  });

  /** Hangs the leader's Patroni until another server reports that it is also a primary. */
  async function causeSplitBrain(): Promise<string> {
    const old = await waitForHealthyLeader();
    await lab.faults.hang(old, "patroni", { onlyMain: true });
    cleanUps.push(() => killHungPatroni(old));
    const anyOther = async (): Promise<boolean> => (await Promise.all(others(old).map(isPromoted))).includes(true);
    await expect.poll(anyOther, { timeout: 90_000 }).toBe(true);
    return old;
  }

  it("live: patroni / split-view: reports two primaries while both accept writes", async () => {
    const old = await causeSplitBrain();
    const seen = await console.until(has("TwoPrimaries"), 30_000);
    expect(seen.level).toBe("critical");
    expect(listEngineFindings(seen)).toContain("critical patroni/TwoPrimaries");
    expect(String(getFindingParams(seen, "TwoPrimaries")?.members)).toContain(old);
    await killHungPatroni(old);
    await repairOldLeader(old);
  });

  it("live: patroni / end-second-primary: kills a second primary whose Patroni hangs, and offers no other recovery until then", async () => {
    const old = await causeSplitBrain();
    const now = await console.until((one) => leader(one) !== "" && has("TwoPrimaries")(one));
    expect(getFindingParams(now, "TwoPrimaries")).toMatchObject({ named: leader(now), others: old });
    await sql(old, "create table lost (id int)");
    await recordCase(
      "split-view",
      "The leader's Patroni hung until another was promoted; the old server still takes writes. Looked at twice.",
      { betweenLooks: () => pause(2_000) },
    );
    expect(await console.plan("patroni/restart-patroni", old)).toMatchObject({ state: "refused" });
    expect(await console.plan("patroni/switchover", others(old)[0] ?? "")).toMatchObject({ state: "refused" });
    expect(summarizeRun(await console.recover("patroni/end-second-primary", old))).toBe("done");
    expect(leader(await console.until((one) => leader(one) !== ""))).toBe(leader(now));
    await repairOldLeader(old);
  });

  /**
   * Writes 40 MiB of WAL, or stops early when a server cannot store more: a replica stops streaming or the leader goes
   * down. Each record is 256 KiB, because a partly received last record is not replayed, and a large one would cause a
   * finding of its own.
   */
  const fillLog = (host: string): Promise<unknown> =>
    lab.attempt(
      host,
      `cd /; for i in $(seq 5); do
left=$(timeout 5 runuser -u postgres -- psql -qAtXc "select pg_logical_emit_message(false, 'x', repeat(md5(i::text), 8192)) from generate_series(1, 32) i; select count(*) from pg_stat_replication where state = 'streaming'" | tail -1)
[ "$left" = 2 ] || { sleep 0.5; break; }; done`,
    );
  const takesWrites = "cd / && runuser -u postgres -- psql -qAtXc 'select txid_current()'";
  const writesPast =
    "cd / && runuser -u postgres -- psql -qAtX -c 'select pg_switch_wal()' -c \"select pg_logical_emit_message(false, 'past', 'it')\"";
  /** Returns the leader once its server accepts writes, which can be later than Patroni reports it as the leader. */
  const waitForWritableLeader = async (): Promise<string> => {
    let first = "";
    await console.until(async (seen) => {
      first = leader(seen);
      return first !== "" && (await lab.attempt(first, takesWrites)).code === 0;
    }, 60_000);
    return first;
  };
  async function copyAnew(first: string): Promise<void> {
    const seen = await console.read();
    for (const { facts } of seen.findings.filter(({ code }) => code === "patroni/NotStreaming"))
      await lab.run(first, `patronictl -c /etc/patroni/config.yml reinit lab ${facts.member} --force`);
    await console.until(isWell, 90_000);
  }
  async function fillDisk(host: string): Promise<void> {
    await lab.faults.fillDisk(host, "/var/lib/postgresql");
    cleanUps.push(async () => {
      await lab.faults.freeDisk(host, "/var/lib/postgresql");
      const first = await waitForWritableLeader();
      // Replicas may hold the start of a WAL file that the leader has lost. They wait indefinitely until the leader
      // writes past that point.
      await lab.run(first, writesPast);
      await console.until(isWell, 20_000).catch(() => copyAnew(first));
    });
    // Disks are read on the first poll and then only at intervals, so saving the member again forces a fresh reading.
    await console.change(host, {});
  }
  const isFull = (seen: Assessment): boolean => summarizeFindings(seen).includes("critical linux/DiskFull");

  /**
   * Polls until the condition is met, while the leader writes WAL and the disk is refilled. Refilling is needed because
   * a server frees space when it restarts or removes old WAL files.
   */
  async function pollWhileDiskFull(
    { first, full }: { readonly first: string; readonly full: string | null },
    wanted: (seen: Assessment) => boolean,
  ): Promise<Assessment> {
    const over = new AbortController();
    const filling = (async () => {
      while (!over.signal.aborted) {
        await fillLog(first);
        if (full !== null) await lab.faults.keepDiskFull(full, "/var/lib/postgresql");
      }
    })();
    try {
      return await console.until(wanted, 90_000);
    } finally {
      over.abort();
      await filling;
    }
  }

  it("live: patroni / disk-full: a full disk stops the leader's server while Patroni keeps the leader key, so no member accepts writes", async () => {
    const first = await waitForHealthyLeader();
    await fillDisk(first);
    const seen = await pollWhileDiskFull(
      // Without space for its lock file, the server would fail to start immediately, and Patroni would release the
      // leader key.
      { first, full: null },
      (now) => isFull(now) && listEngineFindings(now).join() === "critical patroni/NoLeader",
    );
    expect(getFindingParams(seen, "NoLeader")).toEqual({ named: first });
    await recordCase("disk-full", "The data disk of the leader's server is full: it ends whenever it is started.");
  });

  it("live: patroni / disk-full: a replica with a full disk stops streaming, and the leader is unaffected", async () => {
    const first = await waitForHealthyLeader();
    const [replica = ""] = others(first);
    await fillDisk(replica);
    const isNamed = (now: Assessment): boolean => summarizeFindings(now).some((one) => one.endsWith(" linux/DiskFull"));
    const seen = await pollWhileDiskFull(
      { first, full: replica },
      // The replica's server exits when it cannot write, and may lack the space to restart.
      (now) => isNamed(now) && (has("NotStreaming")(now) || has("ServerNotRunning")(now)) && leader(now) === first,
    );
    expect(listEngineFindings(seen).filter((one) => one.startsWith("critical"))).toEqual([]);
    await recordCase("replica-disk-full", "The data disk of one replica is full.");
  });

  it("live: patroni / reinitialize: discards a replica's data and copies it from the leader", async () => {
    const [replica = ""] = others(await waitForHealthyLeader());
    await lab.run(replica, "touch /var/lib/postgresql/15/patroni/of-the-old-data");
    expect(summarizeRun(await console.recover("patroni/reinitialize", replica))).toBe("done");
    expect(await lab.run(replica, "ls /var/lib/postgresql/15/patroni")).not.toContain("of-the-old-data");
  });

  const writeSome = (host: string): Promise<string> =>
    sql(
      host,
      "create table filler as select repeat(md5(i::text), 20) as t from generate_series(1, 20000) i; drop table filler",
    );

  it("live: patroni / lag: a replica that exceeds Patroni's lag limit is not a candidate for Evenkeel or Patroni", async () => {
    const first = await waitForHealthyLeader();
    const [replica = "", other = ""] = others(first);
    const signal = (name: string): Promise<string> =>
      lab.run(replica, `for p in $(pgrep -f 'wal[r]eceiver'); do kill -${name} $p; done`);
    // After this timeout the leader would drop the connection, and the replica would count as not streaming.
    const senderTimeout = async (setting: string): Promise<void> => {
      await sql(first, `alter system ${setting}`);
      await sql(first, "select pg_reload_conf()");
    };
    await senderTimeout("set wal_sender_timeout = '5min'");
    cleanUps.push(() => senderTimeout("reset wal_sender_timeout"));
    await signal("STOP");
    cleanUps.push(() => signal("CONT"));
    await writeSome(first);
    // A poll may catch the other replica while it is still replaying the new writes.
    await console.until(hasOnly("watch patroni/ReplicaLagging"));
    await recordCase("replica-lagging", "The WAL receiver of one replica hangs and some 14 MiB were written.");
    expect(JSON.stringify(await console.plan("patroni/switchover", replica))).toContain("patroni/too-far-behind");
    expect(await warned("patroni/switchover", other)).toContain("patroni/warning.stop-waits");
    // Patroni measures lag against the leader position last saved in the store. Until that position is updated, Patroni
    // would allow a switchover to this replica.
    const stored = (): Promise<string> =>
      lab.run(first, "ETCDCTL_API=3 etcdctl get --print-value-only /service/lab/status");
    const told = await lab.run(replica, "curl -s 127.0.0.1:8008/patroni");
    await expect.poll(async () => bytesBetween(told, await stored()), { timeout: 60_000 }).toBeGreaterThan(1_048_576);
    const asked = JSON.stringify({ leader: first, candidate: replica });
    const said = await lab.run(first, `curl -s -X POST -d '${asked}' 127.0.0.1:8008/switchover`);
    expect([said, leader(await console.read())]).toEqual([expect.stringContaining("failed"), first]);
  });
  /** Returns the bytes between the position that a replica reports and the leader position in the store. */
  const bytesBetween = (told: string, stored: string): number => {
    const { xlog } = JSON.parse(told) as {
      readonly xlog: Readonly<Record<"received_location" | "replayed_location", number>>;
    };
    const { optime } = JSON.parse(stored) as { readonly optime: number };
    return optime - Math.max(xlog.received_location, xlog.replayed_location);
  };

  it("live: patroni / replay-behind: reports a replica that receives WAL but does not replay it, and keeps it as a candidate, like Patroni", async () => {
    const first = await waitForHealthyLeader();
    const [replica = ""] = others(first);
    // Pausing replay would not work, because Patroni resumes replay automatically on PostgreSQL 14 and later.
    const signal = (name: string): Promise<string> =>
      lab.run(replica, `for p in $(pgrep -f 'startup reco[v]ering'); do kill -${name} $p; done`);
    await signal("STOP");
    cleanUps.push(() => signal("CONT"));
    await writeSome(first);
    const seen = await console.until(hasOnly("watch patroni/ReplayBehind"));
    await recordCase("replay-behind", "The startup process of one replica hangs and some 14 MiB were written.");
    expect(targetsOf(seen, "patroni/switchover")).toContain(replica);
  });

  it("live: patroni / restart-storm: reports a Patroni that crashes repeatedly, while its server keeps running", async () => {
    const first = await waitForHealthyLeader();
    const end = async (): Promise<void> => {
      await lab.run(
        first,
        `was=$(systemctl show -P MainPID patroni); systemctl reset-failed patroni; kill -KILL $was
until now=$(systemctl show -P MainPID patroni); [ "$now" != 0 ] && [ "$now" != "$was" ] && curl -sf -m 2 127.0.0.1:8008/primary >/dev/null; do sleep 0.2; done`,
      );
    };
    await end();
    await console.read();
    // Kills Patroni again before each poll. If Patroni restarts slowly, other findings may also appear.
    const looks = async (): Promise<Assessment> => {
      await end();
      return console.read();
    };
    let seen = await looks();
    for (let more = 4; more > 0 && !hasOnly("degraded patroni/KeepsRestarting")(seen); more -= 1) seen = await looks();
    expect(listEngineFindings(seen)).toEqual(["degraded patroni/KeepsRestarting"]);
    expect(leader(seen)).toBe(first);
    await recordCase("restart-storm", "The leader's Patroni was killed between two looks, and soon before them.", {
      betweenLooks: end,
    });
  });

  it("live: patroni / no-candidate: replicas that are tagged nofailover cannot take over", async () => {
    const first = await waitForHealthyLeader();
    for (const one of others(first)) {
      await lab.run(one, "printf 'tags: {nofailover: true}\\n' >> /etc/patroni/config.yml; systemctl reload patroni");
      cleanUps.push(() => lab.run(one, "sed -i '/^tags:/d' /etc/patroni/config.yml; systemctl reload patroni"));
    }
    await console.until(hasOnly("degraded patroni/NoCandidate"));
    await recordCase("no-candidate", "Both replicas were tagged nofailover.");
  });

  it("live: patroni / store-lost: without an etcd majority, reports no leader despite the stale member list, and offers no recovery", async () => {
    const first = await waitForHealthyLeader();
    for (const one of others(first)) {
      await lab.faults.kill(one, "etcd");
      cleanUps.push(() => lab.faults.revive(one, "etcd"));
    }
    const seen = await console.until((now) => hasOnly("critical patroni/StoreLost")(now) && leader(now) === "", 90_000);
    expect(getFindingParams(seen, "StoreLost")).toMatchObject({ kind: "etcd3", named: first, writing: "" });
    await recordCase("store-lost", "Two of three etcd members were killed: the leader has demoted itself.");
    expect(offered(seen)).toEqual([]);
  });

  it("live: patroni / store-lost-midway: if the store fails during a switchover, the run's outcome matches the cluster's state after the store returns", async () => {
    const old = await waitForHealthyLeader();
    const [next = ""] = others(old);
    const signal = (name: string): Promise<unknown> =>
      lab.attempt(old, `kill -${name} $(pgrep -f 'lab: checkp[o]inter')`);
    // Patroni starts the demotion with a checkpoint, which cannot finish while the checkpointer is stopped.
    await signal("STOP");
    cleanUps.push(() => signal("CONT"));
    const run = console.recover("patroni/switchover", next);
    const request = (): Promise<string> => lab.run(old, "ETCDCTL_API=3 etcdctl get /service/lab/failover");
    await expect.poll(request, { timeout: 60_000 }).toContain(next);
    for (const one of others(old)) {
      await lab.faults.kill(one, "etcd");
      cleanUps.push(() => lab.faults.revive(one, "etcd"));
    }
    await signal("CONT");
    await console.until((now) => hasOnly("critical patroni/StoreLost")(now) && leader(now) === "", 90_000);
    for (const one of others(old)) await lab.faults.revive(one, "etcd");
    const ended = await run;
    const seen = await console.until(isWell, 90_000);
    expect([summarizeRun(ended), leader(seen)]).toEqual(["done", next]);
  });

  it("live: patroni / failsafe: without an etcd majority, the leader stays while all members respond, and no recovery that stops a member is offered", async () => {
    const first = await waitForHealthyLeader();
    await patch(first, { failsafe_mode: true });
    cleanUps.push(() => patch(first, { failsafe_mode: null }));
    // The leader saves the failsafe member list in the store in advance.
    const told = (): Promise<string> => lab.run(first, "ETCDCTL_API=3 etcdctl get /service/lab/failsafe");
    await expect.poll(told, { timeout: 60_000 }).toContain(first);
    for (const one of others(first)) {
      await lab.faults.kill(one, "etcd");
      cleanUps.push(() => lab.faults.revive(one, "etcd"));
    }
    const seen = await console.until(hasOnly("degraded patroni/FailsafeActive", "degraded patroni/StoreLost"), 90_000);
    expect([leader(seen), offered(seen), seen.tolerances[0]?.tolerates]).toEqual([first, [], 0]);
    await recordCase("failsafe", "Failsafe mode; two of three etcd members were killed and the leader goes on.");
  });

  it("live: patroni / minority-partition: reports an isolated replica, and the cluster keeps its leader", async () => {
    const first = await waitForHealthyLeader();
    const [cut = ""] = others(first);
    await lab.faults.partition([cut], others(cut));
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until((now) => has("NotListed")(now) && has("StoreUnwell")(now), 90_000);
    expect(leader(seen)).toBe(first);
    expect(seen.level).toBe("degraded");
    expect(listEngineFindings(seen)).toContain("watch patroni/StoreUnwell");
    await recordCase("minority-partition", "One replica was cut off from the two others.");
  });

  it("live: patroni / leader-alone: an isolated leader steps down, and only the new leader accepts writes", async () => {
    const old = await waitForHealthyLeader();
    await lab.faults.partition([old], others(old));
    cleanUps.push(() => lab.faults.healPartitions());
    await console.until((now) => inRole(now, "leader").join() !== old && leader(now) !== "", 90_000);
    expect((await lab.attempt(old, takesWrites)).code).not.toBe(0);
    await lab.faults.healPartitions();
    await repairOldLeader(old);
  });

  it("live: patroni / leader-slow: a leader that blocks new connections but still serves writes is not reported as stopped or hung", async () => {
    const first = await waitForHealthyLeader();
    // Locks pg_database as VACUUM FULL would, so every new connection waits.
    const held = sql(first, "begin; lock table pg_database in access exclusive mode; select pg_sleep(8); commit");
    for (const until = Date.now() + 6_000; Date.now() < until;) {
      const seen = await console.read();
      expect(listEngineFindings(seen).filter((one) => /Stopped|Hung|NoLeader/.test(one))).toEqual([]);
      expect(await console.plan("patroni/failover", others(first)[0] ?? "")).toMatchObject({ state: "refused" });
    }
    await held;
    expect(leader(await console.until(isWell, 90_000))).toBe(first);
  });

  it("live: patroni / majority-partition: members that Evenkeel cannot reach are not reported as down", async () => {
    await waitForHealthyLeader();
    const [near = ""] = all;
    await lab.faults.partition(["desktop"], others(near));
    cleanUps.push(() => lab.faults.healPartitions());
    const unread = (now: Assessment): number =>
      listEngineFindings(now).filter((one) => one === "unknown patroni/MemberNotRead").length;
    const seen = await console.until((now) => unread(now) === 2, 90_000);
    expect(listEngineFindings(seen).filter((one) => /Stopped|Hung|critical/.test(one))).toEqual([]);
    expect(seen.unknowns).toBeGreaterThanOrEqual(2);
    await recordCase("majority-partition", "The desktop cannot reach two of three hosts.");
  });

  it("live: patroni / restart-patroni: a replica's Patroni is restarted and follows again", async () => {
    const [replica = ""] = others(await waitForHealthyLeader());
    expect(summarizeRun(await console.recover("patroni/restart-patroni", replica))).toBe("done");
  });

  it("live: patroni / failover: while Patroni is paused, a dead leader is replaced only by a manual failover", async () => {
    const old = await waitForHealthyLeader();
    expect(summarizeRun(await console.recover("patroni/pause", "lab"))).toBe("done");
    await lab.faults.kill(old, "patroni");
    cleanUps.push(() => lab.faults.revive(old, "patroni"));
    const seen = await console.until(
      (now) =>
        has("NoLeader")(now) &&
        getFindingParams(now, "NoLeader") !== undefined &&
        offered(now).includes("patroni/failover"),
      90_000,
    );
    expect(seen.level).toBe("critical");
    expect(getFindingParams(seen, "NoLeader")).toEqual({ named: "" });
    await recordCase("no-leader", "While Patroni was paused the leader was killed and kept dead; its key has expired.");
    // One replica may have received more WAL than the other, and only the most advanced replica is offered.
    const heir =
      seen.recoveries
        .find(({ action }) => action === "patroni/failover")
        ?.targets.find(({ objections }) => objections.length === 0)?.target ?? "";
    expect(summarizeRun(await console.recover("patroni/failover", heir))).toBe("done");
    expect(leader(await console.until((now) => leader(now) !== ""))).toBe(heir);
    expect(summarizeRun(await console.recover("patroni/resume", "lab"))).toBe("done");
    await lab.faults.revive(old, "patroni");
    await repairOldLeader(old);
  });
  const offered = (seen: Assessment): readonly string[] =>
    seen.recoveries
      .filter(
        ({ objections, targets }) => objections.length === 0 && targets.some((one) => one.objections.length === 0),
      )
      .map(({ action }) => action);

  it("live: patroni / settings: reports unsafe timeouts, a scheduled switchover and a missing synchronous replica", async () => {
    const first = await waitForHealthyLeader();
    cleanUps.push(() => patch(first, { retry_timeout: 3, synchronous_mode: null, synchronous_mode_strict: null }));
    await patch(first, { retry_timeout: 10 });
    await lab.run(
      first,
      `curl -sf -X POST -d "{\\"leader\\": \\"${first}\\", \\"scheduled_at\\": \\"$(date -u -d '+1 hour' +%Y-%m-%dT%H:%M:%S+00:00)\\"}" 127.0.0.1:8008/switchover`,
    );
    cleanUps.push(() => lab.attempt(first, "curl -s -X DELETE 127.0.0.1:8008/switchover"));
    await console.until(hasOnly("watch patroni/SwitchoverScheduled", "watch patroni/TimesUnsafe"));
    await recordCase(
      "settings-odd",
      "retry_timeout was raised to 10 s with a ttl of 20 s, and a switchover was scheduled.",
    );
    for (const one of others(first)) {
      await lab.run(one, "printf 'tags: {nosync: true}\n' >> /etc/patroni/config.yml; systemctl reload patroni");
      cleanUps.push(() => lab.run(one, "sed -i '/^tags:/d' /etc/patroni/config.yml; systemctl reload patroni"));
    }
    await patch(first, { synchronous_mode: true, synchronous_mode_strict: true });
    const seen = await console.until(has("SynchronousMissing"));
    expect(seen.level).toBe("critical");
    await recordCase("synchronous-missing", "Strict synchronous mode with both replicas tagged nosync.");
  });

  it("live: patroni / H: shows the buffer hit ratio, connections with their limit, and sessions waiting for locks", async () => {
    const first = await waitForHealthyLeader();
    const asked = openLabConsole(lab.sshConfigPath, superuserPassword);
    cleanUps.push(() => asked.close());
    await asked.keep(console.cluster(), "with a password");
    const lock = "begin; lock table held; select pg_sleep(300)";
    await sql(first, "create table held (id int)");
    await lab.run(
      first,
      `for i in 1 2; do systemd-run -qG --unit=holds-$i --uid=postgres psql -qc '${lock}'; done; systemd-run -qG --unit=sleeps --uid=postgres sh -c 'for i in $(seq 80); do psql -qc "select pg_sleep(300)" & done; wait'`,
    );
    // A sleeping session does not notice that its client has disconnected.
    cleanUps.push(() =>
      sql(
        first,
        "select pg_terminate_backend(pid) from pg_stat_activity where query like '%pg_sleep%' and pid <> pg_backend_pid(); drop table held",
      ),
    );
    // A server's counters update at most once a second, and a ratio can be computed only after they have changed.
    const hit = new Set<string>();
    const shown = await asked.until((seen) => {
      for (const one of all) if (getMetric(seen, one, "hitRatio") !== null) hit.add(one);
      return hit.size === all.length && has("ConnectionsNearLimit")(seen) && getMetric(seen, first, "lockWaits") === 1;
    }, 120_000);
    await recordCase(
      "connections-near-limit",
      "Eighty clients sleep on the leader, and one waits for another's lock.",
      {
        databasePassword: superuserPassword,
      },
    );
    expect(getFindingParams(shown, "ConnectionsNearLimit")).toMatchObject({ member: first, maxConnections: 100 });
    expect(all.map((one) => getMetric(shown, one, "connectionLimit"))).toEqual([100, 100, 100]);
    expect(shown.balances[0]?.shares.every(({ amount }) => amount.state === "known")).toBe(true);
  });
  const getMetric = (seen: Assessment, member: string, name: string): unknown => {
    const figure = seen.members
      .find((one) => one.member === member)
      ?.figures.find((one) => one.name === `patroni/figure.${name}`)?.figure;
    return figure?.state === "known" ? figure.value : null;
  };

  it("live: patroni / secured: discovers, reads and restarts members with TLS and a password, and reports failing WAL archiving", async () => {
    const first = await waitForHealthyLeader();
    // This clean-up runs last. Otherwise the next test would find a pending restart.
    cleanUps.push(async () => {
      await patch(first, { postgresql: { parameters: { archive_mode: null, archive_command: null } } });
      for (const host of all)
        await lab.attempt(host, `curl -s -m 60 -d '{"restart_pending": true}' 127.0.0.1:8008/restart`);
    });
    const issue = createCertificateAuthority(mkdtempSync(join(tmpdir(), "evenkeel-authority-")));
    const { cert, key } = issue("patroni");
    const more =
      "certfile: /etc/patroni/r.crt, keyfile: /etc/patroni/r.key, authentication: {username: ops, password: postgres}";
    const write = (from: string, to: string): string =>
      `cat > /etc/patroni/${to} <<END\n${readFileSync(from, "utf8")}END\n`;
    const reload = "chown -R postgres: /etc/patroni && systemctl reload patroni";
    for (const host of all) {
      cleanUps.push(() => lab.run(host, `mv /etc/patroni/open.yml /etc/patroni/config.yml; ${reload}`));
      await lab.run(
        host,
        `${write(cert, "r.crt")}${write(key, "r.key")}cp /etc/patroni/config.yml /etc/patroni/open.yml
sed -i "s|^restapi: {|&${more}, |" /etc/patroni/config.yml; ${reload}`,
      );
    }
    const secured = openLabConsole(lab.sshConfigPath, superuserPassword);
    cleanUps.push(() => secured.close());
    const secret = `curl -skf --retry 20 --retry-delay 1 --retry-all-errors -u ops:postgres https://127.0.0.1:8008`;
    const archive = (mode: string | null, command: string | null): Promise<string> =>
      lab.run(
        first,
        `${secret}/config -X PATCH -d '${JSON.stringify({ postgresql: { parameters: { archive_mode: mode, archive_command: command } } })}'`,
      );
    await archive("on", "false");
    const { clusters } = await secured.discover("t2");
    const cluster = clusters.find(({ engine }) => engine === "patroni");
    expect(cluster?.members.map(({ member, settings }) => [member, settings.tls, settings.restUser])).toEqual(
      all.map((member) => [member, true, "ops"]),
    );
    await secured.keep(cluster!, "secured");
    await secured.until(has("PendingRestart"));
    expect(summarizeRun(await secured.recover("patroni/restart-server", first))).toBe("done");
    await sql(first, "select pg_switch_wal()");
    await secured.until(has("ArchivingFails"));
    // If PostgreSQL rejects Evenkeel's login, the archiving failure is read from the archiver process.
    await secured.change(first, { user: "nobody" });
    expect(getFindingParams(await secured.until(has("ArchivingFails")), "ArchivingFails")).toMatchObject({
      member: first,
    });
    await archive(null, null);
    for (const host of [...others(first), first])
      expect(summarizeRun(await secured.recover("patroni/restart-server", host))).toBe("done");
  });

  it("live: patroni / login-sees-own-sessions: metrics about sessions that the login may not see are marked as missing, with the reason", async () => {
    const first = await waitForHealthyLeader();
    await sql(first, "create role onlooker login password 'onlooker'");
    cleanUps.push(() => sql(first, "drop role onlooker"));
    const asked = openLabConsole(lab.sshConfigPath, "onlooker");
    cleanUps.push(() => asked.close());
    const { nodes, members, ...rest } = console.cluster();
    const cluster = {
      ...rest,
      nodes,
      members: members.map((one) => ({ ...one, settings: { ...one.settings, user: "onlooker" } })),
    };
    await asked.keep(cluster, "with few rights");
    // A replica accepts the role only after it has replayed the role's creation.
    const seen = await asked.until((now) => all.every((one) => getMetric(now, one, "connectionLimit") === 100), 90_000);
    await recordCase("login-sees-own-sessions", "A role without pg_read_all_stats asks all servers.", {
      cluster,
      databasePassword: "onlooker",
    });
    expect(listEngineFindings(seen)).toEqual(all.map(() => "unknown patroni/MemberPartlyRead"));
    expect(
      seen.findings.filter(({ code }) => code === "patroni/MemberPartlyRead").map(({ reason }) => reason?.code),
    ).toEqual(all.map(() => "patroni/sessions-not-seen"));
    expect(seen.balances[0]?.shares.every(({ amount }) => amount.state === "missing")).toBe(true);
  });

  it("live: patroni / one-node-silent: a frozen host is not reported as down", async () => {
    const [replica = ""] = others(await waitForHealthyLeader());
    lab.faults.freeze(replica);
    cleanUps.push(() => Promise.resolve(lab.faults.thaw(replica)));
    const seen = await console.until(has("MemberNotRead"), 60_000);
    expect(listEngineFindings(seen)).toContain("unknown patroni/MemberNotRead");
    expect(listEngineFindings(seen).filter((one) => /Stopped|Hung/.test(one))).toEqual([]);
    await recordCase("one-node-silent", "A replica's host was frozen.");
  });

  it("live: patroni / refused: a member configured with a closed port is unreadable, and the real member is reported as unmonitored", async () => {
    await waitForHealthyLeader();
    await console.change("t3", { port: 8009 });
    cleanUps.push(() => console.change("t3", { port: 8008 }));
    const seen = await console.until(has("MemberNotRead"));
    expect(listEngineFindings(seen)).toContain("unknown patroni/MemberNotRead");
    await recordCase("refused", "t3 is asked at a port where nobody listens.");
    if (!shouldRecordCase("patroni", "member-unknown-here")) return;
    const { nodes, members } = console.cluster();
    await openRecorder(lab.sshConfigPath).record(
      patroni,
      { nodes, members: members.slice(0, 2) },
      "member-unknown-here",
      {
        what: "Only two of the three members are asked.",
        version: "Patroni 3.0.2, PostgreSQL 15",
        origin: "three Debian 12 hosts of the lab",
      },
    );
  });

  it("live: patroni / garbled: a member configured with another service's port is reported as unreadable, not down", async () => {
    await waitForHealthyLeader();
    await console.change("t3", { port: 22 });
    cleanUps.push(() => console.change("t3", { port: 8008 }));
    const seen = await console.until(has("MemberNotRead"));
    expect(listEngineFindings(seen)).toContain("unknown patroni/MemberNotRead");
    await recordCase("garbled", "t3 is asked at the port of its SSH server.");
  });
});
