// Follows the activity of a cluster's servers from poll to poll, and stores it.
import { mergeSpans, sumBy, trimSpan } from "../../../contract/logic/activity";
import { removeDuplicates } from "../../../contract/logic/lists";
import type { ActivityHistory, ActivitySource, ActivitySpan } from "../../../contract/model/activity";
import { listFeltWork } from "../assess/activity/creep";
import { mayBeFailing, mayBeUncounted } from "../assess/activity/failing";
import { isRecurring, type JudgedServer } from "../assess/activity/findings";
import {
  addMarkers,
  addStep,
  emptyHistory,
  listWorkloadChanges,
  restoreHistory,
  type Circumstances,
  type ServerHistory,
} from "../assess/activity/history";
import { describeChange, listChanges, type Change } from "../assess/activity/markers";
import { measure, type Meter } from "../assess/activity/measure";
import { getDurationMs, judgeLastReading, takeLast } from "../assess/activity/verdict";
import type { HostActivity, ServerActivity } from "../../engines/api/activity";
import type { LogExcerpt } from "../../engines/api/investigation";
import type { EngineMember } from "../../engines/api/member";
import { createErrorLogReader } from "./error-log";
import { readEarlierDays, readOrigins, readRecentPast } from "./past";
import { type CountedFailures, dateFailures, failureMemoryMs } from "../assess/activity/failing-time";
import { getFailedPerSecond } from "../assess/activity/calm";
import type { FeltTime } from "../../../contract/model/health";

export interface ActivityDeps {
  readonly store: ActivityHistory;
  readonly readLog: (clusterId: string, member: string) => Promise<LogExcerpt>;
  readonly nowMs: () => number;
  /** False in a command that polls once. It stores nothing, and judges what little it sees. */
  readonly isWatching: boolean;
  readonly failed: (error: unknown) => void;
}

export interface ActivityPoll {
  readonly servers: readonly ServerActivity[];
  readonly members: readonly EngineMember[];
  readonly hosts: readonly HostActivity[];
  readonly pauseMs: number;
}

export interface ActivityFollower {
  note(poll: ActivityPoll): Promise<readonly JudgedServer[]>;
  /** Returns true if a server has just begun to differ from its calm. Fresh readings then help to find the cause. */
  isUnsettled(): boolean;
}

interface ServerPoll {
  readonly server: ServerActivity;
  readonly source: ActivitySource;
  readonly host: HostActivity | undefined;
  readonly maxGapMs: number;
}

interface ServerFollower {
  note(poll: ServerPoll): Promise<JudgedServer>;
  isUnsettled(): boolean;
}

/** Two polls at the default interval. Servers publish their counters unevenly within shorter times. */
const stepMs = 9_000;
const rateWindowMs = 4_000;
const unsettledMs = { from: 15_000, to: 120_000 };
const minGapMs = 90_000;
const originsIntervalMs = 30 * 60_000;
const returnWithinMs = 10 * 60_000;

export function followActivity(deps: ActivityDeps, clusterId: string): ActivityFollower {
  const followers = new Map<string, ServerFollower>();
  return {
    note: ({ servers, members, hosts, pauseMs }) => {
      const entries = new Map(members.map((entry) => [entry.member, entry]));
      const hostsByNode = new Map(hosts.map((host) => [host.node, host]));
      const maxGapMs = Math.max(minGapMs, 3 * pauseMs);
      const judged = servers.flatMap((server) => {
        const entry = entries.get(server.member);
        if (entry === undefined) return [];
        const follower = followers.get(server.member) ?? followServer(deps, clusterId, server.member);
        followers.set(server.member, follower);
        const host = hostsByNode.get(entry.node);
        return follower.note({ server, host, maxGapMs, source: describeSource(server, entry, host) });
      });
      return Promise.all(judged);
    },
    isUnsettled: () => [...followers.values()].some((follower) => follower.isUnsettled()),
  };
}

/** Some servers renew their counters less often than they are polled, so a step without work waits for more. */
function isStep(spans: readonly ActivitySpan[]): boolean {
  const hasWork = spans.some(({ requests, sessions }) => (requests ?? 0) + sessions.length > 0);
  return getDurationMs(spans) >= (hasWork ? stepMs : 2 * stepMs);
}

