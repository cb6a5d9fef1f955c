import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Condition, Effect, RecoveryAction, Step } from "../../engine";
import type { RedisCall } from "../../../probe/probe";
import { isUndetermined, infoOf, namesOf } from "../../shared/redis-server/server";
import { controlOfServer, loginOf } from "../../shared/redis-server/settings";
import { nothingToDo } from "../../shared/member-process";
import { movesFor, steady, wholeCluster, type Evened, type SlotMove } from "../balance";
import { claimants, contested, nodeIn, unowned, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import { countSlots, showRanges, type SlotRange } from "../topology";
import { holds, lacksRoom, mastersServe, openSlots } from "./judges";
import { findContainer, toolCommand } from "../../shared/control/container";

const callMs = 15_000;
const fixMs = 600_000;
const chunkMs = 600_000;
/** Slots are moved in chunks. If the operator stops the run, the current chunk still finishes. */
const chunkBytes = 256 << 20;
const chunkSlots = 512;
const mostChunks = 40;

/**
 * Builds a `redis-cli --cluster` command, which runs on a cluster host and migrates keys in batches. The node must be
 * given by the address that its peers use. redis-cli tells masters to send keys to that exact address, and 127.0.0.1
 * would point at the sender itself.
 */
function manager(node: ClusterNode, ...words: readonly string[]): Extract<Effect, { readonly kind: "run" }> {
  const { programDirectory, host, port, tls, certFile, keyFile } = node.site.settings;
  const address = node.own === null || node.own.host === "" ? `${host}:${port}` : `${node.own.host}:${node.own.port}`;
  const [verb = "", ...rest] = words;
  // The command runs on the host, so it cannot use certificate files from this computer. Servers are identified only by
  // address, without certificate verification.
  const files = tls && certFile.startsWith("host:") ? ["--cert", certFile.slice(5), "--key", keyFile.slice(5)] : [];
  const secured = tls ? ["--tls", "--insecure", ...files] : [];
  const program = `${programDirectory}/${infoOf(node)?.product === "Valkey" ? "valkey-cli" : "redis-cli"}`;
  const argv = [program, ...secured, "--cluster", verb, address, ...rest, "--cluster-yes"] as const;
  const control = controlOfServer(node.site);
  return {
    kind: "run",
    command: findContainer(control) === null ? { argv } : toolCommand(control, "", argv, "running"),
  };
}

/**
 * Builds the command that adds slots to, or removes them from, a node's own slot table. The range commands need Redis
 * 7.0, so older servers receive each slot number.
 */
export function slotsCall(node: ClusterNode, verb: "ADD" | "DEL", ranges: readonly SlotRange[]): RedisCall {
  const takesRanges = Number.parseInt(infoOf(node)?.version ?? "0", 10) >= 7;
  const words = ranges.flatMap(({ from, to }) =>
    takesRanges ? [from, to] : Array.from({ length: to - from + 1 }, (_, at) => from + at),
  );
  return {
    kind: "redis",
    login: loginOf(node.site),
    command: ["CLUSTER", takesRanges ? `${verb}SLOTSRANGE` : `${verb}SLOTS`, ...words.map(String)],
  };
}

/** Returns a master on whose host redis-cli can run. Any serving master will do. */
function anyMaster(snapshot: ClusterSnapshot): ClusterNode | null {
  return claimants(snapshot)[0] ?? null;
}

/** Assigns the unassigned slots to a master. Existing keys are not moved. */
export const assignSlots: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/assign-slots",
  risk: "R2",
  answers: ["redis-cluster/SlotsUnowned"],
  verifyWithinMs: 30_000,
  objections: (snapshot) => {
    if (snapshot.leading === null) return [sentence("redis-cluster/nobody-tells")];
    if (unowned(snapshot).length === 0) return [sentence("redis-cluster/no-slot-unowned")];
    const unseen = snapshot.nodes.filter(isUndetermined);
    return unseen.length === 0 ? [] : [sentence("redis-cluster/not-all-seen", { members: namesOf(unseen) })];
  },
  targets: (snapshot) => serving(snapshot).map(({ member }) => ({ target: member, objections: [] })),
  plan: (snapshot, target) => {
    const node = nodeIn(snapshot, target);
    const ranges = unowned(snapshot);
    if (node === null || ranges.length === 0) return nothingToDo;
    const slots = showRanges(ranges);
    return {
      steps: [
        {
          title: sentence("redis-cluster/step.assign", { member: target, slots }),
          node: node.node,
          effect: slotsCall(node, "ADD", ranges),
          changes: true,
          deadlineMs: callMs,
          preconditions: [holds.unowned({ slots }), holds.master(target)],
          postconditions: [holds.owns({ member: target, slots })],
          undo: {
            kind: "by",
            title: sentence("redis-cluster/step.unassign", { member: target, slots }),
            node: node.node,
            effect: slotsCall(node, "DEL", ranges),
            deadlineMs: callMs,
            preconditions: [holds.owns({ member: target, slots })],
            postconditions: [holds.unowned({ slots })],
          },
        },
      ],
      warnings: [sentence("redis-cluster/warning.hidden-keys", { member: target })],
      assumptions: [holds.unowned({ slots })],
      goal: [holds.owns({ member: target, slots }), holds.allOwned()],
    };
  },
};

