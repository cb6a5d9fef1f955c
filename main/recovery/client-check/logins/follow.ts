// Follows from poll to poll whether the servers that clients need accept their logins.
import type { ClientAccess } from "../../../../contract/model/client-access";
import type { LogExcerpt } from "../../../engines/api/investigation";
import { followClientele, type Loss, type Traffic, type UsualTraffic } from "../clientele";
import { judgeLogins, type AccessProblem } from "./judge";
import { followLogins } from "./signs";

export interface LoginFollower {
  /** Compares the server's traffic with the usual. Call it once per poll, before `judge`. */
  measure(now: Traffic): Loss;
  /** A closed port explains the clients that have left, so their logins are not judged then. */
  judge(now: Traffic, loss: Loss, poll: JudgedPoll): Promise<AccessProblem | null>;
}

interface JudgedPoll {
  readonly access: ClientAccess;
  readonly isPortClosed: boolean;
  readonly isReplicationBroken: boolean;
}

/** Returns the follower of each needed server. A new leader is expected to get the clients of the one that has gone. */
export function followNeededServers(
  readLog: (member: string) => Promise<LogExcerpt>,
): (member: string, needed: ReadonlySet<string>) => LoginFollower {
  const followers = new Map<string, { readonly follower: LoginFollower; readonly usual: UsualTraffic }>();
  return (member, needed) => {
    const known = followers.get(member);
    if (known !== undefined) return known.follower;
    const former = [...followers.keys()].find((one) => !needed.has(one)) ?? "";
    const usual = followers.get(former)?.usual ?? { history: [] };
    followers.delete(former);
    const follower = followServerLogins(() => readLog(member), usual);
    followers.set(member, { follower, usual });
    return follower;
  };
}

export function followServerLogins(readLog: () => Promise<LogExcerpt>, usual?: UsualTraffic): LoginFollower {
  const collectSigns = followLogins(readLog);
  const clientele = followClientele(usual);
  let isReported = false;
  return {
    measure: (now) => clientele.measure(now),
    judge: async (now, loss, { access, isPortClosed, isReplicationBroken }) => {
      const signs = isPortClosed ? null : await collectSigns({ access, now, loss, isReported, isReplicationBroken });
      const isUnrelated = !isReported && signs?.refusals === null && clientele.isLossOld(now);
      const problem = signs === null || isUnrelated ? null : judgeLogins(signs);
      isReported = problem !== null;
      if (problem === null && !isPortClosed) clientele.learn(now);
      return problem;
    },
  };
}
