import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it, vi } from "vitest";
import { selectExitCauseLines } from "../../contract/logic/exit-cause";
import type { Assessment } from "../../contract/model/assessment";
import { buildExitReasonCommand, parseExitReason } from "../../main/engines/shared/process/exit-reason";
import { zookeeper } from "../../main/engines/zookeeper";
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
const all = ["z1", "z2", "z3"];

describe.skipIf(why !== null)(`ZooKeeper on the lab ${why ?? ""}`, () => {
  let lab: Lab;
  let console: LabConsole;
  const cleanUps: (() => Promise<unknown>)[] = [];

  shareCluster({
    start: async () => {
      lab = await startLab("zookeeper");
      console = openLabConsole(lab.sshConfigPath);
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      if (console.hasCluster()) await console.until(isHealthy, 60_000);
    },
  });

  const isHealthy = (seen: Assessment): boolean => summarizeFindings(seen).length === 0;
  const leader = (seen: Assessment): string =>
    seen.members.find(({ role }) => role.state === "known" && role.value === "zookeeper/role.leader")?.member ?? "";
  const others = (name: string): string[] => all.filter((one) => one !== name);
  const has =
    (code: string) =>
    (seen: Assessment): boolean =>
      summarizeFindings(seen).some((one) => one.endsWith(` ${code}`));
  const waitForHealthyLeader = async (): Promise<string> =>
    leader(await console.until((seen) => isHealthy(seen) && leader(seen) !== ""));

  const recordCase = createCaseRecorder(zookeeper, "3.8.0", () => ({ lab, console }));

  it("live: zookeeper / A: finds all servers and their unit from one host", async () => {
    const found = await console.discover("z2");
    expect(found.problems).toEqual([]);
    const [cluster] = found.clusters;
    expect(cluster?.members.map(({ member }) => member)).toEqual(all);
    expect(cluster?.members[0]?.settings).toMatchObject({
      port: 2181,
      adminPort: 8080,
      serverId: 1,
      control: "systemd:zookeeper.service",
      dataDirectory: "/var/lib/zookeeper",
    });
    await console.keep(cluster!, "zookeeper");
  });

  it("live: zookeeper / B: a healthy ensemble has no findings", async () => {
    const seen = await console.until(isHealthy);
    expect([seen.level, seen.unknowns]).toEqual(["ok", 0]);
    expect(leader(seen)).not.toBe("");
    await recordCase("healthy", "Nothing; looked at twice.");
  });

  it("live: zookeeper / C: shows each server's share of connections, watches and requests", async () => {
    await console.read();
    const { balances } = await console.read();
    expect(balances.map(({ measure }) => measure)).toEqual([
      "zookeeper/balance.connections",
      "zookeeper/balance.watches",
      "zookeeper/balance.packets",
    ]);
    expect(balances.every(({ shares }) => shares.every(({ amount }) => amount.state === "known"))).toBe(true);
  });

  it("live: zookeeper / D: all servers agree on the leader, epoch and server list", async () => {
    const { consistency } = await console.read();
    expect(consistency.witnesses.map(({ verdict: said }) => said)).toEqual([
      "holds",
      "holds",
      "holds",
      "holds",
      "holds",
    ]);
  });

  it("live: zookeeper / E: one voter and one host may fail", async () => {
    expect(
      (await console.read()).tolerances.map(({ needs, has: sync, tolerates }) => [needs, sync, tolerates]),
    ).toEqual([
      [2, 3, 1],
      [2, 3, 1],
    ]);
  });

  it("live: zookeeper / H: shows connections, outstanding requests, latency and the response cache", async () => {
    const { members } = await console.read();
    const names = members[0]?.figures.filter(({ figure }) => figure.state === "known").map(({ name }) => name);
    for (const name of ["connections", "waiting", "latencySinceStart", "longest", "watches", "throttled"])
      expect(names).toContain(`zookeeper/figure.${name}`);
  });

  it("live: zookeeper / leader-killed: the other servers elect a leader, and the dead server is reported and can be started", async () => {
    const old = await waitForHealthyLeader();
    const expectExplained = await watchTakeover(lab, console, cleanUps);
    await lab.faults.kill(old, "zookeeper");
    cleanUps.push(() => lab.faults.revive(old, "zookeeper"));
    const seen = await console.until((now) => leader(now) !== "" && has("zookeeper/ServerStopped")(now));
    expect(summarizeFindings(seen)).toEqual([
      "degraded zookeeper/FollowersNotSynced",
      "degraded zookeeper/ServerStopped",
    ]);
    expect(seen.tolerances[0]).toMatchObject({ has: 2, tolerates: 0 });
    await expectExplained(old);
    await recordCase("leader-killed", "The leader was killed and kept dead.");
    const [follower = ""] = others(old).filter((one) => one !== leader(seen));
    expect(await console.plan("zookeeper/restart-server", follower)).toMatchObject({ state: "refused" });
    expect(await console.plan("zookeeper/resync-server", follower)).toMatchObject({ state: "refused" });
    expect(summarizeRun(await console.recover("zookeeper/restart-server", old))).toBe("done");
  });

  it("live: zookeeper / by-itself: a crashed leader is started automatically if allowed, and a deliberate stop is distinguished from a crash", async () => {
    const [stopped = ""] = others(await waitForHealthyLeader());
    const ended = async (host: string): Promise<string> => {
      const { argv } = buildExitReasonCommand("systemd:zookeeper.service")!;
      return parseExitReason(await lab.run(host, argv.join(" ")));
    };
    cleanUps.push(() => lab.run(stopped, "systemctl start zookeeper"));
    await lab.run(stopped, "systemctl stop zookeeper");
    expect(await ended(stopped)).toBe("asked");
    await runAllCleanups(cleanUps);

    const old = await waitForHealthyLeader();
    expect(await ended(old)).toBe("starting");
    const app = openLabConsole(lab.sshConfigPath, undefined, true);
    cleanUps.push(() => app.close());
    const { clusterId } = await app.keep(console.cluster(), "zookeeper");
    await app.ask("automatic:allow", { clusterId, kind: "start", mode: "on" });
    await lab.faults.kill(old, "zookeeper");
    cleanUps.push(() => lab.faults.revive(old, "zookeeper"));
    expect(await ended(old)).toBe("crashed");
    const run = await vi.waitFor(
      async () => {
        const [newest] = await app.ask("recovery:runs", { clusterId });
        expect(newest?.endedAt ?? null).not.toBeNull();
        return newest!;
      },
      { timeout: 180_000, interval: 500 },
    );
    expect([summarizeRun(run), run.isAutomatic, run.action, run.target]).toEqual([
      "done",
      true,
      "zookeeper/restart-server",
      old,
    ]);
    const { records } = await app.ask("automatic:read", { clusterId });
    expect(records.map(({ what }) => what)).toEqual(expect.arrayContaining(["announced", "began"]));
  });

  it("live: zookeeper / leader-hung: an unresponsive process is reported as hung, not down, and can be killed and started", async () => {
    const old = await waitForHealthyLeader();
    await lab.faults.hang(old, "zookeeper");
    cleanUps.push(() => lab.faults.resume(old, "zookeeper"));
    // The old leader may still be working until the others have elected a new one and two polls have seen it make no
    // progress.
    const seen = await console.until((now) => ![old, ""].includes(leader(now)) && has("zookeeper/ServerHung")(now));
    expect(summarizeFindings(seen)).toEqual(["degraded zookeeper/FollowersNotSynced", "degraded zookeeper/ServerHung"]);
    await recordCase("leader-hung", "The leader was stopped by SIGSTOP, and the others had elected another.", () =>
      pause(1_000),
    );
    expect(summarizeRun(await console.recover("zookeeper/restart-server", old))).toBe("done");
  });

  it("live: zookeeper / leader-silent: a leader that is slow or unreachable only from Evenkeel is not reported as down, and no recovery targets it", async () => {
    const old = await waitForHealthyLeader();
    cleanUps.push(() => lab.attempt(old, "systemctl kill -s CONT zookeeper"));
    const accused = ({ findings }: Assessment): readonly string[] =>
      findings.map(({ code }) => code).filter((code) => /Stopped|Hung/.test(code));
    const over = new AbortController();
    // The leader runs for half a second between pauses that are longer than any request timeout.
    const slow = lab
      .run(
        old,
        "for turn in 1 2 3; do systemctl kill -s STOP zookeeper; sleep 4; systemctl kill -s CONT zookeeper; sleep 0.5; done",
      )
      .finally(() => over.abort());
    while (!over.signal.aborted) expect(accused(await console.read())).toEqual([]);
    await slow;
    const cut = await waitForHealthyLeader();
    await lab.faults.partition(["desktop"], [cut]);
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until(has("zookeeper/ServerNotRead"));
    expect(accused(seen)).toEqual([]);
    expect(summarizeFindings(seen).filter((one) => one.startsWith("critical"))).toEqual([]);
    expect(await console.plan("zookeeper/restart-server", cut)).toMatchObject({ state: "refused" });
  });

  it("live: zookeeper / move-leadership: restarts the leader, and another server becomes the leader", async () => {
    const old = await waitForHealthyLeader();
    expect(summarizeRun(await console.recover("zookeeper/move-leadership", old))).toBe("done");
    expect(leader(await console.read())).not.toBe(old);
  });

  it("live: zookeeper / rolling-restart: restarts each server, the leader last, and waits for sync between servers", async () => {
    const old = await waitForHealthyLeader();
    const run = await console.recover("zookeeper/rolling-restart", "all");
    expect(summarizeRun(run)).toBe("done");
    expect(run.steps.map(({ step }) => step.node).slice(-2)).toEqual([old, old]);
  });

  it("live: zookeeper / resync-server: moves a follower's data aside and resyncs the follower from the leader", async () => {
    const [follower = ""] = others(await waitForHealthyLeader());
    expect(summarizeRun(await console.recover("zookeeper/resync-server", follower))).toBe("done");
    expect(await lab.run(follower, "ls /var/lib/zookeeper")).toContain("version-2.kept-epoch-");
  });

  it("live: zookeeper / G: the logs of all servers explain how the leader was lost and another elected", async () => {
    const explained = await console.explained();
    for (const code of ["zookeeper/log.election", "zookeeper/log.leader-lost"]) expect(explained).toContain(code);
  });

  it("live: zookeeper / G: the log of a server that exits at its start gives the cause", async () => {
    const [member = ""] = others(await waitForHealthyLeader());
    const myid = "/var/lib/zookeeper/myid";
    cleanUps.push(() =>
      lab.run(member, `mv ${myid}.away ${myid}; systemctl reset-failed zookeeper; systemctl restart zookeeper`),
    );
    await lab.run(member, `mv ${myid} ${myid}.away; systemctl restart zookeeper || true`);
    const { clusterId } = await console.until(has("zookeeper/ServerStopped"));
    await vi.waitFor(
      async () => {
        const { lines, sources } = await console.ask("logs:read", { clusterId, member, mostLines: 1_000 });
        expect(sources.map((source) => source.member)).toEqual([member]);
        expect(selectExitCauseLines(lines).at(-1)?.text).toContain("myid file is missing");
      },
      { timeout: 60_000, interval: 1_000 },
    );
  });

  it(
    "live: zookeeper / minority-partition: reports the isolated server, and does not report the ensemble as down",
    { tags: ["recording"] },
    async () => {
      const [cut = ""] = others(await waitForHealthyLeader());
      await lab.faults.partition([cut], others(cut));
      cleanUps.push(() => lab.faults.healPartitions());
      const seen = await console.until(has("zookeeper/ServerCutOff"));
      expect(summarizeFindings(seen)).toContain("degraded zookeeper/ServerCutOff");
      expect(seen.level).toBe("degraded");
      await recordCase("minority-partition", "One follower was cut off from the two others.");
    },
  );

  it(
    "live: zookeeper / majority-partition: from the minority side, reports the ensemble's state as unknown, not down",
    { tags: ["recording"] },
    async () => {
      const [near = ""] = others(await waitForHealthyLeader());
      await lab.faults.partition([near, "desktop"], others(near));
      cleanUps.push(() => lab.faults.healPartitions());
      const seen = await console.until(has("zookeeper/NoLeader"), 60_000);
      expect(summarizeFindings(seen).filter((one) => one.includes("zookeeper/"))).toEqual([
        "unknown zookeeper/NoLeader",
        "unknown zookeeper/ServerNotRead",
        "unknown zookeeper/ServerNotRead",
      ]);
      expect(seen.tolerances[0]).toMatchObject({ has: null, tolerates: null });
      await recordCase("majority-partition", "The desktop and one server were cut off from the two others.");
    },
  );

  it("live: zookeeper / split-view: reports two servers that both claim to be the leader within one poll", async () => {
    // An isolated leader keeps its role for its own syncLimit ticks, so a high syncLimit leaves time to observe it.
    const setSyncLimit = (ticks: number): Promise<string> =>
      lab.run(
        "z3",
        `sed -i 's/^syncLimit=.*/syncLimit=${ticks}/' /etc/zookeeper/conf/zoo.cfg; systemctl restart zookeeper`,
      );
    await setSyncLimit(60);
    cleanUps.push(() => setSyncLimit(5));
    for (let old = await waitForHealthyLeader(); old !== "z3"; old = await waitForHealthyLeader())
      await console.recover("zookeeper/move-leadership", old);
    await lab.faults.partition(["z3"], others("z3"));
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until(has("zookeeper/TwoLeaders"));
    expect(summarizeFindings(seen)).toContain("critical zookeeper/TwoLeaders");
    await recordCase("split-view", "The leader, with a syncLimit of 60, was cut off; the others elected another.");
  });

  it(
    "live: zookeeper / quorum-lost: reports the lost quorum although the last server responds imok, and offers only to start the others",
    { tags: ["recording"] },
    async () => {
      const last = await waitForHealthyLeader();
      for (const one of others(last)) {
        await lab.faults.kill(one, "zookeeper");
        cleanUps.push(() => lab.faults.revive(one, "zookeeper"));
      }
      // The quorum is reported as lost even before the last server gives up its role.
      const seen = await console.until(({ findings }) =>
        findings.some(({ code, facts }) => code === "zookeeper/QuorumLost" && facts["stillSayOk"] === last),
      );
      expect(summarizeFindings(seen)).toEqual(["critical zookeeper/QuorumLost"]);
      expect(seen.findings.find(({ code }) => code === "zookeeper/QuorumLost")?.facts).toMatchObject({
        stillSayOk: last,
      });
      await recordCase("quorum-lost", "Two of three servers were killed.");
      const offered = listOrdinaryOffers(seen).filter(
        ({ objections, targets }) => objections.length === 0 && targets.some((one) => one.objections.length === 0),
      );
      expect(offered.map(({ action }) => action)).toEqual(["zookeeper/restart-server"]);
      expect(summarizeRun(await console.recover("zookeeper/restart-server", others(last)[0] ?? ""))).toBe("done");
    },
  );

  it(
    "live: zookeeper / words-refused: reads the AdminServer if four-letter commands are disabled, and the ensemble is healthy",
    { tags: ["recording"] },
    async () => {
      const [one = ""] = others(await waitForHealthyLeader());
      const set = (words: string): Promise<string> =>
        lab.run(
          one,
          `sed -i 's/^4lw.*/4lw.commands.whitelist=${words}/' /etc/zookeeper/conf/zoo.cfg; systemctl restart zookeeper`,
        );
      await set("srvr");
      cleanUps.push(() => set("*"));
      const isRefused = ({ evidence }: Assessment): boolean =>
        evidence.some(({ id, outcome: result }) => id === `${one}/${one}/mntr` && result === "not-there");
      expect(summarizeFindings(await console.until((now) => isRefused(now) && now.level === "ok"))).toEqual([]);
      await recordCase("healthy-words-refused", "One server allows no four-letter word but srvr.");
    },
  );

  it(
    "live: zookeeper / wrong-port: a server configured with a closed port is reported as unreadable, not stopped",
    { tags: ["recording"] },
    async () => {
      await console.change("z3", { port: 2999, adminPort: 2998 });
      cleanUps.push(() => console.change("z3", { port: 2181, adminPort: 8080 }));
      const seen = await console.read();
      expect(summarizeFindings(seen).filter((one) => one.includes("ServerNotRead"))).toEqual([
        "unknown zookeeper/ServerNotRead",
      ]);
      expect(seen.findings.map(({ code }) => code)).not.toContain("zookeeper/ServerStopped");
      await recordCase("refused", "The port and the admin port of one server are wrong.");
    },
  );

  it(
    "live: zookeeper / garbled: another service on the port is not mistaken for ZooKeeper",
    { tags: ["recording"] },
    async () => {
      await console.change("z3", { port: 22, adminPort: 22 });
      cleanUps.push(() => console.change("z3", { port: 2181, adminPort: 8080 }));
      const seen = await console.read();
      expect(summarizeFindings(seen).filter((one) => one.includes("ServerNotRead"))).toEqual([
        "unknown zookeeper/ServerNotRead",
      ]);
      await recordCase("garbled", "The port of one server is that of its SSH service.");
    },
  );

  /**
   * Opens `count` client sessions that each send `pings` pings. Creating a session is a write, so it waits for the
   * leader.
   */
  const sessions = (host: string, count: number, pings: number): Promise<string> =>
    lab.run(
      host,
      `for session in $(seq ${count}); do bash -c 'exec 3<>/dev/tcp/127.0.0.1/2181
printf "\\0\\0\\0\\55\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\47\\20\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\20\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0\\0" >&3
head -c 41 <&3 >/dev/null
for ping in $(seq ${pings}); do printf "\\0\\0\\0\\10\\377\\377\\377\\376\\0\\0\\0\\13"; done >&3
head -c $((20 * ${pings})) <&3 >/dev/null' & done; wait`,
    );
  /** Pauses the leader and opens sessions that must wait until the leader resumes. */
  async function stall(leading: string, follower: string): Promise<void> {
    await lab.faults.hang(leading, "zookeeper");
    const asked = sessions(follower, 3, 0);
    await pause(1_500);
    await lab.faults.resume(leading, "zookeeper");
    await asked;
  }

  it(
    "live: zookeeper / slow-answers: detects a stall from the latency since the previous reading, regardless of the lifetime average",
    { tags: ["recording"] },
    async () => {
      const leading = await waitForHealthyLeader();
      const [follower = ""] = others(leading);
      cleanUps.push(() => lab.faults.resume(leading, "zookeeper"));
      await sessions(follower, 1, 3_000);
      await console.read();
      await stall(leading, follower);
      const seen = await console.until(has("zookeeper/LatencyHigh"));
      expect(summarizeFindings(seen)).toContain("degraded zookeeper/LatencyHigh");
      const mean = seen.members
        .find(({ member }) => member === follower)
        ?.figures.find(({ name }) => name === "zookeeper/figure.latencySinceStart")?.figure;
      expect(mean?.state === "known" && Number(mean.value) < 10).toBe(true);
      await recordCase("slow-answers", "After 3,000 fast requests, the leader was frozen briefly.", () =>
        stall(leading, follower),
      );
    },
  );

  /** Stops all servers, edits their configuration files and starts them. The files are restored after the test. */
  async function configureAll(script: string): Promise<void> {
    const onAll = (words: string): Promise<string[]> => Promise.all(all.map((host) => lab.run(host, words)));
    cleanUps.push(async () => {
      await onAll(
        "systemctl stop zookeeper; cd /etc/zookeeper; rm -rf conf/*; cp -a conf.kept/. conf/; rm -r conf.kept",
      );
      await onAll("systemctl start zookeeper");
    });
    await onAll(
      `systemctl stop zookeeper; cd /etc/zookeeper; mkdir conf.kept; cp -a conf/. conf.kept/; cd conf; ${script}`,
    );
    await onAll("systemctl start zookeeper");
  }

  it(
    "live: zookeeper / observers: with four-letter commands disabled, observers are neither changed nor removed, and neither of two voters is stopped",
    { tags: ["recording"] },
    async () => {
      await configureAll(
        "sed -i 's/^4lw.*/4lw.commands.whitelist=srvr/; s/^\\(server.3=[^;]*:3888\\)[^;]*/\\1:observer/' zoo.cfg*",
      );
      const seen = await console.until((now) => leader(now) !== "" && now.level === "ok");
      const role = seen.members.find(({ member }) => member === "z3")?.role;
      expect(role?.state === "known" ? role.value : role?.reason.code).toBe("zookeeper/role.observer");
      await recordCase("healthy-observers", "The third server is an observer, and no server allows a word but srvr.");
      for (const [action, target] of [
        ["zookeeper/move-leadership", leader(seen)],
        ["zookeeper/rolling-restart", "all"],
      ] as const)
        expect(await console.plan(action, target)).toMatchObject({
          state: "refused",
          objections: [{ code: "zookeeper/majority-at-risk" }],
        });
      expect(summarizeRun(await console.recover("zookeeper/restart-server", "z3"))).toBe("done");
    },
  );

  it(
    "live: zookeeper / weights: does not derive failure tolerance from the server count if votes are weighted",
    { tags: ["recording"] },
    async () => {
      await configureAll(
        "for file in $(grep -l ^server.1 zoo.cfg*); do printf '\\ngroup.1=1:2:3\\nweight.1=3\\nweight.2=1\\nweight.3=1\\n' >>$file; done",
      );
      const seen = await console.until((now) => leader(now) !== "" && summarizeFindings(now).length === 1);
      expect(summarizeFindings(seen)).toEqual(["watch zookeeper/VotesWeighed"]);
      expect(seen.tolerances[0]).toMatchObject({ has: null, tolerates: null });
      const [follower = ""] = others(leader(seen));
      expect(await console.plan("zookeeper/restart-server", follower)).toMatchObject({
        state: "refused",
        objections: [{ code: "zookeeper/votes-weighed" }],
      });
      await recordCase("weights", "The first server has three votes, the others one each.");
    },
  );

  it("live: zookeeper / serves-alone: reports a server that lost its server list and accepts writes in standalone mode", async () => {
    const inFolder = (script: string): Promise<string> =>
      lab.run("z1", `cd $(readlink -f /etc/zookeeper/conf); ${script}; systemctl restart zookeeper`);
    await inFolder(
      "sed -i.kept '/^server/d; /^dynamicConfigFile/d; /^standaloneEnabled/d' zoo.cfg; echo clientPort=2181 >>zoo.cfg",
    );
    cleanUps.push(() => inFolder("mv zoo.cfg.kept zoo.cfg"));
    const seen = await console.until(has("zookeeper/ServesAlone"));
    expect(seen.findings.find(({ code }) => code === "zookeeper/ServesAlone")?.facts).toEqual({
      member: "z1",
      others: "z2, z3",
    });
    await recordCase("serves-alone", "One server was started with a configuration that lists no servers.");
  });

  it(
    "live: zookeeper / lists-differ: reports a changed server list before a restart applies it",
    { tags: ["recording"] },
    async () => {
      await lab.run("z1", "sed -i.kept '/^server.3/d' $(readlink -f /etc/zookeeper/conf)/zoo.cfg*");
      cleanUps.push(() =>
        lab.run("z1", "cd $(readlink -f /etc/zookeeper/conf); for f in *.kept; do mv $f ${f%.kept}; done"),
      );
      const seen = await console.until(has("zookeeper/ConfigurationChanged"));
      expect(summarizeFindings(seen)).toEqual(["degraded zookeeper/ConfigurationChanged"]);
      expect(await console.plan("zookeeper/rolling-restart", "all")).toMatchObject({
        state: "refused",
        objections: [{ code: "zookeeper/files-differ" }],
      });
      const offered = seen.recoveries.find(({ action }) => action === "zookeeper/restart-server")?.targets ?? [];
      expect(offered.find(({ target }) => target === "z1")?.objections).toContainEqual(
        expect.objectContaining({ code: "zookeeper/files-differ" }),
      );
      await recordCase(
        "lists-differ",
        "The third server was taken out of one server's configuration, and nothing restarted.",
      );
    },
  );

  it(
    "live: zookeeper / host-gone: a powered-off host is reported as unreachable, not stopped",
    { tags: ["recording"] },
    async () => {
      const [one = ""] = others(await waitForHealthyLeader());
      await lab.faults.switchOff(one);
      cleanUps.push(() => lab.faults.switchOn(one));
      // Waits for both the leader, which notices the loss after syncLimit, and Evenkeel, which has its own timeout.
      const seen = await console.until(
        (now) => has("zookeeper/ServerNotRead")(now) && has("zookeeper/FollowersNotSynced")(now),
        60_000,
      );
      expect(seen.findings.map(({ code }) => code)).not.toContain("zookeeper/ServerStopped");
      await recordCase("one-node-silent", "One host was switched off.");
    },
  );
});
