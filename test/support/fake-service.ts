import type { Cluster } from "../../contract/model/inventory";
import { createMessage } from "../../contract/i18n/message";
import { defineEngine, type AnyEngine } from "../../main/engines/api/engine";
import {
  createConditionEvaluator,
  type Condition,
  type RecoveryStepCommand,
  type Step,
} from "../../main/engines/api/recovery";
import type { SettingFields } from "../../main/engines/api/member";
import type { Probes } from "../../main/remote/probe/probe";
import type { StepOutcome, RecoveryStepExecutor } from "../../main/recovery/runner/ports";
import type { ClusterObserver } from "../../main/monitor/poll/observer";
import type { FakeClock } from "./fake-clock";
import { emptyEngineDefaults } from "./empty-engine";
import type { PlanEffect } from "../../contract/model/plan-effects";
import type { Warning } from "../../contract/model/warning";
import { createMetricWithValue } from "../../main/engines/shared/views/metric-values";

/** The state of a fake cluster, as named boolean switches. */
export type FakeClusterState = Record<string, boolean>;

export interface FakeStep {
  readonly name: string;
  /**
   * How the step is undone. `by` turns its switch off again; `needless` and `none` mean the same as in a real engine.
   */
  readonly undo: "by" | "needless" | "none";
  /** The undo has no postconditions, so its result cannot be observed. */
  readonly isUnseen?: true;
  /** Switch values that are required just before the step is sent. */
  readonly needs?: Readonly<Record<string, boolean>>;
  /** Switch values that the step waits for before it is sent. */
  readonly awaits?: Readonly<Record<string, boolean>>;
  /** Switch values that are required before the undo. */
  readonly undoNeeds?: Readonly<Record<string, boolean>>;
  /** Replaces `undoNeeds` for an immediate rollback, or for an undo with operator attestation. */
  readonly undoAtOnce?: Readonly<Record<string, boolean>>;
  /** Switch values that the undo waits for, with no time limit. */
  readonly undoAwaits?: Readonly<Record<string, boolean>>;
  /** Switch values that verify the undo, if the step's own switch is not enough. */
  readonly undoShows?: Readonly<Record<string, boolean>>;
  /** Switch values that permanently prevent the undo once they have been observed. */
  readonly undoEndedBy?: Readonly<Record<string, boolean>>;
  /** The step turns on no switch, so only its node can report whether it completed. */
  readonly waits?: true;
  /** Switch values that a `waits` step waits for, for up to an hour. */
  readonly until?: Readonly<Record<string, boolean>>;
  /** The step may take up to an hour. */
  readonly isLong?: true;
  /** If the step's preconditions fail, the earlier steps are rolled back. */
  readonly takesBack?: true;
  /** The step must be sent within this time after the previous step. */
  readonly withinMs?: number;
  /** For an irreversible step, the response text that proves that it changed nothing. */
  readonly unlessSaid?: string;
  readonly isTemporary?: true;
  readonly turnOf?: string;
  readonly part?: string;
  /** Switch values that prove that an irreversible step had no effect. */
  readonly unlessSeen?: Readonly<Record<string, boolean>>;
  /** Switch values that make the runner turn the step's switch off again. */
  readonly wrongRole?: Readonly<Record<string, boolean>>;
  /** The step sends the command that undoes this other step, as the start of a restart does. */
  readonly reverses?: string;
  /** The member that the step promotes. */
  readonly promotes?: string;
  /** The member of this name is to be fenced when it returns. */
  readonly isFencedLater?: true;
  readonly effects?: readonly PlanEffect[];
  readonly warnings?: readonly Warning[];
}

export const fakeCluster: Cluster = {
  clusterId: "fake",
  name: "fake",
  engine: "fake",
  nodes: [{ node: "n1", login: { host: "n1" } }],
  members: [],
  addedAt: 0,
};

export function createSwitchCondition(name: string, value: boolean): Condition {
  return createMessage("fake/is-set", { name, value });
}

const evaluate = createConditionEvaluator<FakeClusterState>({
  "fake/is-set": (now, { name, value }) =>
    now[String(name)] === value ? null : createMessage("fake/other", { name: String(name), value: !value }),
});

