import { type Message, createMessage } from "../../../contract/i18n/message";
import type { Reachability } from "../../../contract/model/health";
import type { Reading, Readings } from "../../remote/probe/probe";
import type { EngineMemory } from "../api/parts/reading";
import type { MemberProbeResults } from "../api/member";
import {
  type UnresponsiveMemberState,
  classifyUnresponsiveMember,
  isMemberStateUnknown,
} from "../shared/process/member-process";
import { isCrashLooping } from "../shared/process/process-liveness";
import type { QuorumAdapter } from "../shared/quorum/voting";
import { countMajority } from "../shared/quorum/voter-start";
import type { ManagedLayout, SearchProbes } from "./reading/probes";
import { type ClusterSettings, listAwarenessAttributes } from "./reading/cluster-settings";
import type { ClusterView } from "./reading/node";
import { getValue, splitList } from "./reading/response";
import {
  type EventSample,
  type RecentEvents,
  advanceEventSample,
  eventMemorySchema,
  summarizeRecentEvents,
} from "./model/recent-events";
import type { SearchMemberConfig, searchSettings } from "./settings";

/** A node that is `outside` responds, but is no part of the cluster that has the master. */
type NodeState = { readonly kind: "master" | "joined" | "outside" } | UnresponsiveMemberState;

export interface SearchNode extends Pick<Readings<SearchProbes>, "liveness" | "view" | "identity" | "stats"> {
  readonly member: string;
  readonly node: string;
  readonly memberConfig: SearchMemberConfig;
  readonly reachability: Reachability;
  readonly memberState: NodeState;
  readonly readings: Readings<SearchProbes>;
  readonly previous: Readings<SearchProbes> | undefined;
  readonly id: string;
  readonly name: string;
  readonly roles: readonly string[];
  readonly keepsRestarting: boolean;
  readonly rejections: RecentEvents;
  readonly breakerTrips: RecentEvents;
}

export interface SearchSnapshot {
  readonly nodes: readonly SearchNode[];
  readonly nodesById: ReadonlyMap<string, SearchNode>;
  /** The nodes that lead a cluster. A deposed master that has not noticed yet is not among them. */
  readonly masters: readonly SearchNode[];
  /** Of several masters, the one that most nodes follow. The three fields below are read from it. */
  readonly master: SearchNode | null;
  readonly layout: ManagedLayout | null;
  readonly settings: ClusterSettings | null;
  /** Without a master, the newest view that any node has. */
  readonly view: ClusterView | null;
  readonly memory: EngineMemory;
}

type Polled = MemberProbeResults<typeof searchSettings, SearchProbes>;

export function buildSearchSnapshot(all: readonly Polled[]): SearchSnapshot {
  const leading = listMasters(all);
  const [main] = leading;
  const samples = sampleEvents(all);
  const nodes = all.map((one) => buildNode(one, classifyNode(one, leading), samples));
  const views = all.flatMap(({ readings }) => getValue(readings.view) ?? []);
  return {
    nodes,
    nodesById: new Map(nodes.map((one) => [one.id, one])),
    masters: nodes.filter(({ memberState }) => memberState.kind === "master"),
    master: nodes.find(({ memberConfig }) => memberConfig === main?.memberConfig) ?? null,
    layout: getValue(main?.readings.layout),
    settings: getValue(main?.readings.clusterSettings),
    view: getValue(main?.readings.view) ?? views.sort((one, other) => other.stateVersion - one.stateVersion)[0] ?? null,
    memory: { value: samples, digest: "" },
  };
}

function getNodeId({ readings, memberConfig }: Polled): string {
  return getValue(readings.identity)?.id ?? memberConfig.settings.nodeId;
}

/** Lists the nodes that name themselves as the master, with the most followed first. */
function listMasters(all: readonly Polled[]): readonly Polled[] {
  const views = all.flatMap(({ readings }) => getValue(readings.view) ?? []);
  const countFollowers = (one: Polled): number => views.filter(({ masterId }) => masterId === getNodeId(one)).length;
  return all
    .filter((one) => {
      const own = getValue(one.readings.view);
      if (own?.masterId !== getNodeId(one)) return false;
      return !views.some((other) => other.clusterUuid === own.clusterUuid && other.term > own.term);
    })
    .sort((one, other) => countFollowers(other) - countFollowers(one));
}

function classifyNode(polled: Polled, masters: readonly Polled[]): NodeState {
  const { memberConfig, readings, previous } = polled;
  const { view, liveness, activity } = readings;
  if (view.kind === "not-there") return { kind: "refusing", reason: view.reason };
  if (view.kind === "failed") {
    const signals = { liveness, activity, activityBefore: previous?.activity, receivers: [] };
    return classifyUnresponsiveMember("elasticsearch", memberConfig.member, view.reason, signals);
  }
  if (masters.includes(polled)) return { kind: "master" };
  const { masterId } = view.value;
  if (masterId === null || masterId === getNodeId(polled)) return { kind: "outside" };
  const [main] = masters;
  if (main === undefined) return { kind: "joined" };
  const isListed = getValue(main.readings.layout)?.nodes.has(getNodeId(polled)) ?? true;
  return { kind: masterId === getNodeId(main) && isListed ? "joined" : "outside" };
}

