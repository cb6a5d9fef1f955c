import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { Condition, RecoveryStepCommand, RecoveryAction, Step } from "../../../api/recovery";
import type { RedisCall } from "../../../../remote/probe/probe";
import { isServerStateUnknown, getServerInfo, joinMemberNames } from "../../server/model/server";
import { getRedisServiceControl, getRedisLogin } from "../../server/settings";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import {
  planSlotMoves,
  roundSlotCount,
  allMastersTargetLabel,
  type SlotBalanceCriterion,
  type SlotMove,
} from "../views/balance";
import {
  listSlotOwningMasters,
  findSlotConflicts,
  findClusterNode,
  findUnassignedSlots,
  type ClusterNode,
  type ClusterSnapshot,
} from "../snapshot";
import { countSlots, formatSlotRanges, type SlotRange } from "../model/topology";
import { conditions, checkMemoryHeadroom, checkAllMastersServing, checkNoOpenSlots } from "./conditions";
import { findContainer, buildHostOrContainerCommand } from "../../../shared/control/container";

const commandTimeoutMs = 15_000;
const fixTimeoutMs = 600_000;
const chunkTimeoutMs = 600_000;
/**
 * The maximum amount of data that one rebalance step moves. If the operator stops the rebalance, the current step still
 * finishes.
 */
const chunkBytes = 256 << 20;
const chunkSlots = 512;
const maxChunks = 40;

/**
 * Builds a `redis-cli --cluster` command to run on a cluster host. It addresses the node as its peers do, not as
 * 127.0.0.1, because redis-cli passes that address to other masters as the destination for migrated keys.
 */
function buildClusterManagerCommand(
  node: ClusterNode,
  ...words: readonly string[]
): Extract<RecoveryStepCommand, { readonly kind: "run" }> {
  const { programDirectory, tls, certFile, keyFile } = node.memberConfig.settings;
  const address = formatPeerAddress(node);
  const [verb = "", ...rest] = words;
  // Pass a TLS client certificate only if its files are on the cluster host, where redis-cli runs. Server certificates
  // are not verified (`--insecure`), because redis-cli connects by IP address.
  const files = tls && certFile.startsWith("host:") ? ["--cert", certFile.slice(5), "--key", keyFile.slice(5)] : [];
  const secured = tls ? ["--tls", "--insecure", ...files] : [];
  const program = `${programDirectory}/${getServerInfo(node)?.product === "Valkey" ? "valkey-cli" : "redis-cli"}`;
  const argv = [program, ...secured, "--cluster", verb, address, ...rest, "--cluster-yes"] as const;
  const control = getRedisServiceControl(node.memberConfig);
  return {
    kind: "run",
    command: findContainer(control) === null ? { argv } : buildHostOrContainerCommand(control, "", argv, "running"),
  };
}

function formatPeerAddress({ own, memberConfig: { settings } }: ClusterNode): string {
  return own === null || own.host === "" ? `${settings.host}:${settings.port}` : `${own.host}:${own.port}`;
}

/**
 * Builds the command that adds slots to, or removes them from, a node's own slot table. The range commands need Redis
 * 7.0, so older servers receive each slot number.
 */
export function buildSlotAssignmentCommand(
  node: ClusterNode,
  verb: "ADD" | "DEL",
  ranges: readonly SlotRange[],
): RedisCall {
  const takesRanges = Number.parseInt(getServerInfo(node)?.version ?? "0", 10) >= 7;
  const words = ranges.flatMap(({ from, to }) =>
    takesRanges ? [from, to] : Array.from({ length: to - from + 1 }, (_, at) => from + at),
  );
  return {
    kind: "redis",
    login: getRedisLogin(node.memberConfig),
    command: ["CLUSTER", takesRanges ? `${verb}SLOTSRANGE` : `${verb}SLOTS`, ...words.map(String)],
  };
}

/** Returns a master on whose host redis-cli can run. Any serving master will do. */
function findAnyMaster(snapshot: ClusterSnapshot): ClusterNode | null {
  return listSlotOwningMasters(snapshot)[0] ?? null;
}