/** Creates an engine with a single recovery that turns on one switch per step. */
export function createFakeEngine(
  steps: readonly FakeStep[],
  assumptions: Readonly<Record<string, boolean>> = {},
): AnyEngine {
  const areSet = (switches: Readonly<Record<string, boolean>> = {}): Condition[] =>
    Object.entries(switches).map(([name, value]) => createSwitchCondition(name, value));
  const planned = steps.map(
    ({
      name,
      undo,
      needs,
      awaits,
      isUnseen,
      waits,
      until,
      isLong,
      takesBack,
      withinMs,
      unlessSaid,
      turnOf,
      part,
      unlessSeen,
      wrongRole,
      reverses,
      ...back
    }): Step => ({
      title: createMessage("fake/turn-on", { name }),
      node: "n1",
      effect: reverses === undefined ? turn(name, true) : turn(reverses, false),
      changes: waits === undefined,
      ...(takesBack && { rollsBackOnFailure: takesBack }),
      ...(back.isTemporary && { isTemporary: true }),
      ...(back.promotes !== undefined && { promotes: back.promotes }),
      ...(turnOf !== undefined && { rollingMember: turnOf }),
      ...(part !== undefined && { independentPart: part }),
      ...(wrongRole && {
        wrongRole: {
          when: areSet(wrongRole),
          stop: {
            title: createMessage("fake/turn-off", { name }),
            node: "n1",
            effect: turn(name, false),
            deadlineMs: 1_000,
            preconditions: [],
            postconditions: [createSwitchCondition(name, false)],
          },
        },
      }),
      ...(withinMs !== undefined && { withinMs }),
      deadlineMs: until === undefined && isLong === undefined ? 1_000 : 3_600_000,
      preconditions: areSet(needs),
      awaited: areSet(awaits),
      postconditions: waits === undefined ? [createSwitchCondition(name, true)] : areSet(until),
      undo:
        undo === "by"
          ? {
              kind: "by",
              title: createMessage("fake/turn-off", { name }),
              node: "n1",
              effect: turn(name, false),
              deadlineMs: 1_000,
              preconditions: areSet(back.undoNeeds),
              ...(back.undoAtOnce && { atOnce: areSet(back.undoAtOnce) }),
              awaited: areSet(back.undoAwaits),
              endedBy: areSet(back.undoEndedBy),
              postconditions: isUnseen
                ? []
                : back.undoShows
                  ? areSet(back.undoShows)
                  : [createSwitchCondition(name, false)],
            }
          : {
              kind: undo,
              reason: createMessage(`fake/undo-${undo}`),
              ...(unlessSaid !== undefined && { unlessSaid }),
              ...(unlessSeen && { unlessSeen: areSet(unlessSeen) }),
            },
    }),
  );
  return defineEngine<SettingFields, Probes, FakeClusterState>({
    ...emptyEngineDefaults,
    traits: { "fake/role.primary": ["leads"], "fake/role.stopped": ["stopped"] },
    views: {
      ...emptyEngineDefaults.views,
      // The switch "NAME runs" stands for the process of the member NAME, and "NAME leads" for its role.
      members: (now) =>
        steps
          .filter(({ name }) => `${name} runs` in now)
          .map(({ name }) => ({
            member: name,
            node: "n1",
            figures: [],
            role: createMetricWithValue(
              now[`${name} leads`]
                ? "fake/role.primary"
                : now[`${name} runs`]
                  ? "fake/role.running"
                  : "fake/role.stopped",
              "text",
              "switches",
            ),
          })),
    },
    recovery: {
      ...emptyEngineDefaults.recovery,
      actions: [
        {
          action: "fake/turn-all-on",
          baseEffect: "interruption",
          answers: [],
          verifyWithinMs: 1_500,
          blockers: () => [],
          targets: () => [{ target: "n1", blockers: [] }],
          plan: (now) => ({
            steps: planned,
            warnings: steps.flatMap(({ warnings = [] }) => warnings),
            deferredFences: steps
              .filter((one) => one.isFencedLater)
              .map(({ name }) => ({ action: "fake/fence", member: name, node: "n1" })),
            effects: steps.flatMap(({ effects = [] }) => effects),
            assumptions: [
              ...areSet(assumptions),
              ...steps.map(({ name }) => createSwitchCondition(name, now[name] === true)),
            ],
            goal: steps
              .filter(({ reverses }) => !steps.some(({ name, isTemporary }) => isTemporary && name === reverses))
              .map(({ name, isTemporary }) => createSwitchCondition(name, !isTemporary)),
          }),
        },
      ],
      evaluateCondition: evaluate,
    },
  });
}