function describeSource(
  server: ServerActivity,
  { member, node, role }: EngineMember,
  host: HostActivity | undefined,
): ActivitySource {
  const parts = [server.counters, server.sessions, server.catalogue, host?.programs];
  const reasons = parts.flatMap((part) => (part === undefined || part.kind === "value" ? [] : [part.reason]));
  return {
    member,
    node,
    role: role.state === "known" ? String(role.value) : null,
    unit: server.unit,
    cpuCount: host?.cpuCount ?? null,
    notes: removeDuplicates([
      ...reasons.filter(({ code }) => code !== "probe/asked-when-needed"),
      ...(server.notes ?? []),
    ]),
  };
}

function followServer(deps: ActivityDeps, clusterId: string, member: string): ServerFollower {
  const log = createErrorLogReader({ ...deps, read: () => deps.readLog(clusterId, member) });
  let history: ServerHistory = emptyHistory;
  let meter: Meter | null = null;
  /** The spans of the step that is not complete yet. */
  let pending: ActivitySpan[] = [];
  let latest: ActivitySpan[] = [];
  let failures: readonly CountedFailures[] = [];
  let failingTime: FeltTime | undefined;
  /** The last spans with a sample of the sessions. They outlast a gap. */
  let lastRead: { readonly spans: readonly ActivitySpan[]; readonly cpuCount: number | null } | null = null;
  let role: string | null = null;
  let former:
    | (Pick<ServerHistory, "calm" | "calmSpans"> & { readonly role: string; readonly leftAtMs: number })
    | null = null;
  let earlierDays: readonly (readonly ActivitySpan[])[] | null = null;
  let savedAtMs = -Infinity;
  let origins = { spans: [] as readonly ActivitySpan[], readAtMs: -Infinity };

  const getCircumstances = ({ server, source }: ServerPoll): Circumstances => ({
    logged: log.findLatest(),
    origins: origins.spans,
    refusedWriteKinds: server.refusedWriteKinds ?? [],
    rejectedKinds: server.rejectedKinds ?? [],
    isSerial: server.isSerial === true,
    cpuCount: source.cpuCount,
    isOneShot: !deps.isWatching,
  });

  async function renewOrigins(): Promise<void> {
    const readAtMs = deps.nowMs();
    if (Math.abs(readAtMs - origins.readAtMs) < originsIntervalMs) return;
    origins = { ...origins, readAtMs };
    origins = { spans: await readOrigins(deps.store, { clusterId, member }, readAtMs), readAtMs };
  }

  async function restore(poll: ServerPoll): Promise<void> {
    const past = await readRecentPast(deps.store, { clusterId, member }, deps.nowMs());
    if (past.minutes.at(-1)?.troubles.includes("slow")) await renewOrigins();
    history = restoreHistory(past.minutes, past.markers, getCircumstances(poll), deps.nowMs());
    role = past.role;
  }

  /**
   * A new role brings another workload, so the calm is set aside. It applies again if the server soon returns to its role,
   * as Patroni's leader does, which is a replica for a moment after a crash.
   */
  function noteRole({ source }: ServerPoll): Change[] {
    const before = role;
    role = source.role ?? role;
    if (before === null || role === null || role === before) return [];
    const { calm, calmSpans } =
      former?.role === role && deps.nowMs() - former.leftAtMs < returnWithinMs ? former : emptyHistory;
    former = { role: before, calm: history.calm, calmSpans: history.calmSpans, leftAtMs: deps.nowMs() };
    history = { ...emptyHistory, calm, calmSpans, minutes: history.minutes };
    origins = { spans: [], readAtMs: deps.nowMs() };
    pending = [];
    return [describeChange("role-changed", {}, { role })];
  }

  function noteCounters({ server, source, host, maxGapMs }: ServerPoll): Change[] {
    const measured = measure(meter, server, host, maxGapMs);
    const changes = listChanges(meter, measured.meter);
    meter = measured.meter;
    if (measured.span !== null) {
      pending.push(measured.span);
      latest = takeLast([...latest, measured.span], rateWindowMs);
      noteFailures(measured.span);
    }
    if (measured.span !== null && measured.span.sampledMs > 0)
      lastRead = { spans: latest, cpuCount: source.cpuCount ?? lastRead?.cpuCount ?? null };
    return changes;
  }

  function noteFailures(span: ActivitySpan): void {
    const counted = {
      fromMs: span.startMs,
      untilMs: span.startMs + span.observedMs,
      perSecond: getFailedPerSecond(span),
    };
    failures = [...failures.filter(({ untilMs }) => counted.untilMs - untilMs < failureMemoryMs), counted];
  }

  function followFailingTime(): FeltTime | undefined {
    const { verdict, calm } = history;
    const usualPerSecond = calm?.failedPerSecond ?? 0;
    failingTime = verdict.failing && dateFailures(failures, { ...verdict.failing, usualPerSecond }, failingTime);
    return failingTime;
  }

  async function completeStep(poll: ServerPoll): Promise<Change[]> {
    const merged = trimSpan(mergeSpans(pending));
    // A server publishes its counts seconds late. Only a minute of polls can show that the samples have more requests.
    const step = deps.isWatching ? merged : { ...merged, sightedRequests: undefined };
    pending = [];
    const { parseLoggedError } = poll.server;
    const { calm, verdict } = history;
    if (parseLoggedError !== undefined && (verdict.failing || mayBeFailing(step, calm) || mayBeUncounted(step, calm)))
      await log.refresh({ ...poll.server, parseLoggedError }, [...(calm?.regularClients ?? [])]);
    if (deps.isWatching && calm !== null && listFeltWork([step], { calm, isOpen: true }).length > 0)
      await renewOrigins().catch(deps.failed);
    const before = history;
    history = addStep(history, step, getCircumstances(poll));
    return listWorkloadChanges(before, history);
  }

  async function checkRecurrence(): Promise<boolean> {
    if (history.verdict.slow === undefined) earlierDays = null;
    else if (earlierDays === null) {
      const days = await readEarlierDays(deps.store, { clusterId, member }, history.verdict.slow.sinceMs).catch(
        deps.failed,
      );
      earlierDays = days ?? [];
    }
    return earlierDays !== null && isRecurring(mergeSpans(history.steps), earlierDays);
  }

  async function note(poll: ServerPoll): Promise<JudgedServer> {
    const { server, source } = poll;
    const nowMs = deps.nowMs();
    const isRead = server.counters.kind === "value";
    if (meter === null && isRead) await restore(poll).catch(deps.failed);
    // Nothing is known about the clients of a server that has not been read for a while.
    if (meter !== null && nowMs - meter.counters.evidence.takenAt > poll.maxGapMs) {
      history = { ...history, steps: [], episode: [], verdict: {}, unusualMs: 0 };
      [pending, latest] = [[], []];
    }
    const [stored, lastSpan] = [history.minutes, latest.at(-1)];
    const remember = (changes: readonly Change[]) => {
      const added = changes.map((change) => ({ ...change, member, atMs: nowMs }));
      history = addMarkers(history, added, nowMs);
      return added;
    };
    const markers = remember(isRead ? [...noteRole(poll), ...noteCounters(poll)] : []);
    if (deps.isWatching ? isStep(pending) : pending.length > 0) markers.push(...remember(await completeStep(poll)));

    const minutes = history.minutes.filter((minute) => !stored.includes(minute));
    if (deps.isWatching && (minutes.length + markers.length > 0 || Math.abs(nowMs - savedAtMs) > minGapMs)) {
      deps.store.note({ clusterId, source: { ...source, role: role ?? source.role }, minutes, markers });
      savedAtMs = nowMs;
    }
    const { verdict } = history;
    const judged = {
      server,
      verdict,
      isRecurring: await checkRecurrence(),
      requestsPerSecond: computeClientRate(latest),
      recent: history,
      span: latest.at(-1) === lastSpan ? undefined : latest.at(-1),
      failingTime: followFailingTime(),
    };
    // A server that is known to be stopped has a role too.
    const isSilent = source.role === null && server.sessions?.kind !== "value";
    return isSilent && verdict.slow === undefined ? addLastReading(judged) : judged;
  }

  function addLastReading(judged: JudgedServer): JudgedServer {
    const lostUnderLoad = lastRead && judgeLastReading(mergeSpans(lastRead.spans), lastRead.cpuCount, deps.nowMs());
    if (!lastRead || !lostUnderLoad) return judged;
    return { ...judged, verdict: { ...judged.verdict, lostUnderLoad }, recent: { steps: lastRead.spans, minutes: [] } };
  }

  return { note, isUnsettled: () => history.unusualMs >= unsettledMs.from && history.unusualMs < unsettledMs.to };
}

/**
 * Evenkeel's own requests are subtracted before the server has published them, and can then cancel those of a few clients.
 * The rate is therefore unknown, not zero, if a sample of the sessions has seen a client at work.
 */
function computeClientRate(spans: readonly ActivitySpan[]): number | null {
  if (spans.length === 0) return null;
  const requests = sumBy(spans, (span) => span.requests ?? 0);
  const isContradicted = requests === 0 && spans.some(({ sightedRequests = 0 }) => sightedRequests > 0);
  return isContradicted ? null : (requests * 1_000) / getDurationMs(spans);
}