/** Assigns the unassigned slots to a master. Existing keys are not moved. */
export const assignSlotsAction: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/assign-slots",
  baseEffect: "interruption",
  answers: ["redis-cluster/SlotsUnowned"],
  verifyWithinMs: 30_000,
  blockers: (snapshot) => {
    if (snapshot.leading === null) return [createMessage("redis-cluster/nobody-tells")];
    if (findUnassignedSlots(snapshot).length === 0) return [createMessage("redis-cluster/no-slot-unowned")];
    const unreachable = snapshot.nodes.filter(isServerStateUnknown);
    return unreachable.length === 0
      ? []
      : [createMessage("redis-cluster/not-all-seen", { members: joinMemberNames(unreachable) })];
  },
  targets: (snapshot) => listRespondingMasters(snapshot).map(({ member }) => ({ target: member, blockers: [] })),
  plan: (snapshot, target) => {
    const node = findClusterNode(snapshot, target);
    const ranges = findUnassignedSlots(snapshot);
    if (node === null || ranges.length === 0) return emptyRecoveryPlan;
    const slots = formatSlotRanges(ranges);
    return {
      steps: [
        {
          title: createMessage("redis-cluster/step.assign", { member: target, slots }),
          node: node.node,
          effect: buildSlotAssignmentCommand(node, "ADD", ranges),
          changes: true,
          deadlineMs: commandTimeoutMs,
          preconditions: [conditions.unowned({ slots }), conditions.master(target)],
          postconditions: [conditions.owns({ member: target, slots })],
          undo: {
            kind: "by",
            title: createMessage("redis-cluster/step.unassign", { member: target, slots }),
            node: node.node,
            effect: buildSlotAssignmentCommand(node, "DEL", ranges),
            deadlineMs: commandTimeoutMs,
            preconditions: [conditions.owns({ member: target, slots })],
            postconditions: [conditions.unowned({ slots })],
          },
        },
      ],
      warnings: [createWarning("redis-cluster/warning.hidden-keys", ["data-lost unchecked"], { member: target })],
      assumptions: [conditions.unowned({ slots })],
      goal: [conditions.owns({ member: target, slots }), conditions.allOwned()],
    };
  },
};

/** Lists the masters that respond, including those without slots. */
function listRespondingMasters(snapshot: ClusterSnapshot): readonly ClusterNode[] {
  return snapshot.nodes.filter(
    (node) => node.own?.role === "master" && getServerInfo(node)?.replication?.role === "master",
  );
}

/** Completes unfinished slot migrations. */
export const finishSlotMigrationAction: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/finish-open-slots",
  baseEffect: "interruption",
  answers: ["redis-cluster/SlotOpen"],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => {
    if (!snapshot.nodes.some(({ own }) => (own?.openSlots.length ?? 0) > 0))
      return [createMessage("redis-cluster/no-slot-open")];
    return [
      checkAllMastersServing(snapshot),
      checkNoSlotConflict(snapshot),
      checkNoLoginRequired(snapshot, "fix"),
    ].filter((reason) => reason !== null);
  },
  targets: () => [{ target: allMastersTargetLabel, blockers: [] }],
  plan: (snapshot) => {
    const node = findAnyMaster(snapshot);
    if (node === null) return emptyRecoveryPlan;
    return {
      steps: [
        {
          title: createMessage("redis-cluster/step.finish", { member: node.member }),
          node: node.node,
          effect: buildClusterManagerCommand(node, "fix"),
          changes: true,
          deadlineMs: fixTimeoutMs,
          preconditions: [conditions.mastersServe()],
          postconditions: [conditions.noneOpen(), conditions.allOwned()],
          undo: { kind: "none", reason: createMessage("redis-cluster/no-undo.moved"), isReversible: true },
        },
      ],
      warnings: [createWarning("redis-cluster/warning.moving-slots", ["some-clients-refused during-run"])],
      assumptions: [conditions.mastersServe()],
      goal: [conditions.noneOpen(), conditions.allOwned()],
    };
  },
};

/**
 * Fails if any node requires a password. `redis-cli --cluster` connects to every node, including replicas, and Evenkeel
 * passes it no password.
 */
function checkNoLoginRequired({ nodes }: ClusterSnapshot, verb: "fix" | "rebalance"): Message | null {
  const locked = nodes.filter(({ requiresLogin }) => requiresLogin.kind === "value" && requiresLogin.value);
  const [first] = locked;
  if (first === undefined) return null;
  const facts = { members: joinMemberNames(locked), verb, node: first.node, address: formatPeerAddress(first) };
  return createMessage("redis-cluster/tool-needs-login", facts);
}

function checkNoSlotConflict(snapshot: ClusterSnapshot): Message | null {
  const twice = findSlotConflicts(snapshot)[0];
  return twice === undefined
    ? null
    : createMessage("redis-cluster/claimed-twice", { members: joinMemberNames(twice.by) });
}

export const rebalanceBySlotsAction = createRebalanceAction("slots");
export const rebalanceByBytesAction = createRebalanceAction("bytes");

/**
 * Creates the action that moves slots in chunks until the masters are balanced. The cluster is consistent after each
 * chunk, so the operator can safely stop between chunks.
 */
