import type { Cluster } from "../../contract/model/inventory";
import { createMessage } from "../../contract/i18n/message";
import {
  defineEngine,
  createConditionEvaluator,
  type AnyEngine,
  type Condition,
  type StepEffect,
  type SettingFields,
  type Step,
} from "../../main/engine/engine";
import type { Probes } from "../../main/probe/probe";
import type { ClusterObserver, StepOutcome, StepPerformer } from "../../main/recovery/ports";
import type { FakeClock } from "./fake-clock";
import { readsNothing } from "./reads-nothing";

/** What a fake cluster is: named switches. */
export type Switches = Record<string, boolean>;

export interface FakeStep {
  readonly name: string;
  /** `by`: turned off again; the other two as an engine says them. */
  readonly undo: "by" | "needless" | "none";
  /** Nothing shows whether it was turned off again. */
  readonly isUnseen?: true;
  /** Switches that must be as named just before the step is sent. */
  readonly needs?: Readonly<Record<string, boolean>>;
  /** The same, but waited for. */
  readonly awaits?: Readonly<Record<string, boolean>>;
  /** Switches that must be as named before it is turned off again. */
  readonly undoNeeds?: Readonly<Record<string, boolean>>;
  /** Those that do where it is turned off at once, or on a person's word. */
  readonly undoAtOnce?: Readonly<Record<string, boolean>>;
  /** What is waited for before it is turned off again, however long it takes. */
  readonly undoAwaits?: Readonly<Record<string, boolean>>;
  /** What shows that it was turned off again, where that is more than its own switch. */
  readonly undoShows?: Readonly<Record<string, boolean>>;
  /** What, seen once, keeps it from being turned off again. */
  readonly undoEndedBy?: Readonly<Record<string, boolean>>;
  /** Turns nothing on: only its node tells whether it was done. */
  readonly waits?: true;
  /** What such a step waits for, up to an hour. */
  readonly until?: Readonly<Record<string, boolean>>;
  /** It may take up to an hour. */
  readonly isLong?: true;
  /** Where what it needs is not so, the steps before it are taken back. */
  readonly takesBack?: true;
  /** It must leave so soon after the step before it. */
  readonly withinMs?: number;
  /** An answer that proves that it did nothing, of one that is final. */
  readonly unlessSaid?: string;
  readonly turnOf?: string;
}

export const fakeCluster: Cluster = {
  clusterId: "fake",
  name: "fake",
  engine: "fake",
  nodes: [{ node: "n1", login: { host: "n1" } }],
  members: [],
  addedAt: 0,
};

export function isSet(name: string, value: boolean): Condition {
  return createMessage("fake/is-set", { name, value });
}

const judge = createConditionEvaluator<Switches>({
  "fake/is-set": (now, { name, value }) =>
    now[String(name)] === value ? null : createMessage("fake/other", { name: String(name), value: !value }),
});

/** An engine whose one recovery turns switches on, one a step. */
export function fakeEngine(steps: readonly FakeStep[], assumptions: Readonly<Record<string, boolean>> = {}): AnyEngine {
  const areSet = (switches: Readonly<Record<string, boolean>> = {}): Condition[] =>
    Object.entries(switches).map(([name, value]) => isSet(name, value));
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
      ...back
    }): Step => ({
      title: createMessage("fake/turn-on", { name }),
      node: "n1",
      effect: turn(name, true),
      changes: waits === undefined,
      ...(takesBack && { takesBack }),
      ...(turnOf !== undefined && { turnOf }),
      ...(withinMs !== undefined && { withinMs }),
      deadlineMs: until === undefined && isLong === undefined ? 1_000 : 3_600_000,
      preconditions: areSet(needs),
      awaited: areSet(awaits),
      postconditions: waits === undefined ? [isSet(name, true)] : areSet(until),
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
              postconditions: isUnseen ? [] : back.undoShows ? areSet(back.undoShows) : [isSet(name, false)],
            }
          : { kind: undo, reason: createMessage(`fake/undo-${undo}`), ...(unlessSaid !== undefined && { unlessSaid }) },
    }),
  );
  return defineEngine<SettingFields, Probes, Switches>({
    ...readsNothing,
    judge,
    recoveries: [
      {
        action: "fake/turn-all-on",
        risk: "R2",
        answers: [],
        verifyWithinMs: 1_500,
        objections: () => [],
        targets: () => [{ target: "n1", objections: [] }],
        plan: (now) => ({
          steps: planned,
          warnings: [],
          assumptions: [...areSet(assumptions), ...steps.map(({ name }) => isSet(name, now[name] === true))],
          goal: steps.map(({ name }) => isSet(name, true)),
        }),
      },
    ],
  });
}

function turn(name: string, on: boolean): StepEffect {
  return { kind: "run", command: { argv: ["turn", on ? "on" : "off", name] } };
}

/** What befalls one send. `effect` says whether the node carried it out all the same. */
export type Fault =
  | "none"
  | "not-sent"
  | "lost-with-effect"
  | "lost-without-effect"
  | "problem-with-effect"
  | "problem-without-effect"
  | "zero-without-effect"
  | "throws-with-effect";
export const faults: readonly Fault[] = [
  "none",
  "not-sent",
  "lost-with-effect",
  "lost-without-effect",
  "problem-with-effect",
  "problem-without-effect",
  "zero-without-effect",
  "throws-with-effect",
];

/** A cluster of switches behind a performer and an observer that fail as they are told. */
export interface FakeService {
  readonly switches: Switches;
  /** Every command that left, whatever became of it. */
  readonly sends: string[];
  /** By command. */
  readonly faults: Map<string, Fault>;
  /** What the node tells later, by the id of the step. */
  readonly memories: Map<string, StepOutcome>;
  /** The node has no room for records. */
  isFull: boolean;
  /** What is not sent is so because its node refuses it. */
  refuses: boolean;
  /** What the node says when it carried something out. */
  output: string;
  /** Called before a send takes effect. */
  onSend: (line: string) => void;
  /** Called before each look; may change the cluster or throw. */
  onLook: (look: number) => void;
  readonly observer: ClusterObserver;
  readonly performer: StepPerformer;
}

export function fakeService(clock: FakeClock, switches: Switches): FakeService {
  let looks = 0;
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
        looks += 1;
        const takenAt = clock.nowMs();
        service.onLook(looks);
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

function executeRun(switches: Switches, line: string): void {
  const [, on, name] = line.split(" ");
  if (name !== undefined) switches[name] = on === "on";
}

function answerOf(fault: Fault, output: string): StepOutcome {
  if (fault.startsWith("lost")) return { kind: "unknown", reason: createMessage("fake/link-lost") };
  const problem = fault.startsWith("problem") ? createMessage("fake/exit-1") : null;
  return { kind: "answered", output, problem };
}

function lineOf(effect: StepEffect): string {
  return effect.kind === "run" ? effect.command.argv.join(" ") : effect.kind;
}
