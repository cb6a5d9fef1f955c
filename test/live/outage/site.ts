import { setTimeout as pause } from "node:timers/promises";
import { expect, vi } from "vitest";
import { listSuggestedActions } from "../../../contract/logic/suggested-actions";
import type { PlanResponse } from "../../../contract/model/recovery";
import { listAvailableTargets, summarizeRun } from "../../../tools/lab/console";
import type { Lab } from "../../../tools/lab/start-lab";
import { startDedicatedCluster } from "../own-cluster";

export interface OutageTarget {
  readonly engine: string;
  readonly recipe: string;
  /** The units that must not start at boot. */
  readonly units: readonly string[];
  readonly prepare?: (lab: Lab) => Promise<unknown>;
  /** Resolves once the cluster has acknowledged the write. */
  readonly write: (lab: Lab, host: string, id: number) => Promise<unknown>;
  /** Returns text whose numbers are the stored IDs. */
  readonly read: (lab: Lab, host: string) => Promise<string>;
  readonly emptyScript: string;
}

export type OutageSite = Awaited<ReturnType<typeof openOutageSite>>;

/** Returns "refused" or the risk, followed by each message's code and the members that it names. */
export function summarizePlan(answer: PlanResponse): string {
  const messages = answer.state === "refused" ? answer.objections : answer.plan.warnings;
  return [
    answer.state === "refused" ? "refused" : answer.plan.risk,
    ...messages.map(({ code, facts }) => `${code}(${facts["member"] ?? facts["members"] ?? ""})`),
  ].join(" ");
}

export async function openOutageSite(target: OutageTarget, watch = false) {
  const { engine, recipe, units, prepare } = target;
  const { lab, console } = await startDedicatedCluster(engine, { recipe, prepare, watch });
  const hosts = lab.hosts.map(({ name }) => name);
  const acknowledged: number[] = [];
  let lastId = 1_000;

  const writeOnce = async (host: string) => {
    const id = ++lastId;
    await target.write(lab, host, id);
    acknowledged.push(id);
  };
  const write = (host: string) => vi.waitFor(() => writeOnce(host), { timeout: 90_000, interval: 500 });
  const switchOff = (names: readonly string[]) => Promise.all(names.map((host) => lab.faults.switchOff(host)));
  const switchOn = async (names: readonly string[]) => {
    await Promise.all(names.map((host) => lab.faults.switchOn(host)));
    await console.until(({ members }) =>
      members.every(({ node, role }) => !names.includes(node) || role.state === "known"),
    );
  };
  const listSuggestionsFor = (member: string) =>
    vi.waitFor(
      async () => {
        const { findings, recoveries } = await console.read();
        const stop = findings.find(({ kind, subject }) => kind === "stopped" && subject.member === member);
        if (stop === undefined || stop.isInvestigating) throw new Error(`the stop of ${member} is not explained yet`);
        const suggestions = listSuggestedActions(stop, findings, recoveries);
        return suggestions.filter(({ objections }) => objections.length === 0).map(({ action }) => action);
      },
      { timeout: 60_000, interval: 1_000 },
    );
  const untilOffered = (action: string) =>
    console.until((now) => listAvailableTargets(now, `${engine}/${action}`).length > 0);
  const untilHeld = async (host: string) => {
    const wanted = [...acknowledged];
    await vi.waitFor(
      async () => {
        const stored = new Set((await target.read(lab, host)).match(/\d+/g)?.map(Number));
        expect(
          wanted.filter((id) => !stored.has(id)),
          `writes that ${host} lacks`,
        ).toEqual([]);
      },
      { timeout: 30_000, interval: 500 },
    );
    return wanted.length;
  };
  const plan = (action: string, name = "all") => console.plan(`${engine}/${action}`, name);

  return {
    lab,
    console,
    write,
    untilHeld,
    untilOffered,
    switchOff,
    switchOn,
    judge: async (action: string, name?: string) => summarizePlan(await plan(action, name)),
    empty: (host: string) => lab.run(host, target.emptyScript),
    /**
     * Cuts the power of `behind` first, and of the others while a client writes. The hosts then boot without
     * their servers. If the leader's disk will be lost, only the writes that the replica `onlyCopy` was seen to hold must survive.
     */
    cutPower: async (writeTo: string, behind: readonly string[] = [], onlyCopy?: string) => {
      const links = units.map((unit) => `/etc/systemd/system/multi-user.target.wants/${unit}.service`);
      await Promise.all(hosts.map((host) => lab.run(host, `rm -f ${links.join(" ")}`)));
      await write(writeTo);
      await switchOff(behind);
      await write(writeTo);
      const power = new AbortController();
      const writing = (async () => {
        while (!power.signal.aborted)
          await Promise.allSettled([Promise.race([writeOnce(writeTo), pause(3_000)]), pause(50)]);
      })();
      await write(writeTo);
      const heldCount = onlyCopy === undefined ? Infinity : await untilHeld(onlyCopy);
      await switchOff(hosts.filter((host) => !behind.includes(host)));
      power.abort();
      await writing;
      await switchOn(hosts);
      acknowledged.splice(heldCount);
    },
    /** Runs a recovery to its end, and returns the summary of its plan. */
    recover: async (action: string, name?: string) => {
      const answer = await plan(action, name);
      const runId = await console.approve(answer);
      // A step's own time limit can be hours.
      await vi.waitFor(
        async () => {
          const run = await console.run(runId);
          expect(run.endedAt, JSON.stringify(summarizeRun(run))).not.toBeNull();
        },
        { timeout: /group|galera|cassandra|kafka/.test(recipe) ? 300_000 : 100_000, interval: 500 },
      );
      const run = await console.ended(runId);
      expect(run.state, JSON.stringify(summarizeRun(run))).toBe("done");
      return summarizePlan(answer);
    },
    /** Destroys the other hosts once the survivor has every write. */
    loseHosts: async (survivor: string, lost: readonly string[]) => {
      await write(survivor);
      await switchOff(lost);
      await untilOffered("continue-without-lost");
    },
    /** Boots lost hosts, and waits until Evenkeel has fenced their members. */
    expectFencedOnReturn: async (lost: readonly string[]) => {
      await Promise.all(lost.map((host) => lab.faults.switchOn(host)));
      await vi.waitFor(
        async () => {
          const runs = await console.ask("recovery:runs", { clusterId: (await console.read()).clusterId });
          const fences = runs.filter(({ fencesFor }) => fencesFor !== undefined);
          expect(
            fences
              .filter(({ state }) => state === "done")
              .map((run) => run.target)
              .sort(),
            JSON.stringify(fences.map(summarizeRun)),
          ).toEqual(expect.arrayContaining([...lost]));
        },
        { timeout: 90_000, interval: 1_000 },
      );
      for (const { runId } of await console.ask("recovery:runs", { clusterId: (await console.read()).clusterId }))
        await console.ended(runId);
      // The fence makes a start fail. Where a start is the way back, its refusal says how to lift the fence.
      for (const member of lost)
        for (const action of await listSuggestionsFor(member))
          if (/\/(re)?start-/.test(action))
            expect(summarizePlan(await plan(action.split("/")[1], member))).toMatch(/^refused .*fenced/);
    },
    expectNothingLost: async (host: string) => {
      await write(host);
      await untilHeld(host);
    },
  };
}
