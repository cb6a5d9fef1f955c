import { sentence } from "../../../../contract/i18n/message";
import type { KafkaCall } from "../../../probe/probe";
import type { Condition, Operation, PlannedSteps, Step } from "../../engine";
import { placementText } from "../placement";
import { addedBy, copiedBytes, previewOf } from "../preview";
import { callOf } from "../settings";
import type { Server } from "../snapshot";
import type { Move, Place, Placed } from "../board";
import { holds } from "./judges";
import { electCall, electStep } from "./steps";
import { removeThrottles, setThrottles, throttlesFor } from "./throttles";

/** Of each broker and each way: less than half of what a link of 1 Gbit/s carries. */
const copyBytesPerSecond = 50 << 20;
/** A run can be looked at and stopped after each part. */
const partMoves = 50;
const tellMs = 60_000;
/** At that speed a large partition may need a day. */
const copyMs = 24 * 3_600_000;

type Placement = Pick<Placed, "topic" | "index" | "replicas">;

const thenOf = (moves: readonly Move[]): readonly Placement[] =>
  moves.map(({ topic, index, to }) => ({ topic, index, replicas: to }));

const factsOf = (partitions: readonly Placement[]): { readonly count: number; readonly placement: string } => ({
  count: partitions.length,
  placement: placementText(partitions),
});

/**
 * Copies at a limited speed, part by part, and ends with the limit gone and the preferred leaders leading; all of it can be taken back.
 * `complete`: which copies have to be there before more are made.
 */
export function movePlan(
  by: Server,
  moves: readonly Move[],
  partitions: readonly Placed[],
  places: readonly Place[],
  complete: Condition,
): PlannedSteps {
  const parts = Array.from({ length: Math.ceil(moves.length / partMoves) }, (_, at) =>
    moves.slice(at * partMoves, (at + 1) * partMoves),
  );
  const copied = moves.filter((move) => addedBy(move).length > 0);
  const [begin, end] = limited(by, copied);
  return {
    steps: [
      ...(copied.length === 0 ? parts.map((part) => orderStep(by, part)) : []),
      ...(copied.length === 0 ? [] : [begin, ...parts.flatMap((part) => copySteps(by, part, complete)), end]),
      { ...electStep(by, null), undo: { kind: "needless", reason: sentence("kafka/no-undo.elected-anew") } },
    ],
    warnings: previewOf(moves, partitions, places, copyBytesPerSecond),
    assumptions: [holds.placed(factsOf(moves)), holds.noThrottle()],
    goal: [holds.placed(factsOf(thenOf(moves))), holds.noThrottle(), holds.preferredLead()],
  };
}

/** No replicas: its move is cancelled. */
type Assignment = Omit<Placement, "replicas"> & { readonly replicas: readonly number[] | null };

function assign(by: Server, partitions: readonly Assignment[]): KafkaCall {
  const topics = new Map<string, { partitionIndex: number; replicas: Assignment["replicas"] }[]>();
  for (const { topic, index, replicas } of partitions)
    topics.set(topic, [...(topics.get(topic) ?? []), { partitionIndex: index, replicas }]);
  return callOf(by.site, {
    request: "AlterPartitionReassignments",
    body: {
      timeoutMs: tellMs,
      allowReplicationFactorChange: false,
      topics: [...topics].map(([name, own]) => ({ name, partitions: own })),
    },
  });
}

/**
 * Taken back in two requests. A move that is merely cancelled may leave another replica as the preferred leader. One that is merely given its former
 * replicas never ends (4.4): the new replica is then both to be added and to be removed.
 */
function moveStep(by: Server, part: readonly Move[]): Step & { readonly undo: { readonly kind: "by" } } {
  const count = part.length;
  const cancelled = part.map(({ topic, index }) => ({ topic, index, replicas: null }));
  return {
    title: sentence("kafka/step.move", { count, bytes: copiedBytes(part) }),
    node: by.node,
    effect: assign(by, thenOf(part)),
    changes: true,
    deadlineMs: tellMs,
    preconditions: [holds.placed(factsOf(part))],
    postconditions: [holds.assigned(factsOf(thenOf(part)))],
    undo: {
      kind: "by",
      title: sentence("kafka/step.move-back", { count }),
      node: by.node,
      effect: { kind: "calls", calls: [assign(by, cancelled), assign(by, part)] },
      deadlineMs: copyMs,
      // What is copied back to a broker that is gone would be waited for all day.
      preconditions: [holds.room(factsOf(part))],
      postconditions: [holds.placed(factsOf(part))],
    },
  };
}

/** Where no data are copied another order is there at once, and so is the former one. */
function orderStep(by: Server, part: readonly Move[]): Step {
  const { undo, ...step } = moveStep(by, part);
  const calls = [assign(by, part), electCall(by, null)] as const;
  const postconditions = [...undo.postconditions, holds.preferredLead()];
  const title = sentence("kafka/step.order", { count: part.length });
  return { ...step, title, undo: { ...undo, effect: { kind: "calls", calls }, postconditions } };
}

/**
 * The controllers are told, and then it is waited for: that step changes nothing, so a person can end it at any moment. Before each part it is
 * looked again whether it may be copied, because those before it may have taken days.
 */
function copySteps(by: Server, part: readonly Move[], complete: Condition): readonly Step[] {
  const { preconditions, ...move } = moveStep(by, part);
  return [
    {
      ...move,
      preconditions: [...preconditions, holds.led(factsOf(part)), holds.room(factsOf(thenOf(part)))],
      // A replica that falls behind for a moment is no reason to end the run.
      awaited: [complete],
    },
    {
      title: sentence("kafka/step.await-copies", { count: part.length }),
      node: by.node,
      effect: callOf(by.site, { request: "ListPartitionReassignments", body: { topics: null } }),
      changes: false,
      deadlineMs: copyMs,
      preconditions: [],
      postconditions: [holds.placed(factsOf(thenOf(part)))],
      undo: { kind: "needless", reason: sentence("kafka/no-undo.awaited") },
    },
  ];
}

/** The steps that begin and end the limit. What is taken back is copied under it too; then it goes, and the former leaders are elected last. */
function limited(by: Server, copied: readonly Move[]): readonly [begin: Step, end: Step] {
  const throttles = throttlesFor(copied, copyBytesPerSecond);
  const settings = JSON.stringify(throttles);
  const gone = holds.throttleGone({ settings });
  const begin = {
    title: sentence("kafka/step.throttle", { bytesPerSecond: copyBytesPerSecond }),
    node: by.node,
    effect: setThrottles(by, throttles),
    deadlineMs: tellMs,
    preconditions: [holds.noThrottle()],
    postconditions: [holds.throttleSet({ settings })],
  };
  const lift = removeThrottles(by, throttles);
  const end = {
    title: sentence("kafka/step.unthrottle"),
    node: by.node,
    effect: lift,
    deadlineMs: tellMs,
    preconditions: [],
    postconditions: [gone],
  };
  const liftAndElect: Operation = {
    ...end,
    title: sentence("kafka/step.unthrottle-and-elect"),
    effect: { kind: "calls", calls: [lift, electCall(by, null)] },
    postconditions: [gone, holds.preferredLead()],
  };
  return [
    { ...begin, changes: true, undo: { kind: "by", ...liftAndElect } },
    { ...end, changes: true, undo: { kind: "by", ...begin } },
  ];
}
