import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Cluster } from "../../../contract/model/inventory";
import type { Plan, RunRecord } from "../../../contract/model/recovery";
import {
  startEmbeddedCluster,
  describeMissingPrerequisite,
  type EmbeddedCluster,
} from "../../../tools/lab/embedded/embedded-cluster";
import { openCore, type OpenCore } from "./open-core";

const missing = process.env.CI === "true" ? null : describeMissingPrerequisite();
const restarts = 17;
const failovers = 3;

interface Desk {
  readonly core: OpenCore;
  readonly cluster: Cluster;
}

/** Two cores with journals of their own, as two people at two laptops have them. */
describe.skipIf(missing !== null)(`two desktops on one real cluster ${missing ?? ""}`, () => {
  let lab: EmbeddedCluster;
  let desks: readonly [Desk, Desk];

  beforeAll(async () => {
    lab = await startEmbeddedCluster();
    const open = async (host: string): Promise<Desk> => {
      const core = openCore(lab.sshConfigPath);
      return { core, cluster: await core.add(host, "postgresql", `from ${host}`) };
    };
    desks = [await open("keel-1"), await open("keel-2")];
  });
  afterAll(async () => {
    await Promise.all(desks.map(({ core }) => core.close()));
    await lab.stop();
  });

  /** What passes by itself: hosts are given back, and what a killed server leaves behind ends, a moment later. */
  const passing = ["recovery/lease-held", "postgresql/primary-not-proven-gone"];

  async function plan({ core, cluster }: Desk, action: string, target: string): Promise<Plan> {
    const { clusterId } = cluster;
    for (;;) {
      const answer = await core.ask("recovery:plan", { clusterId, action, target });
      if (answer.state === "planned") return answer.plan;
      if (!passing.includes(answer.objections[0]?.code ?? "")) throw new Error(JSON.stringify(answer.objections));
    }
  }

  /** How the run ended, or when it was refused without one; the next need not wait for an hour. */
  async function carryOut(desk: Desk, plan: Plan): Promise<RunRecord | { readonly refusedAt: number }> {
    const { core, cluster } = desk;
    const { planId, fingerprint, confirmation } = plan;
    const { clusterId } = cluster;
    const typed = confirmation.kind === "type" ? confirmation.text : "";
    const before = (await core.ask("recovery:runs", { clusterId })).length;
    await core.ask("recovery:approve", { planId, fingerprint, typed, reason: "a race" }).catch(() => null);
    for (;;) {
      const run = (await core.ask("recovery:runs", { clusterId }))[before];
      if (run === undefined) return { refusedAt: Date.now() };
      if (run.endedAt !== null) {
        if (run.needsAcknowledgement) await core.ask("recovery:acknowledge", { runId: run.runId, note: "seen" });
        return run;
      }
      await pause(100);
    }
  }

  /** How often the two met on the hosts. */
  let rivals = 0;

  /**
   * Both have read the cluster and say yes at the same moment; gives what was carried out, the first one first. On a slow machine the second
   * may come to the hosts when the first has ended: then it is no rival, and is judged by what the cluster has become.
   */
  async function race(
    action: string,
    targets: readonly [string, string],
  ): Promise<readonly [RunRecord, ...RunRecord[]]> {
    const [one, other] = desks;
    const plans = await Promise.all([plan(one, action, targets[0]), plan(other, action, targets[1])]);
    const ended = await Promise.all([carryOut(one, plans[0]), carryOut(other, plans[1])]);
    const runs = ended.flatMap((run) => ("refusedAt" in run ? [] : [run]));
    const [won, late] = runs
      .filter(({ state }) => state === "done")
      .sort((first, second) => first.approvedAt - second.approvedAt);
    if (won === undefined) throw new Error(`nobody did it: ${JSON.stringify(ended)}`);
    const begunAt = late?.approvedAt ?? ended.flatMap((run) => ("refusedAt" in run ? [run.refusedAt] : []))[0];
    if (begunAt !== undefined) {
      expect(begunAt).toBeGreaterThanOrEqual(won.endedAt ?? Infinity);
      return late === undefined ? [won] : [won, late];
    }
    rivals += 1;
    const lost = runs.find((run) => run !== won);
    expect([lost?.state, lost?.verdict?.code]).toEqual(["refused", "recovery/lease-held"]);
    expect(lost?.verdict?.facts).toMatchObject({ operator: won.operator, action, cluster: won.clusterName });
    expect(Math.abs(Number(lost?.verdict?.facts["since"]) - won.approvedAt)).toBeLessThan(30_000);
    expect(lost?.steps.map(({ state }) => state)).toEqual(lost?.steps.map(() => "skipped"));
    return [won];
  }

  const startedAs = (name: string): string => {
    const directory = lab.nodes.find((node) => node.name === name)?.dataDirectory ?? "";
    return readFileSync(join(directory, "postmaster.pid"), "utf8").split("\n").slice(0, 3).join(" ");
  };

  it("one that is closed the moment its run ends keeps nobody out", async () => {
    const leaving = openCore(lab.sshConfigPath);
    const { clusterId } = await leaving.add("keel-1", "postgresql", "left at once");
    expect((await leaving.recover(clusterId, "postgresql/restart-server", "keel-2")).state).toBe("done");
    await leaving.close();
    const [{ core, cluster }] = desks;
    const planRequest = { clusterId: cluster.clusterId, action: "postgresql/restart-server", target: "keel-3" };
    expect(JSON.stringify(await core.ask("recovery:plan", planRequest))).not.toContain("recovery/lease-held");
  });

  it(`${restarts} times at once: one restarts its server, the other restarts none and is told by whom`, async () => {
    const standbys = ["keel-2", "keel-3"] as const;
    for (let round = 0; round < restarts; round += 1) {
      const before = standbys.map(startedAs);
      const runs = await race("postgresql/restart-server", standbys);
      const restarted = standbys.filter((name, at) => startedAs(name) !== before[at]);
      expect([round, restarted]).toEqual([round, runs.map(({ target }) => target).sort()]);
    }
    expect(rivals).toBeGreaterThan(0);
  }, 600_000);

  it(`${failovers} times a primary dies and both fail over, each to another standby: one primary`, async () => {
    for (let round = 0; round < failovers; round += 1) {
      const { name: dead } = await lab.killPrimary();
      const [one = "", other = ""] = lab.nodes.map(({ name }) => name).filter((name) => name !== dead);
      const [won] = await race("postgresql/failover", [one, other]);
      expect((await lab.primary())?.name).toBe(won.target);
      const winner = desks.find(({ cluster }) => cluster.name === won.clusterName) ?? desks[0];
      const back = await carryOut(winner, await plan(winner, "postgresql/rejoin-as-standby", dead));
      expect(back).toMatchObject({ state: "done", verdict: { code: "recovery/verified" } });
    }
    console.log(
      `two desktops on a real cluster: ${restarts + failovers} races, 0 double effects, ${rivals} losers told by whom`,
    );
  }, 600_000);
});
