// Follows the logs of all clusters apart from their polls, and gives each poll the findings that are known by then.
import { groupBy } from "../../../contract/logic/lists";
import type { ActivityReader } from "../../../contract/model/activity";
import type { Finding } from "../../../contract/model/health";
import type { Cluster, Member } from "../../../contract/model/inventory";
import type { LogMemory } from "../../../contract/model/log-patterns";
import { createConcurrencyLimiter } from "../../base/limiter";
import { addClientShares, awaitsClientErrors, followUpMs, hasClientErrors } from "./client-errors";
import { findRole, noteChange, notePoll, type Disturbances, type Poll } from "./disturbances";
import { listLogFindings } from "./findings";
import { raiseErrors } from "./raise";
import type { Growth } from "./read-growth";

export interface LogFollower {
  /** Starts the reads that are due, and does not wait for them. `lastPoll` is null before the cluster's first poll. */
  listFindings(cluster: Cluster, lastPoll: Poll | null): Promise<readonly Finding[]>;
  close(): void;
}

export interface FollowerDeps {
  /** False in a command that polls once, which only shows what a running Evenkeel has stored. */
  readonly isWatching: boolean;
  readonly nowMs: () => number;
  readonly monotonicMs: () => number;
  readonly load: (clusterId: string) => Promise<readonly LogMemory[]>;
  readonly save: (clusterId: string, memories: readonly LogMemory[]) => Promise<void>;
  readonly readGrowth: (
    cluster: Cluster,
    server: { readonly member: Member; readonly role: string | null },
    memory: LogMemory | undefined,
  ) => Promise<Growth | null>;
  readonly readActivity: ActivityReader["readTotals"];
  readonly isConnected: (node: string) => boolean;
  readonly isRecovering: (clusterId: string) => boolean;
  /** Lists the clusters that share hosts with this one or depend on each other, including itself. */
  readonly listRelatedIds: (clusterId: string) => readonly string[];
  readonly failed: (error: unknown) => void;
}

interface FollowedCluster {
  readonly memories: Map<string, LogMemory>;
  /** By member, on the monotonic clock. */
  readonly nextReadsAtMs: Map<string, number>;
  readonly observedFromMs: number;
  disturbances: Disturbances;
  lastPoll: Poll | null;
  isReading: boolean;
  savedAtMs: number;
}

const readIntervalMs = 60_000;
/** A read that is stuck on a dead disk keeps its process, and a refusal of sudo is logged on the host. */
const pauseAfterFailureMs = 15 * 60_000;
/** A memory without errors is only needed again after a restart, which then reads the lines since. */
const quietSaveIntervalMs = 5 * 60_000;
const activityWindowMs = 3 * 60_000;
const maxConcurrentHosts = 8;