/** Lists the masters that respond, including those without slots. */
function serving(snapshot: ClusterSnapshot): readonly ClusterNode[] {
  return snapshot.nodes.filter((node) => node.own?.role === "master" && infoOf(node)?.replication?.role === "master");
}

/** Completes unfinished slot migrations. */
export const finishOpenSlots: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/finish-open-slots",
  risk: "R2",
  answers: ["redis-cluster/SlotOpen"],
  verifyWithinMs: 60_000,
  objections: (snapshot) => {
    if (!snapshot.nodes.some(({ own }) => (own?.openSlots.length ?? 0) > 0))
      return [sentence("redis-cluster/no-slot-open")];
    return [mastersServe(snapshot), claimedTwice(snapshot)].filter((reason) => reason !== null);
  },
  targets: () => [{ target: wholeCluster, objections: [] }],
  plan: (snapshot) => {
    const node = anyMaster(snapshot);
    if (node === null) return nothingToDo;
    return {
      steps: [
        {
          title: sentence("redis-cluster/step.finish", { member: node.member }),
          node: node.node,
          effect: manager(node, "fix"),
          changes: true,
          deadlineMs: fixMs,
          preconditions: [holds.mastersServe()],
          postconditions: [holds.noneOpen(), holds.allOwned()],
          undo: { kind: "none", reason: sentence("redis-cluster/no-undo.moved") },
        },
      ],
      warnings: [sentence("redis-cluster/warning.moving-slots")],
      assumptions: [holds.mastersServe()],
      goal: [holds.noneOpen(), holds.allOwned()],
    };
  },
};

function claimedTwice(snapshot: ClusterSnapshot): Sentence | null {
  const twice = contested(snapshot)[0];
  return twice === undefined ? null : sentence("redis-cluster/claimed-twice", { members: namesOf(twice.by) });
}

export const rebalanceBySlots = rebalance("slots");
export const rebalanceByBytes = rebalance("bytes");

/**
 * Moves slots in chunks until the masters are balanced. The cluster is consistent after each chunk, so the run can be
 * stopped there.
 */