function sampleEvents(all: readonly Polled[]): Readonly<Record<string, EventSample>> {
  const earlier = eventMemorySchema.safeParse(all[0]?.memory).data ?? {};
  const samples = all.flatMap(({ memberConfig: { member }, readings: { stats } }) =>
    (["rejections", "breakerTrips"] as const).flatMap((kind) => {
      const key = `${kind} ${member}`;
      const sample =
        stats.kind === "value"
          ? advanceEventSample(earlier[key], stats.value[kind], { ...stats.value, atMs: stats.evidence.takenAt })
          : earlier[key];
      return sample === undefined ? [] : [[key, sample] as const];
    }),
  );
  return Object.fromEntries(samples);
}

function buildNode(polled: Polled, memberState: NodeState, samples: Readonly<Record<string, EventSample>>): SearchNode {
  const { memberConfig, reachability, readings, previous } = polled;
  const { member, node, settings } = memberConfig;
  const { liveness, view, identity, stats } = readings;
  const summarize = (kind: string) =>
    summarizeRecentEvents(stats.kind === "value" ? samples[`${kind} ${member}`] : undefined);
  return {
    ...{ member, node, memberConfig, reachability, memberState, readings, previous, liveness, view, identity, stats },
    id: getNodeId(polled),
    name: getValue(identity)?.name ?? settings.name,
    roles: getValue(identity)?.roles ?? splitList(settings.roles),
    keepsRestarting: isCrashLooping(previous?.liveness, liveness),
    rejections: summarize("rejections"),
    breakerTrips: summarize("breakerTrips"),
  };
}

export function findNode({ nodes }: SearchSnapshot, name: string): SearchNode | null {
  return nodes.find(({ member }) => member === name) ?? null;
}

/** Returns a member's name, or for a node that is not monitored its own. */
export function nameNode({ nodesById, layout }: SearchSnapshot, id: string): string {
  return nodesById.get(id)?.member ?? layout?.nodes.get(id)?.name ?? id;
}

export function isInCluster({ memberState: { kind } }: SearchNode): boolean {
  return kind === "master" || kind === "joined";
}

export function isDown({ memberState: { kind } }: SearchNode): boolean {
  return kind === "stopped" || kind === "hung";
}

/** The master takes up to half a minute to drop a node that hangs. */
export function isIdDown({ nodesById }: SearchSnapshot, id: string): boolean {
  const node = nodesById.get(id);
  return node !== undefined && isDown(node);
}

export function isMasterEligible({ roles }: Pick<SearchNode, "roles">): boolean {
  return roles.includes("master") || roles.includes("cluster_manager");
}

/** Names a node's data roles, such as `data_content+data_hot`. Empty for a node that holds no shards. */
export function getTier({ roles }: Pick<SearchNode, "roles">): string {
  return roles.includes("data") ? "data" : roles.filter(holdsShards).join("+");
}

/** OpenSearch's `search` and `warm` nodes hold search replicas and mounted snapshots. */
function holdsShards(role: string): boolean {
  return role.startsWith("data_") || role === "search" || role === "warm";
}

export function listDataNodes({ nodes }: SearchSnapshot): readonly SearchNode[] {
  return nodes.filter((one) => getTier(one) !== "");
}

/** Returns the node's failure domain: the attribute by which copies are spread, or else one with a usual name. */
export function findZone({ settings }: SearchSnapshot, { identity }: SearchNode): string | undefined {
  const names = [...(settings === null ? [] : listAwarenessAttributes(settings)), "zone", "rack", "rack_id"];
  return names.map((name) => getValue(identity)?.attributes.get(name)).find((value) => value !== undefined);
}

/** Says why the cluster's shards and settings are unknown. */
export function explainUnreadCluster(snapshot: SearchSnapshot): Message {
  const { master, nodes } = snapshot;
  const readings: readonly Reading<unknown>[] = master ? [master.readings.layout, master.readings.clusterSettings] : [];
  const [reason] = readings.flatMap((one) => (one.kind === "value" ? [] : one.reason));
  if (reason !== undefined) return reason;
  const namedId = getValue(nodes.find(isInCluster)?.view)?.masterId;
  if (namedId == null) return createMessage("elasticsearch/no-master");
  const named = snapshot.nodesById.get(namedId);
  return named === undefined
    ? createMessage("elasticsearch/master-not-monitored", { id: namedId })
    : createMessage("elasticsearch/master-not-read", { member: named.member });
}

/** The ID of the response that has the shards, or that says why they are unknown. */
export function getLayoutEvidence({ master, nodes }: SearchSnapshot): string {
  return (master?.readings.layout ?? nodes[0]?.view)?.evidence.id ?? "";
}

/** The voters are those of the committed configuration, which can be fewer than the master-eligible nodes. */
export const quorumAdapter: QuorumAdapter<SearchSnapshot> = {
  voters: ({ view }) => view?.voterIds.length ?? 0,
  quorum: ({ view }) => (view === null || view.voterIds.length === 0 ? null : countMajority(view.voterIds.length)),
  inSync: (snapshot) =>
    (snapshot.view?.voterIds ?? []).flatMap((id) => {
      const [own, listed] = [snapshot.nodesById.get(id), snapshot.layout?.nodes.get(id)];
      if (own === undefined) return listed === undefined ? [] : [{ member: listed.name, node: listed.name }];
      return isInCluster(own) || (listed !== undefined && own.memberState.kind === "unseen") ? [own] : [];
    }),
  leaders: ({ masters }) => masters,
  mayMiss: ({ layout, nodes, view }) =>
    layout === null
      ? nodes.some((one) => isMemberStateUnknown(one.memberState) || isInCluster(one))
      : nodes.some(
          (one) => isMemberStateUnknown(one.memberState) && layout.nodes.has(one.id) && view?.voterIds.includes(one.id),
        ),
};