export function createLogFollower(deps: FollowerDeps): LogFollower {
  const limiter = createConcurrencyLimiter(maxConcurrentHosts);
  const clusters = new Map<string, FollowedCluster>();
  let isClosed = false;

  function report(error: unknown): void {
    if (!isClosed) deps.failed(error);
  }

  async function open(clusterId: string): Promise<FollowedCluster> {
    // Without its memory a log gets a first look again, which raises nothing.
    const stored = await deps.load(clusterId).catch((error: unknown) => (report(error), []));
    const followed = clusters.get(clusterId) ?? {
      memories: new Map(stored.map((one) => [one.member, one])),
      nextReadsAtMs: new Map<string, number>(),
      observedFromMs: deps.nowMs(),
      disturbances: new Map(),
      lastPoll: null,
      isReading: false,
      savedAtMs: -Infinity,
    };
    clusters.set(clusterId, followed);
    return followed;
  }

  async function readMember(cluster: Cluster, followed: FollowedCluster, member: Member): Promise<LogMemory | null> {
    const name = member.member;
    const memory = followed.memories.get(name);
    const role = followed.lastPoll && findRole(followed.lastPoll, name);
    followed.nextReadsAtMs.set(name, deps.monotonicMs() + readIntervalMs);
    const growth = await deps.readGrowth(cluster, { member, role }, memory);
    for (const atMs of growth?.restartsAtMs ?? [])
      followed.disturbances = noteChange(followed.disturbances, atMs, atMs);
    if (growth !== null && awaitsClientErrors(growth.memory))
      followed.nextReadsAtMs.set(name, deps.monotonicMs() + followUpMs);
    if (growth !== null) return weighClientErrors(cluster, growth.memory);
    // A log may be missing for a moment while it is rotated, so it is looked for once more.
    if (memory?.cursor != null) return { ...memory, cursor: null };
    if (deps.isConnected(member.node)) followed.nextReadsAtMs.set(name, deps.monotonicMs() + pauseAfterFailureMs);
    return null;
  }

  async function weighClientErrors({ clusterId }: Cluster, memory: LogMemory): Promise<LogMemory> {
    if (!hasClientErrors(memory)) return memory;
    const period = { fromMs: memory.readAtMs - activityWindowMs, toMs: memory.readAtMs };
    return addClientShares(memory, await deps.readActivity({ clusterId, member: memory.member, ...period }));
  }

  /** All logs are read before any is judged, because one server's restart explains the errors of the others. */
  async function readMembers(cluster: Cluster, followed: FollowedCluster, due: readonly Member[]): Promise<void> {
    const read: LogMemory[] = [];
    const readHost = async (members: readonly Member[]): Promise<void> => {
      for (const member of members) {
        const memory = isClosed ? null : await readMember(cluster, followed, member);
        if (memory !== null) read.push(memory);
      }
    };
    const hosts = groupBy(due, ({ node }) => node);
    await Promise.all(hosts.map((members) => limiter.run(() => readHost(members)).catch(report)));
    const hasLearnt = read.some((one) => one.patterns.length !== followed.memories.get(one.member)?.patterns.length);
    for (const memory of read) followed.memories.set(memory.member, memory);
    const isSaveDue = deps.monotonicMs() - followed.savedAtMs >= quietSaveIntervalMs;
    if (hasLearnt || isSaveDue || read.some(({ errors }) => errors.length > 0)) await save(cluster, followed);
  }

  function save(cluster: Cluster, followed: FollowedCluster): Promise<void> {
    followed.savedAtMs = deps.monotonicMs();
    return isClosed ? Promise.resolve() : deps.save(cluster.clusterId, listMemories(cluster, followed));
  }

  function startDueReads(cluster: Cluster, followed: FollowedCluster): void {
    if (followed.isReading || deps.isRecovering(cluster.clusterId)) return;
    const nowMs = deps.monotonicMs();
    const due = cluster.members.filter(
      ({ member, node }) => nowMs >= (followed.nextReadsAtMs.get(member) ?? -Infinity) && deps.isConnected(node),
    );
    if (due.length === 0) return;
    followed.isReading = true;
    void readMembers(cluster, followed, due)
      .catch(report)
      .finally(() => (followed.isReading = false));
  }

  function judge(cluster: Cluster, followed: FollowedCluster, poll: Poll): void {
    const memories = listMemories(cluster, followed);
    const suspects = memories.filter(({ errors }) => errors.length > 0);
    if (suspects.length === 0) return;
    const disturbances = deps
      .listRelatedIds(cluster.clusterId)
      .flatMap((clusterId) => [...(clusters.get(clusterId)?.disturbances.values() ?? [])]);
    const observed = { observedFromMs: followed.observedFromMs, observedUntilMs: poll.takenAt };
    const changed = suspects.flatMap((memory) => {
      const predecessors = findRole(poll, memory.member) === memory.firstRole ? [] : memories;
      const judged = raiseErrors(memory, { disturbances, ...observed, predecessors });
      return judged === memory ? [] : [judged];
    });
    for (const memory of changed) followed.memories.set(memory.member, memory);
    if (changed.length > 0) save(cluster, followed).catch(report);
  }

  return {
    listFindings: async (cluster, lastPoll) => {
      const { clusterId } = cluster;
      const followed = clusters.get(clusterId) ?? (await open(clusterId));
      if (deps.isWatching && lastPoll !== null) {
        const isRecovering = deps.isRecovering(clusterId);
        followed.disturbances = notePoll(followed.disturbances, followed.lastPoll, lastPoll, isRecovering);
        followed.lastPoll = lastPoll;
        // A read that is under way would overwrite the verdict.
        if (!followed.isReading) judge(cluster, followed, lastPoll);
        startDueReads(cluster, followed);
      }
      return listLogFindings(listMemories(cluster, followed), deps.nowMs());
    },
    close: () => void (isClosed = true),
  };
}

function listMemories({ members }: Cluster, { memories }: FollowedCluster): readonly LogMemory[] {
  return members.flatMap(({ member }) => memories.get(member) ?? []);
}
