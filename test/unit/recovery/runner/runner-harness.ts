import { setImmediate as turn } from "node:timers/promises";
import type { Cluster } from "../../../../contract/model/inventory";
import type { Plan, RunRecord } from "../../../../contract/model/recovery";
import { createMessage } from "../../../../contract/i18n/message";
import type { AnyEngine } from "../../../../main/engines/api/engine";
import type { Lease } from "../../../../main/recovery/runner/ports";
import { createRecoveryRunner, type RecoveryRunner } from "../../../../main/recovery/runner/runner";
import { createFreshnessTracker, type FreshnessTracker } from "../../../../main/recovery/runner/execute/freshness";
import { createFakeClock, type FakeClock } from "../../../support/fake-clock";
import { createFakeJournal, type FakeJournal } from "../../../support/fake-journal";
import { fakeLease, fakeLeases } from "../../../support/fake-leases";
import {
  fakeCluster,
  createFakeEngine,
  createFakeService,
  type FakeService,
  type FakeStep,
  type FakeClusterState,
} from "../../../support/fake-service";

/** The complete state of a harness between two runs. */
export interface HarnessState {
  readonly lines: readonly RunRecord[];
  readonly switches: FakeClusterState;
  readonly sends: readonly string[];
  readonly monotonicMs: number;
}

/**
 * A recovery runner with fake dependencies that can fail at any point. All its effects appear in `service.sends` and
 * `journal.lines`.
 */
export interface RunnerHarness {
  readonly clock: FakeClock;
  readonly journal: FakeJournal;
  readonly service: FakeService;
  readonly engine: AnyEngine;
  readonly told: RunRecord[];
  /** `heldFor` is the run that still holds the host leases. */
  readonly options: {
    isReadOnly: boolean;
    reachedAs: string;
    cluster: Cluster;
    heldFor: string | null;
    /** The leases are lost to another run after this many commands. */
    lostAfter: number;
    /** Whether a host connected or disconnected during the given poll, counted from 1. */
    hasFlapped: (poll: number) => boolean;
    /** Whether the run still holds its host leases after a process restart. */
    isStillHeld: boolean;
  };
  runner: RecoveryRunner;
  trust: FreshnessTracker;
  /** Creates and returns a plan. Throws with the blockers if the plan is refused. */
  plan(): Promise<Plan>;
  approve(plan: Plan): Promise<RunRecord>;
  planUndo(runId: string): Promise<Plan>;
  /** Simulates a process restart with the same disk and cluster. With "full", every journal write fails. */
  restart(disk?: "full"): void;
  /** Continues from the saved state of another, idle harness. */
  resume(from: HarnessState): void;
  /** Waits until all pending work has finished. */
  idle(): Promise<void>;
  /** Plans and approves a run, then waits for it to finish. */
  run(): Promise<RunRecord>;
  last(): RunRecord;
}

export function createRunnerHarness(
  steps: readonly FakeStep[],
  switches: FakeClusterState = {},
  rests: FakeClusterState = {},
): RunnerHarness {
  const clock = createFakeClock();
  const start: FakeClusterState = { ...Object.fromEntries(steps.map(({ name }) => [name, false])), ...switches };
  const service = createFakeService(clock, start);
  const engine = createFakeEngine(steps, rests);
  const told: RunRecord[] = [];
  const options: RunnerHarness["options"] = {
    isReadOnly: false,
    reachedAs: "root@n1:22",
    cluster: fakeCluster,
    heldFor: null,
    lostAfter: Infinity,
    hasFlapped: () => false,
    isStillHeld: false,
  };
  let confirmed = 0;
  const lease: Lease = {
    ...fakeLease,
    confirm: () => {
      const isLost = service.sends.length >= options.lostAfter;
      if (options.hasFlapped((confirmed += 1))) return Promise.resolve("again");
      return Promise.resolve(isLost ? createMessage("recovery/lease-lost", { alive: 0 }) : null);
    },
  };
  let ids = 0;
  let journal = createFakeJournal();

  function build(): { runner: RecoveryRunner; trust: FreshnessTracker } {
    const trust = createFreshnessTracker({ clock, tilted: () => runner.dropPlans() });
    const runner: RecoveryRunner = createRecoveryRunner({
      journal,
      observer: service.observer,
      performer: service.performer,
      newId: () => `id-${(ids += 1)}`,
      clock,
      trust,
      pause: clock.pause,
      operator: "operator",
      desktop: "desktop",
      leases: {
        ...fakeLeases,
        resume: (_cluster, _needed, _holder, id) =>
          Promise.resolve(options.isStillHeld && id === lease.id ? lease : null),
        take: (_cluster, _needed, holder, isOver) =>
          options.heldFor === null || isOver(options.heldFor)
            ? Promise.resolve(lease)
            : Promise.resolve({ refused: createMessage("recovery/lease-held", { operator: holder.operator }) }),
      },
      explainReadOnly: () => (options.isReadOnly ? createMessage("recovery/read-only") : null),
      getEngineForCluster: () => engine,
      getCluster: () => options.cluster,
      reachedAs: ({ nodes }) => Promise.resolve({ way: nodes[0]?.login.user ?? options.reachedAs, isOpen: true }),
      announce: (run) => told.push(run),
      pollEveryMs: 500,
      barred: null,
      isAlone: true,
    });
    return { runner, trust };
  }

  const made: RunnerHarness = {
    clock,
    get journal() {
      return journal;
    },
    service,
    engine,
    told,
    options,
    ...build(),
    plan: async () => requirePlan(await made.runner.plan(fakeCluster, "fake/turn-all-on", "n1")),
    planUndo: async (runId) => requirePlan(await made.runner.planUndo(runId)),
    approve: ({ planId, fingerprint, confirmation }) =>
      made.runner.approve(planId, fingerprint, confirmation.kind === "type" ? confirmation.text : "", "a reason"),
    restart: (disk) => {
      journal = createFakeJournal([...journal.lines]);
      if (disk === "full") journal.fullFrom = 1;
      Object.assign(made, build());
    },
    resume: ({ lines, switches: were, sends, monotonicMs }) => {
      clock.pass(monotonicMs - clock.monotonicMs());
      ids = lines.length * 10;
      Object.assign(service.switches, were);
      service.sends.splice(0, Infinity, ...sends);
      journal = createFakeJournal([...lines]);
      Object.assign(made, build());
    },
    idle: async () => {
      for (let still = 0, seen = ""; still < 3;) {
        await turn();
        const now = `${journal.lines.length} ${told.length} ${service.sends.length} ${clock.monotonicMs()}`;
        still = now === seen ? still + 1 : 0;
        seen = now;
      }
    },
    run: async () => {
      await made.approve(await made.plan());
      await made.idle();
      return made.last();
    },
    last: () => {
      const run = made.runner.runs(fakeCluster.clusterId).at(-1);
      if (run === undefined) throw new Error("there is no run");
      return run;
    },
  };
  return made;
}

function requirePlan(answer: Awaited<ReturnType<RecoveryRunner["plan"]>>): Plan {
  if (answer.state === "refused") throw new Error(answer.objections.map(({ code }) => code).join(", "));
  return answer.plan;
}