function createRebalanceAction(balanceBy: SlotBalanceCriterion): RecoveryAction<ClusterSnapshot> {
  return {
    action: `redis-cluster/rebalance-by-${balanceBy}`,
    traits: ["moves-data"],
    baseEffect: "interruption",
    answers: [],
    verifyWithinMs: 60_000,
    blockers: (snapshot) => {
      const moves = planSlotMoves(snapshot, balanceBy);
      const reason =
        moves === null
          ? createMessage("redis-cluster/shares-unknown")
          : moves.length === 0
            ? createMessage("redis-cluster/balanced-already")
            : null;
      return [
        reason,
        checkDestinationMemory(snapshot, moves ?? []),
        checkAllMastersServing(snapshot),
        checkNoOpenSlots(snapshot),
        checkNoSlotConflict(snapshot),
        checkNoLoginRequired(snapshot, "rebalance"),
      ].filter((one) => one !== null);
    },
    targets: () => [{ target: allMastersTargetLabel, blockers: [] }],
    plan: (snapshot) => {
      const chunks = (planSlotMoves(snapshot, balanceBy) ?? []).flatMap(splitIntoChunks);
      const batch = chunks.slice(0, maxChunks);
      const counts = new Map(
        listRespondingMasters(snapshot).map(({ member, own }) => [member, countSlots(own?.ranges ?? [])]),
      );
      const buildSlotCountConditions = (members: readonly string[]): readonly Condition[] =>
        members.map((member) => conditions.ownsCount({ member, count: counts.get(member) ?? 0 }));
      const assumptions = buildSlotCountConditions([...counts.keys()]);
      const steps = batch.flatMap((move): readonly Step[] => {
        const before = buildSlotCountConditions([move.from, move.to]);
        counts.set(move.from, (counts.get(move.from) ?? 0) - move.count);
        counts.set(move.to, (counts.get(move.to) ?? 0) + move.count);
        return buildSlotMoveSteps(snapshot, move, before, buildSlotCountConditions([move.from, move.to]));
      });
      return {
        steps,
        warnings: [
          createWarning("redis-cluster/warning.moving-slots", ["some-clients-refused during-run"]),
          ...(batch.length < chunks.length
            ? [createWarning("redis-cluster/warning.more-chunks", [], { made: batch.length, all: chunks.length })]
            : []),
        ],
        assumptions: [...assumptions, conditions.noneOpen()],
        goal: [...buildSlotCountConditions([...counts.keys()]), conditions.allOwned(), conditions.noneOpen()],
      };
    },
  };
}

/** Fails if a destination master lacks the memory for all the slots that it would receive. */
function checkDestinationMemory(snapshot: ClusterSnapshot, moves: readonly SlotMove[]): Message | null {
  const destinations = [...new Set(moves.map(({ to }) => to))];
  const reasons = destinations.map((destination) => {
    const incoming = moves.filter(({ to }) => to === destination).map(({ bytes }) => bytes);
    const known = incoming.filter((bytes) => bytes !== null);
    return checkMemoryHeadroom(
      snapshot,
      destination,
      known.length < incoming.length ? null : known.reduce((sum, bytes) => sum + bytes, 0),
    );
  });
  return reasons.find((reason) => reason !== null) ?? null;
}

function splitIntoChunks(move: SlotMove): readonly SlotMove[] {
  const bytesPerSlot = move.bytes === null || move.count === 0 ? 0 : move.bytes / move.count;
  const size = Math.max(
    1,
    Math.min(chunkSlots, bytesPerSlot === 0 ? chunkSlots : roundSlotCount(chunkBytes / bytesPerSlot, Math.floor)),
  );
  return Array.from({ length: Math.ceil(move.count / size) }, (_, at) => {
    const count = Math.min(size, move.count - at * size);
    return { ...move, count, bytes: move.bytes === null ? null : Math.round(bytesPerSlot * count) };
  });
}

function buildSlotMoveSteps(
  snapshot: ClusterSnapshot,
  { from, to, count, bytes }: SlotMove,
  before: readonly Condition[],
  after: readonly Condition[],
): readonly Step[] {
  const sourceNode = findClusterNode(snapshot, from);
  const destination = findClusterNode(snapshot, to);
  if (sourceNode === null || destination === null) return [];
  const move = (source: ClusterNode, sink: ClusterNode) => ({
    title: createMessage("redis-cluster/step.move", { count, from: source.member, to: sink.member }),
    node: source.node,
    effect: buildClusterManagerCommand(
      source,
      "reshard",
      ...["--cluster-from", source.id, "--cluster-to", sink.id, "--cluster-slots", String(count)],
      ...["--cluster-pipeline", "10", "--cluster-timeout", "60000"],
    ),
    deadlineMs: chunkTimeoutMs,
  });
  const buildMemoryCondition = (member: string): Condition =>
    bytes === null ? conditions.unlimited(member) : conditions.hasRoom({ member, bytes });
  return [
    {
      ...move(sourceNode, destination),
      changes: true,
      preconditions: [buildMemoryCondition(to), ...before, conditions.noneOpen(), conditions.mastersServe()],
      postconditions: [...after, conditions.noneOpen()],
      undo: {
        kind: "by",
        ...move(destination, sourceNode),
        preconditions: [buildMemoryCondition(from), ...after, conditions.noneOpen(), conditions.mastersServe()],
        postconditions: [...before, conditions.noneOpen()],
      },
    },
  ];
}
