// Puts hosts into waves, and works out where each leader goes.
import type { LeaderMove } from "../../../contract/model/patch";
import { chooseSuccessor, type Leadership } from "./leaderships";

export interface ScheduledHost {
  readonly node: string;
  readonly rack: string;
  /** True if a server on it leads, and no switchover moves that role. */
  readonly keepsLeader: boolean;
  /** The clusters that have a server on the host, and those that rely on them. */
  readonly affects: readonly string[];
  /** The clusters that can spare no other host beside this one, whatever the predictor says. */
  readonly aloneIn: readonly string[];
}

export interface MovableLeader extends Leadership {
  readonly clusterId: string;
  readonly name: string;
  readonly nodeByMember: ReadonlyMap<string, string>;
}

export interface WaveRules {
  readonly maxParallel: number;
  readonly canSpare: (clusterId: string, nodes: readonly string[]) => boolean;
}

export interface Schedule {
  readonly waves: readonly { readonly nodes: readonly string[]; readonly moves: readonly LeaderMove[] }[];
  readonly returns: readonly LeaderMove[];
  /** The leaders whose election may choose a host that has yet to go. */
  readonly mayMoveAgain: readonly MovableLeader[];
}

/** Who holds each leader's role at this point of the plan. Null after an election. */
type Holders = Map<MovableLeader, string | null>;

/** A cluster that has refused this many hosts for a wave is not asked about the rest, so planning stays linear. */
const maxRefusalsPerWave = 2;

export function scheduleWaves(
  hosts: readonly ScheduledHost[],
  leaders: readonly MovableLeader[],
  rules: WaveRules,
): Schedule {
  const holders: Holders = new Map(leaders.map((one) => [one, one.leader]));
  const waves: Schedule["waves"][number][] = [];
  const mayMoveAgain: MovableLeader[] = [];
  let pending = hosts;
  while (pending.length > 0) {
    const led = groupByHost(holders);
    const sorted = sortLeadersLast(pending, led);
    const nodes = fillWave(sorted, led, { ...rules, maxParallel: waves.length === 0 ? 1 : rules.maxParallel });
    pending = sorted.filter(({ node }) => !nodes.includes(node));
    const moving = nodes.flatMap((node) => led.get(node) ?? []);
    const moves: LeaderMove[] = [];
    for (const leader of moving) {
      const { move, isFinal } = planMove(leader, holders.get(leader) ?? null, nodes, pending);
      holders.set(leader, move.to);
      moves.push(move);
      if (move.to === null && !isFinal) mayMoveAgain.push(leader);
    }
    waves.push({ nodes, moves });
  }
  const moved = [...holders].filter(([{ leader, canChoose }, holder]) => holder !== leader && canChoose);
  const returns = moved.map(([{ clusterId, name, leader }, from]) => ({ clusterId, name, from, to: leader }));
  return { waves, returns, mayMoveAgain };
}

type LeadersByHost = ReadonlyMap<string, readonly MovableLeader[]>;

function groupByHost(holders: Holders): LeadersByHost {
  const led = new Map<string, MovableLeader[]>();
  for (const [leader, member] of holders) {
    const node = leader.nodeByMember.get(member ?? "");
    if (node !== undefined) led.set(node, [...(led.get(node) ?? []), leader]);
  }
  return led;
}

/** An elected leader goes last of all, because its successor cannot be kept off the hosts that have yet to go. */
function sortLeadersLast(hosts: readonly ScheduledHost[], led: LeadersByHost): readonly ScheduledHost[] {
  const count = ({ node, keepsLeader }: ScheduledHost): number => (led.get(node)?.length ?? 0) + Number(keepsLeader);
  const countElected = ({ node }: ScheduledHost): number =>
    led.get(node)?.filter(({ isElected, group }) => isElected && group.length > 2).length ?? 0;
  const compareRacks = (one: string, other: string): number => Number(one > other) - Number(one < other);
  return hosts.toSorted(
    (one, other) =>
      countElected(one) - countElected(other) || count(one) - count(other) || compareRacks(one.rack, other.rack),
  );
}

function fillWave(sorted: readonly ScheduledHost[], led: LeadersByHost, rules: WaveRules): readonly string[] {
  const wave: ScheduledHost[] = [];
  const refusalCounts = new Map<string, number>();
  /** The clusters that have a host earlier in the order. Their leaders wait for it. */
  const begun = new Set<string>();
  const leads = ({ node }: ScheduledHost, id: string): boolean =>
    led.get(node)?.some((one) => one.clusterId === id) === true;
  const canJoin = (host: ScheduledHost, id: string): boolean => {
    if (leads(host, id)) return !begun.has(id);
    const together = [...wave.filter(({ affects }) => affects.includes(id)), host];
    if (together.length === 1) return true;
    if (together.some((one) => one.aloneIn.includes(id) || leads(one, id))) return false;
    const refusalCount = refusalCounts.get(id) ?? 0;
    if (
      refusalCount < maxRefusalsPerWave &&
      rules.canSpare(
        id,
        together.map(({ node }) => node),
      )
    )
      return true;
    refusalCounts.set(id, refusalCount + 1);
    return false;
  };
  for (const host of sorted) {
    if (wave.length === rules.maxParallel) break;
    if (host.affects.every((id) => canJoin(host, id))) wave.push(host);
    for (const id of host.affects) begun.add(id);
  }
  return wave.map(({ node }) => node);
}

function planMove(
  { clusterId, name, leader, successors, isElected, nodeByMember }: MovableLeader,
  from: string | null,
  wave: readonly string[],
  pending: readonly ScheduledHost[],
): { readonly move: LeaderMove; readonly isFinal: boolean } {
  const others = [...successors, leader].filter((one) => !wave.includes(nodeByMember.get(one) ?? ""));
  const findTurn = (member: string): number => pending.findIndex(({ node }) => node === nodeByMember.get(member));
  const to = isElected && others.length > 1 ? undefined : chooseSuccessor(others, leader, findTurn);
  return { move: { clusterId, name, from, to: to ?? null }, isFinal: others.every((one) => findTurn(one) < 0) };
}
