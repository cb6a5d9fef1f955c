// Follows from poll to poll whether clients get in: through the servers' ports, and past their logins.
import { sumBy } from "../../../contract/logic/activity";
import type { Finding } from "../../../contract/model/health";
import type { ServerActivity } from "../../engines/api/activity";
import type { LogExcerpt } from "../../engines/api/investigation";
import { followClientele, isAnythingLost, type Traffic } from "./clientele";
import type { PortFollower, PortScene } from "./connect/follow";
import { judgeClosures, listOfSameKind } from "./connect/judge";
import { followNeededServers } from "./logins/follow";
import type { AccessProblem } from "./logins/judge";

interface AccessDeps {
  readonly ports: PortFollower;
  readonly isWatching: boolean;
  readonly readLog: (member: string) => Promise<LogExcerpt>;
}

interface RatedServer {
  readonly server: Pick<ServerActivity, "member" | "access" | "counters" | "sessions">;
  readonly requestsPerSecond: number | null;
}

export interface AccessPoll extends PortScene {
  readonly servers: readonly RatedServer[];
  readonly leaders: readonly string[];
  /** When each server's process started, by member. */
  readonly startTimesMs: ReadonlyMap<string, number | null>;
  readonly isReplicationBroken: boolean;
  readonly hasNewFinding: boolean;
  readonly nowMs: number;
}

/** A process's start time is computed from its age, so it varies a little. */
const startToleranceMs = 3_000;

export function followAccess(deps: AccessDeps): (poll: AccessPoll) => Promise<readonly Finding[]> {
  const getLoginFollower = followNeededServers(deps.readLog);
  const clientele = followClientele();
  let before: (Pick<AccessPoll, "startTimesMs"> & { readonly doubts: ReadonlySet<string> }) | null = null;

  function measureNeededServers({ servers, leaders }: AccessPoll) {
    const everyRole = servers.flatMap(({ server }) => (server.access?.servesInEveryRole ? server.member : []));
    const needed = new Set([...leaders, ...everyRole]);
    return servers.flatMap((rated) => {
      const { member, access, counters } = rated.server;
      if (access === undefined || !needed.has(member) || counters.kind === "failed") return [];
      const follower = getLoginFollower(member, needed);
      const now = describeTraffic(rated);
      return { member, access, follower, now, loss: follower.measure(now), evidence: counters.evidence.id };
    });
  }

  /** A doubt brings a test forward when it arises, and not for as long as it lasts. */
  function noteDoubts(poll: AccessPoll, isDoubted: (member: string) => boolean): ReadonlySet<string> {
    const members = poll.endpoints.map(({ member }) => member);
    const hasRestarted = (member: string): boolean => {
      const [earlierMs, nowMs] = [before?.startTimesMs.get(member), poll.startTimesMs.get(member)];
      return earlierMs != null && nowMs != null && Math.abs(nowMs - earlierMs) > startToleranceMs;
    };
    const doubts = new Set(members.filter(isDoubted));
    const arisen = members.filter((one) => hasRestarted(one) || (doubts.has(one) && before?.doubts.has(one) !== true));
    before = { startTimesMs: poll.startTimesMs, doubts };
    return new Set(arisen);
  }

  return async (poll) => {
    const needed = measureNeededServers(poll);
    const leaders = new Map(needed.map(({ member, loss }) => [member, loss]));
    const rates = new Map(poll.servers.map(({ server, requestsPerSecond }) => [server.member, requestsPerSecond]));
    const traffic = sumTraffic(poll, rates);
    const cluster = clientele.measure(traffic);
    const isAnyDoubted = poll.hasNewFinding || cluster.hasCollapsed;
    const doubts = noteDoubts(poll, (member) => isAnyDoubted || isAnythingLost(leaders.get(member) ?? cluster));

    const closures = await deps.ports.notePoll(poll, doubts);
    const signs = { endpoints: poll.endpoints, cluster, leaders, rates, isWatching: deps.isWatching };
    const closed = judgeClosures(closures, signs);
    if (closed.every(({ level }) => level !== "critical")) clientele.learn(traffic);

    const refusals = needed.map(async ({ member, access, follower, now, loss, evidence }) => {
      const isPortClosed = closures.some(({ endpoint }) => endpoint.member === member && endpoint.isSole === true);
      const problem = await follower.judge(now, loss, { ...poll, access, isPortClosed });
      return problem === null ? [] : describeRefusal(member, problem, evidence);
    });
    return [...closed, ...(await Promise.all(refusals)).flat()];
  };
}

function describeTraffic({ server: { access, counters, sessions }, requestsPerSecond }: RatedServer): Traffic {
  return {
    atMs: counters.evidence.takenAt,
    requestsPerSecond: requestsPerSecond && requestsPerSecond * (access?.admittedShare ?? 1),
    accounts: sessions?.kind === "value" ? (sessions.value.accounts ?? sessions.value.clients) : null,
  };
}

/** Only the servers that share their work count: a NameNode goes on working while its DataNodes are closed. */
function sumTraffic({ endpoints, nowMs }: AccessPoll, rates: ReadonlyMap<string, number | null>): Traffic {
  const workers = endpoints[0] === undefined ? [] : listOfSameKind(endpoints[0], endpoints);
  const known = workers.flatMap(({ member }) => rates.get(member) ?? []);
  return { atMs: nowMs, requestsPerSecond: known.length === 0 ? null : sumBy(known, (rate) => rate), accounts: null };
}

function describeRefusal(member: string, problem: AccessProblem, evidence: string): Finding {
  return {
    ...problem,
    facts: { ...problem.facts, member },
    kind: "other",
    subject: { kind: "member", member },
    evidence: [evidence],
    firstSeenAt: 0,
    explainedBy: null,
  };
}
