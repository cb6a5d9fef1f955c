// Compares a server with its last good state, and else with a healthy peer.
import { readSubject } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Inquiry, InvestigatedServer } from "../../../engines/api/investigation";
import { selectReference, type Baseline } from "./baselines";
import {
  listDifferences,
  listExpiredCertificates,
  listForeignFiles,
  listIgnoredFiles,
  listTakenPorts,
  type Difference,
} from "./differences";
import type { Fingerprint, HostState } from "./fingerprint";
import { readHostState } from "./read-state";

export interface ServerComparison {
  readonly server: InvestigatedServer;
  readonly hasFailed: boolean;
  readonly isUnread?: true;
  readonly isStarting?: boolean;
  /** True if it has reread its files since it was last healthy. */
  readonly hasRestarted?: boolean;
  /** When its last good state was taken; null if it was not compared with one. */
  readonly wellAtMs: number | null;
  readonly own: readonly Difference[];
  readonly peer: { readonly member: string; readonly differences: readonly Difference[] } | null;
  readonly unread: readonly Message[];
}

export interface ComparisonFacts {
  readonly readBaselines: () => readonly Baseline[];
  /** The members that have no finding of their own. */
  readonly healthy: readonly string[];
}

interface Peer extends InvestigatedServer {
  readonly state: Fingerprint;
  readonly isHealthy: boolean;
}

/** Each server is read once, however many findings concern it. */
export function createComparer(
  facts: ComparisonFacts,
): (inquiry: Inquiry<unknown>, server: InvestigatedServer) => Promise<ServerComparison> {
  const comparisons = new Map<string, Promise<ServerComparison>>();
  return (inquiry, server) => {
    const comparison = comparisons.get(server.member) ?? compareServer(inquiry, server, facts);
    comparisons.set(server.member, comparison);
    return comparison;
  };
}

async function compareServer(
  inquiry: Inquiry<unknown>,
  server: InvestigatedServer,
  { readBaselines, healthy }: ComparisonFacts,
): Promise<ServerComparison> {
  const baselines = readBaselines();
  const baseline = baselines.find(({ member }) => member === server.member);
  const before = baseline === undefined ? null : selectReference(baseline, server.pid ?? null);
  const peer = await findPeerState(inquiry, server, { baselines, healthy }, before === null);
  const reading = await readHostState(inquiry, server, before ?? peer?.state ?? null, { isExamined: true });
  if (reading.kind !== "value")
    return { server, isUnread: true, hasFailed: false, wellAtMs: null, own: [], peer: null, unread: [reading.reason] };

  const now = reading.value;
  const changes = before === null ? [] : listDifferences({ before, now, isPeer: false });
  const ignored = server.files.ignoresWorldWritable ? listIgnoredFiles(now, before, server.files.configuration) : [];
  const own = [
    ...listExpiredCertificates(now),
    ...ignored,
    ...changes.filter(({ facts }) => ignored.every((one) => readSubject(one.facts).path !== readSubject(facts).path)),
    ...listTakenPorts(now, before),
    ...listForeignFiles(now, before, server.account),
  ];
  const isPeerNeeded = peer !== null && changes.length === 0;
  return {
    server,
    hasFailed: now.hasFailed,
    isStarting: now.isStarting,
    hasRestarted: before !== null && before.pid !== now.pid,
    wellAtMs: before?.takenAt ?? null,
    own,
    peer: isPeerNeeded
      ? { member: peer.member, differences: compareWithPeer(server, now, peer, before !== null) }
      : null,
    unread: listUnread(server, now),
  };
}

/** A server that is unchanged has run well with all of these. A leader, or a stopped one, lacks the lines that make its peers follow it. */
function compareWithPeer(
  server: InvestigatedServer,
  now: Fingerprint,
  peer: Peer,
  isUnchanged: boolean,
): readonly Difference[] {
  const all = listDifferences({ before: peer.state, now, isPeer: true });
  const isOfRole = ({ code }: Difference): boolean =>
    (server.leads || !peer.isHealthy) && !peer.leads && code === "investigate/differs.line-removed";
  return all.filter((one) => !isOfRole(one)).map((one) => ({ ...one, isLongStanding: isUnchanged }));
}

/** A peer is a server of the same kind. For a stopped server one that runs will do, because a leader's stop degrades all. */
function selectPeer(
  servers: readonly InvestigatedServer[],
  server: InvestigatedServer,
  healthy: readonly string[],
): InvestigatedServer | undefined {
  const alike = servers
    .filter(({ node, isReachable }) => node !== server.node && isReachable)
    .filter(({ control, account }) => control === server.control && account === server.account)
    .toSorted((one, other) => Number(one.leads !== server.leads) - Number(other.leads !== server.leads));
  const peer = alike.find(({ member }) => healthy.includes(member));
  if (peer !== undefined || !server.isStopped) return peer;
  return alike.find(({ isStopped, isUnread }) => !isStopped && !isUnread);
}

/** A peer's stored fingerprint will do, unless that is all there is to compare with. */
async function findPeerState(
  inquiry: Inquiry<unknown>,
  server: InvestigatedServer,
  { baselines, healthy }: { readonly baselines: readonly Baseline[]; readonly healthy: readonly string[] },
  mayRead: boolean,
): Promise<Peer | null> {
  const peer = selectPeer(inquiry.servers, server, healthy);
  if (peer === undefined) return null;
  const isHealthy = healthy.includes(peer.member);
  const stored = baselines.find(({ member }) => member === peer.member)?.latest;
  if (stored !== undefined || !mayRead) return stored === undefined ? null : { ...peer, isHealthy, state: stored };
  const reading = await readHostState(inquiry, peer, null);
  return reading.kind === "value" ? { ...peer, isHealthy, state: reading.value } : null;
}

function listUnread({ node }: InvestigatedServer, { denied, isFirewallDenied }: HostState): readonly Message[] {
  return [
    ...(denied.length === 0
      ? []
      : [createMessage("investigate/paths-denied", { node, paths: denied.slice(0, 3).join(", ") })]),
    ...(isFirewallDenied ? [createMessage("investigate/firewall-denied", { node })] : []),
  ];
}
