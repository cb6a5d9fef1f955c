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

/** The replication throttle per broker and direction: less than half of a 1 Gbit/s link. */
const copyBytesPerSecond = 50 << 20;
/** The number of moves per batch. A run can be reviewed and stopped after each batch. */
const partMoves = 50;
const tellMs = 60_000;
/** At the throttled rate, a large partition may take a day to copy. */
const copyMs = 24 * 3_600_000;

type Placement = Pick<Placed, "topic" | "index" | "replicas">;

const thenOf = (moves: readonly Move[]): readonly Placement[] =>
  moves.map(({ topic, index, to }) => ({ topic, index, replicas: to }));

const factsOf = (partitions: readonly Placement[]): { readonly count: number; readonly placement: string } => ({
  count: partitions.length,
  placement: placementText(partitions),
});

/**
 * Builds a plan that copies replicas in throttled batches, then removes the throttle and elects the preferred leaders.
 * The whole plan can be rolled back. `complete` is the in-sync condition that must hold before each batch.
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

/** A partition's new replicas. Null replicas cancel its reassignment. */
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
 * Builds a reassignment step whose rollback cancels the move and then assigns the former replicas. Cancelling alone may
 * change the preferred leader. Assigning alone never finishes (4.4), because the new replica is then marked as both
 * adding and removing.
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
      // Check the former brokers first, because a rollback to a broker that is down would wait for the whole timeout.
      preconditions: [holds.room(factsOf(part))],
      postconditions: [holds.placed(factsOf(part))],
    },
  };
}

/**
 * Builds a step that only reorders replicas. No data is copied, so the change and its rollback take effect immediately.
 */
function orderStep(by: Server, part: readonly Move[]): Step {
  const { undo, ...step } = moveStep(by, part);
  const calls = [assign(by, part), electCall(by, null)] as const;
  const postconditions = [...undo.postconditions, holds.preferredLead()];
  const title = sentence("kafka/step.order", { count: part.length });
  return { ...step, title, undo: { ...undo, effect: { kind: "calls", calls }, postconditions } };
}

/**
 * Builds one step that submits a batch and one that waits for it. The wait changes nothing, so an operator can stop it
 * at any time. The preconditions are rechecked for each batch, because earlier batches may have taken days.
 */
function copySteps(by: Server, part: readonly Move[], complete: Condition): readonly Step[] {
  const { preconditions, ...move } = moveStep(by, part);
  return [
    {
      ...move,
      preconditions: [...preconditions, holds.led(factsOf(part)), holds.room(factsOf(thenOf(part)))],
      // Wait for this condition instead of failing, because a briefly lagging replica should not end the run.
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

/**
 * Builds the steps that set and remove the throttle. A rollback also copies under the throttle, then removes it and
 * finally elects the former leaders.
 */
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