function turn(name: string, on: boolean): RecoveryStepCommand {
  return { kind: "run", command: { argv: ["turn", on ? "on" : "off", name] } };
}

/** A fault injected into one command. `effect` states whether the node executed the command anyway. */
export type SendFault =
  | "none"
  | "not-sent"
  | "lost-with-effect"
  | "lost-without-effect"
  | "problem-with-effect"
  | "problem-without-effect"
  | "zero-without-effect"
  | "throws-with-effect";
export const sendFaults: readonly SendFault[] = [
  "none",
  "not-sent",
  "lost-with-effect",
  "lost-without-effect",
  "problem-with-effect",
  "problem-without-effect",
  "zero-without-effect",
  "throws-with-effect",
];

/** A fake cluster of switches, with a performer and an observer that fail on demand. */
export interface FakeService {
  readonly switches: FakeClusterState;
  /** Every command that was sent, regardless of its outcome. */
  readonly sends: string[];
  /** The faults to inject, by command. */
  readonly faults: Map<string, SendFault>;
  /** The result that the node reports when it is queried later, by step ID. */
  readonly memories: Map<string, StepOutcome>;
  /** The node has no disk space for command records. */
  isFull: boolean;
  /** Unsent commands are reported as refused by the node. */
  refuses: boolean;
  /** The node's output for a successful command. */
  output: string;
  /** Called before a send takes effect. */
  onSend: (line: string) => void;
  /** Called before each poll. May change the cluster or throw. */
  onLook: (poll: number) => void;
  readonly observer: ClusterObserver;
  readonly performer: RecoveryStepExecutor;
}

export function createFakeService(clock: FakeClock, switches: FakeClusterState): FakeService {
  let polls = 0;
  const service: FakeService = {
    switches,
    sends: [],
    faults: new Map(),
    memories: new Map(),
    isFull: false,
    refuses: false,
    output: "password=hunter2 done",
    onSend: () => undefined,
    onLook: () => undefined,
    observer: {
      observe: async () => {
        polls += 1;
        const takenAt = clock.nowMs();
        service.onLook(polls);
        await Promise.resolve();
        return { snapshot: { ...switches } as never, takenAt };
      },
    },
    performer: {
      show: (_node, effect) => lineOf(effect),
      account: () => "root",
      verify: () => Promise.resolve([]),
      readStartFailure: () => Promise.resolve(null),
      whyNoRecord: () => Promise.resolve(service.isFull ? createMessage("ssh/no-room", { node: "n1" }) : null),
      recall: (id) =>
        Promise.resolve(service.memories.get(id) ?? { kind: "unknown", reason: createMessage("fake/link-lost") }),
      perform: (_id, { shown }, effect, _leaseId, latestAt) => {
        const line = lineOf(effect);
        if (clock.nowMs() > latestAt) return Promise.resolve({ kind: "not-sent", reason: createMessage("fake/late") });
        if (line !== shown) return Promise.resolve({ kind: "not-sent", reason: createMessage("fake/not-as-shown") });
        const fault = service.faults.get(line) ?? "none";
        const refusal = service.refuses ? ({ isRefused: true } as const) : {};
        if (fault === "not-sent")
          return Promise.resolve({ kind: "not-sent", reason: createMessage("fake/not-sent"), ...refusal });
        service.sends.push(line);
        service.onSend(line);
        if (fault === "none" || fault.endsWith("-with-effect")) executeRun(switches, line);
        return fault === "throws-with-effect"
          ? Promise.reject(new Error("fault"))
          : Promise.resolve(answerOf(fault, service.output));
      },
    },
  };
  return service;
}

function executeRun(switches: FakeClusterState, line: string): void {
  const [, on, name] = line.split(" ");
  if (name !== undefined) switches[name] = on === "on";
}

function answerOf(fault: SendFault, output: string): StepOutcome {
  if (fault.startsWith("lost")) return { kind: "unknown", reason: createMessage("fake/link-lost") };
  const problem = fault.startsWith("problem") ? createMessage("fake/exit-1") : null;
  return { kind: "answered", output, problem };
}

function lineOf(effect: RecoveryStepCommand): string {
  return effect.kind === "run" ? effect.command.argv.join(" ") : effect.kind;
}
