// The one rule for a server that answers Evenkeel on its own host, while other hosts cannot connect.
import { sumBy } from "../../../../contract/logic/activity";
import type { ClosedPortFacts } from "../../../../contract/model/finding-facts";
import type { Finding } from "../../../../contract/model/health";
import type { ClientEndpoint } from "../../../engines/api/clients";
import { minClientRate, type Loss } from "../clientele";
import type { Closure } from "./follow";

export interface PortSigns {
  readonly endpoints: readonly ClientEndpoint[];
  /** What has become of the requests to the servers that share the work. */
  readonly cluster: Loss & { readonly lostAtMs: number | null };
  /** The same for each leader. */
  readonly leaders: ReadonlyMap<string, Loss>;
  /** The clients' requests per second, by member. */
  readonly rates: ReadonlyMap<string, number | null>;
  readonly isWatching: boolean;
}

type Verdict = Pick<Finding, "level" | "consequences">;

/** Requests that stop further from the closing of a port than this stop for another reason. */
const coincidenceMs = 150_000;

export function judgeClosures(closures: readonly Closure[], signs: PortSigns): readonly Finding[] {
  // A server that is restarting refuses a connection too, so a refusal needs a second test.
  const lasting = closures.filter(({ isRefused, count }) => !isRefused || !signs.isWatching || count > 1);
  return closures.flatMap((closure) => {
    if (closure.endpoint.isSole === true) return judgeLeader(closure, signs) ?? [];
    if (!lasting.includes(closure)) return [];
    const verdict: Verdict = isKindClosed(closure, lasting, signs) ? outage : judgeOneOfSeveral(closure, signs);
    return describeClosure("access/PortUnreachable", closure, verdict);
  });
}

const outage: Verdict = { level: "critical", consequences: ["clients-refused now"] };

/** Servers of one kind have the same setting for their address. */
export function listOfSameKind(
  { setting }: ClientEndpoint,
  endpoints: readonly ClientEndpoint[],
): readonly ClientEndpoint[] {
  return endpoints.filter((one) => one.setting === setting);
}

/** A lone server of its kind beside others, such as HBase's Master, does not carry the clients' work. */
function isKindClosed(
  { endpoint }: Closure,
  closures: readonly Closure[],
  { endpoints, cluster, rates }: PortSigns,
): boolean {
  const kind = listOfSameKind(endpoint, endpoints);
  if (kind.length === 1 && endpoints.length > 1) return false;
  const isServing = cluster.isServing && sumBy(kind, ({ member }) => rates.get(member) ?? 0) >= minClientRate;
  return !isServing && kind.every(({ member }) => closures.some((one) => one.endpoint.member === member));
}

/** One host's silence may be its own firewall. */
function isClosedToAll({ testers, isRefused }: Closure): boolean {
  return testers.length > 1 || isRefused;
}

/** The testing hosts stand in for clients, unless clients are seen to work. */
function judgeLeader(closure: Closure, { leaders, cluster, isWatching }: PortSigns): Finding | null {
  const code = "access/LeaderUnreachable";
  const loss = leaders.get(closure.endpoint.member) ?? cluster;
  if (!loss.isServing && (isClosedToAll(closure) || loss.hasCollapsed)) return describeClosure(code, closure, outage);
  // The server may have stopped just after the poll. A critical finding needs a second poll anyway.
  if (isWatching && closure.count < 2) return null;
  const finding = describeClosure(code, closure, {
    level: "degraded",
    consequences: ["some-clients-refused eventually"],
  });
  return { ...finding, facts: { ...finding.facts, headline: "access/LeaderUnreachable.partly" } };
}

/** One of several servers is critical only if its clients have no other, or evidently found none. */
function judgeOneOfSeveral(closure: Closure, { rates, cluster: { lostAtMs } }: PortSigns): Verdict {
  const { member, leadsData, isForMembers } = closure.endpoint;
  const isServing = (rates.get(member) ?? 0) >= minClientRate;
  const isDataCutOff = leadsData === true && !isServing && isClosedToAll(closure);
  const hasLostClients = lostAtMs !== null && Math.abs(lostAtMs - closure.closedAtMs) < coincidenceMs;
  if (isDataCutOff || hasLostClients) return { level: "critical", consequences: ["some-clients-refused now"] };
  if (isForMembers) return { level: "degraded", consequences: ["some-clients-refused now"] };
  // A port that only clients need may just have been closed to the members.
  return { level: "watch", consequences: ["some-clients-refused eventually"] };
}

export function listClosureFacts({ endpoint: { member, port, setting }, host, testers }: Closure): ClosedPortFacts {
  return { member, host, port: String(port), setting, testers: testers.join(", ") };
}

function describeClosure(code: Finding["code"], closure: Closure, verdict: Verdict): Finding {
  return {
    code,
    kind: "other",
    ...verdict,
    subject: { kind: "member", member: closure.endpoint.member },
    facts: listClosureFacts(closure),
    evidence: [],
    firstSeenAt: 0,
    explainedBy: null,
  };
}
