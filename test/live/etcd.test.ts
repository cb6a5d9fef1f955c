import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import { etcd } from "../../main/engines/etcd";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { shareCluster } from "./between-scenarios";
import {
  runAllCleanups,
  openLabConsole,
  summarizeRun,
  summarizeFindings,
  type LabConsole,
} from "../../tools/lab/console";
import { createCaseRecorder } from "./record-case";
import { watchTakeover } from "./why-takeover";
import { listOrdinaryOffers } from "../support/whole-cluster";

const why = checkLabRequirements();
const all = ["e1", "e2", "e3"];

describe.skipIf(why !== null)(`etcd on the lab ${why ?? ""}`, { timeout: 300_000 }, () => {
  let lab: Lab;
  let console: LabConsole;
  const cleanUps: (() => Promise<unknown>)[] = [];

  shareCluster({
    start: async () => {
      lab = await startLab("etcd");
      console = openLabConsole(lab.sshConfigPath);
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      // Discards earlier readings, so that one scenario's leader changes do not affect the next.
      if (console.hasCluster()) await console.change("e1", {}).then(() => console.until(isHealthy, 90_000));
    },
  });

  const isHealthy = (seen: Assessment): boolean => summarizeFindings(seen).length === 0;
  const leader = (seen: Assessment): string =>
    seen.members.find(({ role }) => role.state === "known" && role.value === "etcd/role.leader")?.member ?? "";
  const roleOf = (seen: Assessment, member: string): unknown => {
    const role = seen.members.find((one) => one.member === member)?.role;
    return role?.state === "known" ? role.value : role?.reason.code;
  };
  const others = (name: string): string[] => all.filter((one) => one !== name);
  const has =
    (code: string) =>
    (seen: Assessment): boolean =>
      summarizeFindings(seen).some((one) => one.endsWith(` ${code}`));
  /** Returns a predicate that matches if exactly these findings are reported. */
  const only =
    (...reported: readonly string[]) =>
    (seen: Assessment): boolean =>
      summarizeFindings(seen).join() === reported.join();
  const waitForHealthyLeader = async (): Promise<string> =>
    leader(await console.until((seen) => isHealthy(seen) && leader(seen) !== ""));
  const ctl = (host: string, words: string): Promise<string> => lab.run(host, `ETCDCTL_API=3 etcdctl ${words}`);
  /** Retries the command, because etcd refuses it while a peer connection is less than five seconds old. */
  const patient = (host: string, words: string): Promise<string> =>
    lab.run(host, `for i in $(seq 60); do ETCDCTL_API=3 etcdctl ${words} && exit; sleep 0.5; done; exit 1`);
  /** Adds settings to a member's unit and restarts the member. An empty string removes the settings. */
  async function configure(host: string, lines: string): Promise<void> {
    const file = "/run/systemd/system/etcd.service.d/50-live.conf";
    const write = lines === "" ? `rm -f ${file}` : `mkdir -p ${file.replace(/[^/]*$/, "")}; printf '${lines}' >${file}`;
    await lab.run(host, `${write}; systemctl daemon-reload; systemctl reset-failed etcd; systemctl restart etcd`);
  }

  const recordCase = createCaseRecorder(etcd, "3.4.23", () => ({ lab, console }));

  it("live: etcd / A: discovers all members and their systemd unit from one host", async () => {
    const found = await console.discover("e2");
    expect(found.problems).toEqual([]);
    const [cluster] = found.clusters;
    expect(cluster?.members.map(({ member }) => member)).toEqual(all);
    expect(cluster?.members[0]?.settings).toMatchObject({
      host: "127.0.0.1",
      port: 2379,
      name: "e1",
      control: "systemd:etcd.service",
      dataDirectory: "/var/lib/etcd/default",
      configuredBy: "environment",
    });
    await console.keep(cluster!, "etcd");
  });

  it("live: etcd / B: a healthy cluster has no findings", async () => {
    const seen = await console.until(isHealthy);
    expect([seen.level, seen.unknowns]).toEqual(["ok", 0]);
    expect(leader(seen)).not.toBe("");
    await recordCase("healthy", "Nothing; looked at twice.");
  });

  it("live: etcd / C: shows the distribution of watchers, requests and traffic across members", async () => {
    const { balances } = await console.until((seen) =>
      seen.balances.every(({ shares }) => shares.every(({ amount }) => amount.state === "known")),
    );
    expect(balances.map(({ measure }) => measure)).toEqual([
      "etcd/balance.watchers",
      "etcd/balance.requests",
      "etcd/balance.clientTraffic",
    ]);
    expect(balances.every(({ shares }) => shares.every(({ amount }) => amount.state === "known"))).toBe(true);
  });

  it("live: etcd / D: every member reports the same leader, term, members, alarms and keys", async () => {
    const { consistency } = await console.until(({ consistency: seen }) =>
      seen.witnesses.every(({ verdict: reported }) => reported === "holds"),
    );
    expect(consistency.witnesses.map(({ claim, verdict: reported }) => [claim, reported])).toEqual(
      ["leader", "term", "members", "clusterId", "alarms", "keys"].map((claim) => [`etcd/claim.${claim}`, "holds"]),
    );
  });

  it("live: etcd / E: one voter and one host may fail", async () => {
    expect(
      (await console.until(isHealthy)).tolerances.map(({ needs, has: sync, tolerates }) => [needs, sync, tolerates]),
    ).toEqual([
      [2, 3, 1],
      [2, 3, 1],
    ]);
  });

  it("live: etcd / H: shows requests, pending proposals, watchers and open files", async () => {
    const wanted = ["requests", "pending", "watchers", "readTransactions", "filesUsed", "quotaUsed"];
    const known = ({ members }: Assessment): readonly string[] =>
      members[0]?.figures.filter(({ figure }) => figure.state === "known").map(({ name }) => name) ?? [];
    const seen = await console.until((now) => wanted.every((name) => known(now).includes(`etcd/figure.${name}`)));
    expect(known(seen)).toEqual(expect.arrayContaining(wanted.map((name) => `etcd/figure.${name}`)));
  });

  it("live: etcd / move-leader: transfers leadership to a named follower", async () => {
    const old = await waitForHealthyLeader();
    const [heir = ""] = others(old);
    expect(summarizeRun(await console.recover("etcd/move-leader", heir))).toBe("done");
    expect(leader(await console.until(isHealthy))).toBe(heir);
  });

  it(
    "live: etcd / leader-changing: leader changes are counted over several minutes, not only between consecutive polls",
    { tags: ["recording"] },
    async () => {
      const moveFourTimes = async (): Promise<void> => {
        for (let change = 0; change < 4; change += 1) {
          const old = leader(await console.until((now) => leader(now) !== ""));
          const [heir = ""] = others(old);
          await ctl(old, `move-leader ${await memberId(old, heir)}`);
          await console.until((now) => leader(now) === heir);
        }
      };
      await console.read();
      await moveFourTimes();
      const seen = await console.until(has("etcd/LeaderChanging"));
      expect(new Set(summarizeFindings(seen))).toEqual(new Set(["watch etcd/LeaderChanging"]));
      await recordCase("leader-changing", "The leadership was moved four times between the two polls.", moveFourTimes);
    },
  );

  it("live: etcd / rolling-restart: every member is restarted, and the leader transfers leadership and restarts last", async () => {
    const old = await waitForHealthyLeader();
    const run = await console.recover("etcd/rolling-restart", "all");
    expect(summarizeRun(run)).toBe("done");
    expect(run.steps.map(({ step }) => step.node).slice(-3)).toEqual([old, old, old]);
    await console.until(isHealthy);
  });

  it("live: etcd / leader-killed: a new leader is elected, the dead member is reported, and no offered action breaks quorum", async () => {
    const old = await waitForHealthyLeader();
    const expectReported = await watchTakeover(lab, console, cleanUps);
    await lab.faults.kill(old, "etcd");
    cleanUps.push(() => lab.faults.revive(old, "etcd"));
    const seen = await console.until((now) => leader(now) !== "" && only("degraded etcd/MemberStopped")(now));
    expect(seen.tolerances[0]).toMatchObject({ has: 2, tolerates: 0 });
    await expectReported(old);
    await recordCase("leader-killed", "The leader was killed and kept dead.");
    for (const one of others(old))
      expect(await console.plan("etcd/restart-member", one)).toMatchObject({ state: "refused" });
    expect(summarizeRun(await console.recover("etcd/restart-member", old))).toBe("done");
  });

  it("live: etcd / leader-hung: an unresponsive process is reported as hung, not down, and can be killed and restarted", async () => {
    const old = await waitForHealthyLeader();
    await lab.faults.hang(old, "etcd");
    cleanUps.push(() => lab.faults.resume(old, "etcd"));
    await console.until((now) => ![old, ""].includes(leader(now)) && only("degraded etcd/MemberHung")(now));
    await recordCase("leader-hung", "The leader was stopped by SIGSTOP, and the others had elected another.", () =>
      pause(1_000),
    );
    expect(summarizeRun(await console.recover("etcd/restart-member", old))).toBe("done");
  });

  it("live: etcd / leader-silent: a leader that is slow or unreachable only from this computer is not reported down or acted on", async () => {
    const old = await waitForHealthyLeader();
    cleanUps.push(() => lab.attempt(old, "systemctl kill -s CONT etcd"));
    const accused = ({ findings }: Assessment): readonly string[] =>
      findings.map(({ code }) => code).filter((code) => /Stopped|Hung/.test(code));
    const over = new AbortController();
    // The leader runs for half a second between pauses that are longer than any response timeout.
    const slow = lab
      .run(
        old,
        "for turn in 1 2 3; do systemctl kill -s STOP etcd; sleep 4; systemctl kill -s CONT etcd; sleep 0.5; done",
      )
      .finally(() => over.abort());
    for (; !over.signal.aborted; await pause(500)) expect(accused(await console.read())).toEqual([]);
    await slow;
    const cut = await waitForHealthyLeader();
    await lab.faults.partition(["desktop"], [cut]);
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until(has("etcd/MemberNotRead"));
    expect(accused(seen)).toEqual([]);
    expect(summarizeFindings(seen).filter((one) => one.startsWith("critical"))).toEqual([]);
    expect(await console.plan("etcd/restart-member", cut)).toMatchObject({ state: "refused" });
  });

  it("live: etcd / G: the logs of all members explain the loss of the leader and the new election", async () => {
    await expect
      .poll(() => console.explained(), { timeout: 30_000 })
      .toEqual(expect.arrayContaining(["etcd/log.leader-elected", "etcd/log.leader-lost"]));
  });

  it(
    "live: etcd / minority-partition: the partitioned member is reported as cut off, and the cluster as available",
    { tags: ["recording"] },
    async () => {
      const [cut = ""] = others(await waitForHealthyLeader());
      await lab.faults.partition([cut], others(cut));
      cleanUps.push(() => lab.faults.healPartitions());
      const seen = await console.until((now) => has("etcd/MemberCutOff")(now) && leader(now) !== "");
      expect(summarizeFindings(seen)).toContain("degraded etcd/MemberCutOff");
      expect(seen.level).toBe("degraded");
      await recordCase("minority-partition", "One follower was cut off from the two others.");
    },
  );

  it(
    "live: etcd / majority-partition: from the minority side, the cluster's state is reported as unknown, never as down",
    { tags: ["recording"] },
    async () => {
      const [near = ""] = others(await waitForHealthyLeader());
      await lab.faults.partition([near, "desktop"], others(near));
      cleanUps.push(() => lab.faults.healPartitions());
      // Until its connections time out, the reachable member may still report a leader, and probes of the other members
      // may still be pending.
      const reported = (now: Assessment): string =>
        summarizeFindings(now)
          .filter((one) => one.includes(" etcd/") && !one.includes("Partly"))
          .join();
      const unreachable = ["unknown etcd/MemberNotRead", "unknown etcd/MemberNotRead", "unknown etcd/NoLeader"].join();
      const seen = await console.until((now) => reported(now) === unreachable, 90_000);
      expect(seen.tolerances[0]).toMatchObject({ has: null, tolerates: null });
      await recordCase("majority-partition", "The desktop and one member were cut off from the two others.");
    },
  );

  it("live: etcd / split-view: two members that both claim to lead are reported within one poll", async () => {
    const slow = "[Service]\\nEnvironment=ETCD_ELECTION_TIMEOUT=45000\\n";
    await configure("e1", slow);
    cleanUps.push(() => configure("e1", ""));
    await console.until(isHealthy);
    if ((await waitForHealthyLeader()) !== "e1")
      expect(summarizeRun(await console.recover("etcd/move-leader", "e1"))).toBe("done");
    await lab.faults.partition(["e1"], ["e2", "e3"]);
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until(has("etcd/TwoLeaders"), 45_000);
    expect(summarizeFindings(seen)).toContain("critical etcd/TwoLeaders");
    await recordCase(
      "split-view",
      "The leader, with an election timeout of 45 s, was cut off; the others elected another.",
    );
  });

  it("live: etcd / quorum-lost: the lost quorum is reported, and starting the other members is offered", async () => {
    const last = await waitForHealthyLeader();
    for (const one of others(last)) {
      await lab.faults.kill(one, "etcd");
      cleanUps.push(() => lab.faults.revive(one, "etcd"));
    }
    const seen = await console.until(only("critical etcd/QuorumLost"));
    await recordCase("quorum-lost", "Two of three members were killed.");
    const offered = listOrdinaryOffers(seen).filter(
      ({ objections, targets }) => objections.length === 0 && targets.some((one) => one.objections.length === 0),
    );
    expect(offered.map(({ action }) => action)).toEqual(["etcd/restart-member"]);
    expect(summarizeRun(await console.recover("etcd/restart-member", others(last)[0] ?? ""))).toBe("done");
  });

  it("live: etcd / clear-no-space: compacts, defragments each member with the leader last, and disarms the alarm", async () => {
    for (const one of all) await configure(one, "[Service]\\nEnvironment=ETCD_QUOTA_BACKEND_BYTES=16777216\\n");
    cleanUps.push(async () => {
      for (const one of all) await configure(one, "");
    });
    await console.until(isHealthy);
    // Other errors, such as one after a leader change, do not mean that the database is full.
    await lab.run(
      "e1",
      `export ETCDCTL_API=3; for i in $(seq 80); do head -c 900000 /dev/zero | tr '\\0' x | etcdctl put big 2>&1 | grep -q 'database space exceeded' && exit 0; done; exit 1`,
    );
    const seen = await console.until(has("etcd/AlarmNoSpace"));
    expect(summarizeFindings(seen)).toContain("critical etcd/AlarmNoSpace");
    await recordCase("no-space", "A quota of 16 MiB was used up by overwriting one key.");
    const run = await console.recover("etcd/clear-no-space", targetOf(seen, "etcd/clear-no-space"));
    expect(summarizeRun(run)).toBe("done");
    expect(await ctl("e1", "put big small")).toContain("OK");
  });

  it(
    "live: etcd / alarm-left: an alarm that remains after space was freed is reported, and the plan only disarms it",
    { tags: ["recording"] },
    async () => {
      const list = JSON.parse(
        await lab.run("e1", "curl -s -X POST http://127.0.0.1:2379/v3/cluster/member/list -d '{}'"),
      ) as { members: { ID: string }[] };
      const alarm = { action: "ACTIVATE", memberID: list.members[0]?.ID, alarm: "NOSPACE" };
      await lab.run("e1", `curl -s -X POST http://127.0.0.1:2379/v3/maintenance/alarm -d '${JSON.stringify(alarm)}'`);
      await ctl(
        "e1",
        `compact $(ETCDCTL_API=3 etcdctl get x -w json | sed 's/.*"revision":\\([0-9]*\\).*/\\1/') --physical; true`,
      );
      const seen = await console.until(has("etcd/AlarmNoSpace"));
      await recordCase("alarm-left", "The alarm is still raised although every member is below its quota.");
      const run = await console.recover("etcd/clear-no-space", targetOf(seen, "etcd/clear-no-space"));
      expect(summarizeRun(run)).toBe("done");
      expect(run.steps.map(({ step }) => step.title.code)).toContain("etcd/step.disarm");
    },
  );

  async function memberId(asked: string, member: string): Promise<string> {
    const list = await ctl(asked, "member list");
    return new RegExp(`^([0-9a-f]+), started, ${member},`, "m").exec(list)?.[1] ?? "";
  }

  /** The hosts' disks are too small for two copies of the data, including the space that etcd preallocates in each. */
  async function makeSpaceForTwoCopies(host: string): Promise<void> {
    await lab.run(host, "rm -f /var/lib/etcd/default/member/wal/*.tmp");
    cleanUps.push(() => lab.run(host, "rm -rf /var/lib/etcd/*.kept-*"));
  }

  it("live: etcd / replace-member: a dead member is replaced by an empty one right after another follower has restarted", async () => {
    const first = await waitForHealthyLeader();
    const [dead = "", back = ""] = others(first);
    await lab.run(back, "systemctl restart etcd");
    await lab.faults.kill(dead, "etcd");
    cleanUps.push(() => lab.faults.revive(dead, "etcd"));
    await makeSpaceForTwoCopies(dead);
    const id = await memberId(first, dead);
    // Simulates a directory left by an earlier replacement.
    await lab.run(dead, `mkdir /var/lib/etcd/default.kept-${id}`);
    await console.until((now) => offers(now, "etcd/replace-member").includes(dead));
    const run = await console.recover("etcd/replace-member", dead);
    expect(summarizeRun(run)).toBe("done");
    expect(run.steps.map(({ step }) => step.title.code)).toEqual(
      ["letLinksSettle", "remove", "keepAside", "add", "startAnew"].map((step) => `etcd/step.${step}`),
    );
    expect(await lab.run(dead, `ls /var/lib/etcd/default.kept-${id}-2`)).toContain("member");
    expect(await lab.run(dead, `ls /var/lib/etcd/default.kept-${id}`)).toBe("");
  });

  it("live: etcd / replace-member: stops without adding a member if the data cannot be moved aside, and a second run resumes", async () => {
    const first = await waitForHealthyLeader();
    const [dead = ""] = others(first);
    await lab.faults.kill(dead, "etcd");
    cleanUps.push(() => lab.faults.revive(dead, "etcd"));
    await makeSpaceForTwoCopies(dead);
    await console.until((now) => offers(now, "etcd/replace-member").includes(dead));
    // The etcd account can then rename nothing in that directory, which is detected during planning.
    await lab.run(dead, "chown root /var/lib/etcd; chmod 755 /var/lib/etcd");
    cleanUps.push(() => lab.run(dead, "chown etcd /var/lib/etcd"));
    expect(JSON.stringify(await console.plan("etcd/replace-member", dead))).toContain("etcd/may-not-rename");
    await recordCase(
      "folder-closed",
      "The leader runs, a follower is dead, and its account may not write to the parent of its data directory.",
    );
    await lab.run(dead, "chown etcd /var/lib/etcd");
    // The immutable attribute is not visible in the directory's permissions.
    await lab.run(dead, "chattr +i /var/lib/etcd/default");
    cleanUps.push(() => lab.run(dead, "chattr -i /var/lib/etcd/default*"));
    const run = await console.recover("etcd/replace-member", dead);
    expect([run.state, ...run.steps.map(({ step, state }) => `${step.title.code} ${state}`)]).toEqual([
      "failed",
      "etcd/step.letLinksSettle kept",
      "etcd/step.remove kept",
      "etcd/step.keepAside broken",
      "etcd/step.add skipped",
      "etcd/step.startAnew skipped",
    ]);
    expect((await ctl(first, "member list")).trim().split("\n")).toHaveLength(2);
    await lab.run(dead, "chattr -i /var/lib/etcd/default");
    expect(summarizeRun(await console.recover("etcd/replace-member", dead))).toBe("done");
    expect(await lab.run(dead, "ls /var/lib/etcd")).toContain("default.kept-removed");
  });

  it(
    "live: etcd / wal-directory: a member with its WAL outside the data directory is detected, and its replacement is refused",
    { tags: ["recording"] },
    async () => {
      const [dead = ""] = others(await waitForHealthyLeader());
      const wal = "/var/lib/etcd/log";
      cleanUps.push(async () => {
        await lab.run(dead, `systemctl stop etcd; [ ! -e ${wal} ] || mv ${wal} /var/lib/etcd/default/member/wal`);
        await configure(dead, "");
      });
      await lab.run(dead, `systemctl stop etcd; mv /var/lib/etcd/default/member/wal ${wal}`);
      await configure(dead, `[Service]\\nEnvironment=ETCD_WAL_DIR=${wal}\\n`);
      await console.until(isHealthy);
      const [found] = (await console.discover(dead)).clusters;
      const walDirectory = found?.members.find(({ member }) => member === dead)?.settings.walDirectory ?? "";
      expect(walDirectory).toBe(wal);
      await console.change(dead, { walDirectory });
      cleanUps.push(() => console.change(dead, { walDirectory: "" }));
      await lab.faults.kill(dead, "etcd");
      cleanUps.push(() => lab.faults.revive(dead, "etcd"));
      await console.until(has("etcd/MemberStopped"));
      const answer = await console.plan("etcd/replace-member", dead);
      const data = "/var/lib/etcd/default";
      expect(answer).toMatchObject({
        state: "refused",
        objections: [
          { code: "etcd/wal-directory-elsewhere", facts: { member: dead, directory: wal, dataDirectory: data } },
        ],
      });
      await recordCase(
        "wal-elsewhere",
        "A follower that keeps its log outside its data directory was killed and kept dead.",
      );
      expect(summarizeRun(await console.recover("etcd/restart-member", dead))).toBe("done");
    },
  );

  it("live: etcd / replace-member: a member that never started blocks the replacement, and the new member's peer list includes learners", async () => {
    const first = await waitForHealthyLeader();
    const [dead = "", host = ""] = others(first);
    const peer = `http://${lab.host(host).address}:3380`;
    cleanUps.push(() => lab.run(host, "systemctl stop etcd-extra; rm -rf /var/lib/etcd/extra"));
    cleanUps.push(() =>
      lab.run(
        first,
        `for i in $(seq 60); do id=$(ETCDCTL_API=3 etcdctl member list | grep ${peer} | cut -d, -f1); [ -z "$id" ] && exit; ETCDCTL_API=3 etcdctl member remove $id; sleep 0.5; done; exit 1`,
      ),
    );
    await patient(first, `member add extra --learner --peer-urls=${peer}`);
    await lab.faults.kill(dead, "etcd");
    cleanUps.push(() => lab.faults.revive(dead, "etcd"));
    await makeSpaceForTwoCopies(dead);
    const refusedFor = (seen: Assessment): readonly string[] =>
      seen.recoveries
        .filter(({ action }) => action === "etcd/replace-member")
        .flatMap(({ targets }) => targets.filter(({ target }) => target === dead))
        .flatMap(({ objections }) => objections.map(({ code }) => code));
    const seen = await console.until((now) => leader(now) !== "" && refusedFor(now).length === 1);
    expect(refusedFor(seen)).toEqual(["etcd/another-never-started"]);
    await recordCase("member-added", "A learner was added that has not started, and a voter was killed.");
    const list = (await ctl(first, "member list -w json | tr -d '\\n'")).trim();
    const known = (JSON.parse(list) as { members: { name?: string; peerURLs: string[] }[] }).members
      .map(({ name, peerURLs }) => `${name ?? "extra"}=${peerURLs[0]}`)
      .join(",");
    await lab.run(
      host,
      `systemd-run --quiet --unit=etcd-extra etcd --name extra --data-dir /var/lib/etcd/extra --listen-peer-urls ${peer} --initial-advertise-peer-urls ${peer} --listen-client-urls http://127.0.0.1:3379 --advertise-client-urls http://127.0.0.1:3379 --initial-cluster-state existing --initial-cluster ${known}`,
    );
    await console.until((now) => offers(now, "etcd/replace-member").includes(dead));
    expect(summarizeRun(await console.recover("etcd/replace-member", dead))).toBe("done");
    expect((await ctl(first, "member list")).trim().split("\n")).toHaveLength(4);
  });

  it(
    "live: etcd / member-removed: a manually removed member is reported and added again",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyLeader();
      const [gone = ""] = others(first);
      const id = await memberId(first, gone);
      await patient(first, `member remove ${id}`);
      const seen = await console.until((now) => offers(now, "etcd/replace-member").includes(gone));
      expect(seen.findings.map(({ code }) => code)).toContain("etcd/MemberRemoved");
      await makeSpaceForTwoCopies(gone);
      await recordCase("member-removed", "One member was removed from the cluster by hand and ended.");
      expect(summarizeRun(await console.recover("etcd/replace-member", gone))).toBe("done");
    },
  );

  it("live: etcd / lone-member: a member that lost its data and started its own cluster is reported and rejoined", async () => {
    const [lone = ""] = others(await waitForHealthyLeader());
    const settings = "/etc/default/etcd";
    cleanUps.push(() => lab.run(lone, `mv ${settings}.kept ${settings}`));
    await lab.run(
      lone,
      `cp -a ${settings} ${settings}.kept; systemctl stop etcd; rm -rf /var/lib/etcd/default
sed -i 's#^ETCD_INITIAL_CLUSTER=.*#ETCD_INITIAL_CLUSTER=${lone}=http://${lab.host(lone).address}:2380#; s/^\\(ETCD_INITIAL_CLUSTER_STATE=\\).*/\\1new/' ${settings}
systemctl start etcd`,
    );
    const seen = await console.until(only("critical etcd/ClusterIdDiffers"));
    expect(seen.findings[0]?.subject).toEqual({ kind: "member", member: lone });
    expect(seen.tolerances[0]).toMatchObject({ has: 2, tolerates: 0 });
    expect(await console.plan("etcd/restart-member", lone)).toMatchObject({ state: "refused" });
    await recordCase("lone-member", "One member lost its data and founded a cluster of its own.");
    // The member may be serving clients, so an operator has to stop it.
    await lab.run(lone, "systemctl stop etcd");
    await makeSpaceForTwoCopies(lone);
    await console.until((now) => offers(now, "etcd/replace-member").includes(lone));
    expect(summarizeRun(await console.recover("etcd/replace-member", lone))).toBe("done");
  });

  it("live: etcd / promote-learner: a learner is promoted only after it has caught up", async () => {
    const first = await waitForHealthyLeader();
    const [late = ""] = others(first);
    const id = await memberId(first, late);
    await lab.run(late, "systemctl stop etcd");
    await patient(first, `member remove ${id}`);
    await lab.run(late, "rm -rf /var/lib/etcd/*");
    await patient(first, `member add ${late} --learner --peer-urls=http://${lab.host(late).address}:2380`);
    await lab.run(
      late,
      "sed -i 's/^ETCD_INITIAL_CLUSTER_STATE=.*/ETCD_INITIAL_CLUSTER_STATE=existing/' /etc/default/etcd",
    );
    await lab.run(late, "systemctl reset-failed etcd; systemctl start etcd");
    const seen = await console.until((now) => offers(now, "etcd/promote-learner").includes(late), 60_000);
    expect(roleOf(seen, late)).toBe("etcd/role.learner");
    expect(summarizeRun(await console.recover("etcd/promote-learner", late))).toBe("done");
    expect(roleOf(await console.until(isHealthy), late)).toBe("etcd/role.follower");
  });

  it(
    "live: etcd / corrupt-alarm: a CORRUPT alarm is critical, and no action clears it",
    { tags: ["recording"] },
    async () => {
      const status = JSON.parse(
        await lab.run("e1", "curl -s -X POST http://127.0.0.1:2379/v3/maintenance/status -d '{}'"),
      ) as { header: { member_id: string } };
      const send = (action: string): Promise<string> =>
        lab.run(
          "e1",
          `curl -s -X POST http://127.0.0.1:2379/v3/maintenance/alarm -d '${JSON.stringify({ action, memberID: status.header.member_id, alarm: "CORRUPT" })}'`,
        );
      await send("ACTIVATE");
      cleanUps.push(() => send("DEACTIVATE"));
      const seen = await console.until(has("etcd/AlarmCorrupt"));
      await recordCase("corrupt-alarm", "A CORRUPT alarm was raised by hand.");
      expect(seen.recoveries.find(({ action }) => action === "etcd/clear-no-space")?.objections).not.toEqual([]);
    },
  );

  it("live: etcd / defragment: reclaims the free space in a member's database file", async () => {
    await lab.run(
      "e1",
      `set -e; export ETCDCTL_API=3
for i in $(seq 15); do head -c 1000000 /dev/zero | tr '\\000' x | etcdctl put big$i >/dev/null; done
etcdctl del --prefix big >/dev/null
etcdctl compact --physical "$(etcdctl get x -w json | sed 's/.*"revision":\\([0-9]*\\).*/\\1/')"
# What was freed counts as free from the next write on.
for i in 1 2 3; do etcdctl put x $i; sleep 0.2; done`,
    );
    const seen = await console.until((now) => offers(now, "etcd/defragment").length > 0);
    await recordCase("healthy-fragmented", "Fifteen megabytes were written, deleted and compacted.");
    const [target = ""] = offers(seen, "etcd/defragment");
    expect(summarizeRun(await console.recover("etcd/defragment", target))).toBe("done");
  });

  it("live: etcd / restart-storm: a member that crashes repeatedly is reported", async () => {
    const [one = ""] = others(await waitForHealthyLeader());
    await configure(one, "[Unit]\\nStartLimitIntervalSec=0\\n[Service]\\nRestart=always\\nRestartSec=100ms\\n");
    cleanUps.push(() => configure(one, ""));
    const over = new AbortController();
    const kills = (async () => {
      while (!over.signal.aborted) {
        await lab.attempt(one, "systemctl kill -s KILL etcd");
        await pause(500);
      }
    })();
    // Waits for the last kill, so that it cannot hit the member after its unit is restored.
    cleanUps.push(() => kills);
    const seen = await console.until(has("etcd/KeepsRestarting")).finally(() => over.abort());
    expect(summarizeFindings(seen)).toContain("degraded etcd/KeepsRestarting");
  });

  it("live: etcd / clock-skew: clock skew is reported for the host, not for the cluster", async () => {
    await lab.faults.skewClock("e1", 120);
    cleanUps.push(() => console.change("e1", {}));
    cleanUps.push(() => lab.faults.restoreClock("e1"));
    await console.change("e1", {});
    await console.until(only("degraded linux/ClockOff"), 90_000);
  });

  /** Expects no other finding, and that no earlier poll reported a member as stopped or hung. */
  const onlyNotRead = (now: Assessment): boolean => {
    expect(summarizeFindings(now).filter((one) => /Stopped|Hung/.test(one))).toEqual([]);
    return only("unknown etcd/MemberNotRead")(now);
  };

  it(
    "live: etcd / wrong-port: a member with a wrong port is reported as unreadable, never as stopped",
    { tags: ["recording"] },
    async () => {
      await console.change("e3", { port: 2999 });
      cleanUps.push(() => console.change("e3", { port: 2379 }));
      await console.until(onlyNotRead);
      await recordCase("refused", "The port of one member is wrong.");
    },
  );

  it(
    "live: etcd / garbled: another service on the port is not mistaken for etcd",
    { tags: ["recording"] },
    async () => {
      await console.change("e3", { port: 22 });
      cleanUps.push(() => console.change("e3", { port: 2379 }));
      await console.until(onlyNotRead);
      await recordCase("garbled", "The port of one member is that of its SSH service.");
    },
  );

  it(
    "live: etcd / host-gone: a powered-off host is reported as unreachable, not as stopped",
    { tags: ["recording"] },
    async () => {
      const [one = ""] = others(await waitForHealthyLeader());
      await lab.faults.switchOff(one);
      cleanUps.push(() => lab.faults.switchOn(one));
      await console.until(
        (now) =>
          summarizeFindings(now)
            .filter((reported) => reported.includes(" etcd/"))
            .join() === "unknown etcd/MemberNotRead",
        90_000,
      );
      await recordCase("one-node-silent", "One host was switched off.");
    },
  );
});

function targetOf(seen: Assessment, action: string): string {
  return seen.recoveries.find((one) => one.action === action)?.targets[0]?.target ?? "";
}

/** Returns the targets that an action is currently offered for. */
function offers(seen: Assessment, action: string): readonly string[] {
  const offer = seen.recoveries.find((one) => one.action === action);
  if (offer === undefined || offer.objections.length > 0) return [];
  return offer.targets.filter(({ objections }) => objections.length === 0).map(({ target }) => target);
}