function rebalance(evened: Evened): RecoveryAction<ClusterSnapshot> {
  return {
    action: `redis-cluster/rebalance-by-${evened}`,
    risk: "R2",
    answers: [],
    verifyWithinMs: 60_000,
    objections: (snapshot) => {
      const moves = movesFor(snapshot, evened);
      const reason =
        moves === null
          ? sentence("redis-cluster/shares-unknown")
          : moves.length === 0
            ? sentence("redis-cluster/balanced-already")
            : null;
      return [
        reason,
        noRoom(snapshot, moves ?? []),
        mastersServe(snapshot),
        openSlots(snapshot),
        claimedTwice(snapshot),
      ].filter((one) => one !== null);
    },
    targets: () => [{ target: wholeCluster, objections: [] }],
    plan: (snapshot) => {
      const chunks = (movesFor(snapshot, evened) ?? []).flatMap(chunksOf);
      const made = chunks.slice(0, mostChunks);
      const counts = new Map(serving(snapshot).map(({ member, own }) => [member, countSlots(own?.ranges ?? [])]));
      const claimsOf = (members: readonly string[]): readonly Condition[] =>
        members.map((member) => holds.ownsCount({ member, count: counts.get(member) ?? 0 }));
      const assumptions = claimsOf([...counts.keys()]);
      const steps = made.flatMap((move): readonly Step[] => {
        const before = claimsOf([move.from, move.to]);
        counts.set(move.from, (counts.get(move.from) ?? 0) - move.count);
        counts.set(move.to, (counts.get(move.to) ?? 0) + move.count);
        return moveStep(snapshot, move, before, claimsOf([move.from, move.to]));
      });
      return {
        steps,
        warnings: [
          sentence("redis-cluster/warning.moving-slots"),
          ...(made.length < chunks.length
            ? [sentence("redis-cluster/warning.more-chunks", { made: made.length, all: chunks.length })]
            : []),
        ],
        assumptions: [...assumptions, holds.noneOpen()],
        goal: [...claimsOf([...counts.keys()]), holds.allOwned(), holds.noneOpen()],
      };
    },
  };
}

/** Fails if a destination master lacks the memory for all the slots that it would receive. */
function noRoom(snapshot: ClusterSnapshot, moves: readonly SlotMove[]): Sentence | null {
  const takers = [...new Set(moves.map(({ to }) => to))];
  const reasons = takers.map((taker) => {
    const incoming = moves.filter(({ to }) => to === taker).map(({ bytes }) => bytes);
    const known = incoming.filter((bytes) => bytes !== null);
    return lacksRoom(
      snapshot,
      taker,
      known.length < incoming.length ? null : known.reduce((sum, bytes) => sum + bytes, 0),
    );
  });
  return reasons.find((reason) => reason !== null) ?? null;
}

function chunksOf(move: SlotMove): readonly SlotMove[] {
  const bytesPerSlot = move.bytes === null || move.count === 0 ? 0 : move.bytes / move.count;
  const size = Math.max(1, Math.min(chunkSlots, bytesPerSlot === 0 ? chunkSlots : steady(chunkBytes / bytesPerSlot)));
  return Array.from({ length: Math.ceil(move.count / size) }, (_, at) => {
    const count = Math.min(size, move.count - at * size);
    return { ...move, count, bytes: move.bytes === null ? null : Math.round(bytesPerSlot * count) };
  });
}

function moveStep(
  snapshot: ClusterSnapshot,
  { from, to, count, bytes }: SlotMove,
  before: readonly Condition[],
  after: readonly Condition[],
): readonly Step[] {
  const giver = nodeIn(snapshot, from);
  const taker = nodeIn(snapshot, to);
  if (giver === null || taker === null) return [];
  const move = (source: ClusterNode, sink: ClusterNode) => ({
    title: sentence("redis-cluster/step.move", { count, from: source.member, to: sink.member }),
    node: source.node,
    effect: manager(
      source,
      "reshard",
      ...["--cluster-from", source.id, "--cluster-to", sink.id, "--cluster-slots", String(count)],
      ...["--cluster-pipeline", "10", "--cluster-timeout", "60000"],
    ),
    deadlineMs: chunkMs,
  });
  const room = (member: string): Condition =>
    bytes === null ? holds.unlimited(member) : holds.hasRoom({ member, bytes });
  return [
    {
      ...move(giver, taker),
      changes: true,
      preconditions: [room(to), ...before, holds.noneOpen(), holds.mastersServe()],
      postconditions: [...after, holds.noneOpen()],
      undo: {
        kind: "by",
        ...move(taker, giver),
        preconditions: [room(from), ...after, holds.noneOpen(), holds.mastersServe()],
        postconditions: [...before, holds.noneOpen()],
      },
    },
  ];
}
