import type { Cluster } from "../../../contract/model/inventory";
import { canarySilenceMs, type ReplicationConnection } from "../../engines/api/member";
import { settlesWithin } from "../../base/settles-within";
import { isHostCutOff, isHostReached, type ConnectionOutcome } from "../../remote/probe/parse/connection-outcomes";
import { isResponding, testConnection } from "../../remote/probe/test-connections";
import type { SshConnectionPool } from "../../remote/ssh/access";
import { SshError, type SshErrorKind } from "../../remote/ssh/ssh-error";

/**
 * Detects an unreachable host quickly by testing whether the cluster's other hosts (its peers) can connect to it. This
 * shortens timeouts and raises the alarm early. A failed test does not prove that a server is down, because an isolated
 * host may still serve clients.
 */
export interface PeerReachabilityCheck {
  /** Records the replication connections seen in a poll, which determine the hosts that can test each other. */
  note(links: readonly ReplicationConnection[]): void;
  /**
   * Tests unresponsive hosts from their peers while a poll is running. `polled` settles when that poll has all its
   * readings.
   */
  run(polled: Promise<unknown>): Promise<void>;
  /** Tests the hosts that were already unreachable when a link to them was first noted, for a command that polls briefly. */
  runForNewLinks(): Promise<void>;
  /** Lists the hosts that this computer cannot reach, but that answered a peer in the last check. */
  listReachedByPeers(): readonly string[];
  /**
   * Returns `suspected` if the other cluster hosts failed to reach some host once, and `confirmed` if they failed twice
   * in a row.
   */
  verdict(): "none" | "suspected" | "confirmed";
}

export interface PeerReachabilityCheckDeps {
  readonly access: Pick<SshConnectionPool, "node" | "abandon" | "retryNow">;
  /**
   * Returns true while a recovery is running. The peer check must not drop SSH connections during a recovery, because
   * the outcome of a running command would become unknown.
   */
  readonly isRecovering: () => boolean;
  readonly getSshPort: (node: string) => number;
  /** Returns for how long a canary's requests from a peer to the host have got no answer. */
  readonly measureSilenceMs?: (peer: string, node: string) => number;
}

/**
 * If a poll takes longer than this, the cluster's hosts start testing whether they can reach the unresponsive ones.
 * Most polls finish sooner.
 */
const slowPollMs = 500;
const hostTimeoutMs = 1_000;
/** A port that is open has answered a peer by then. */
const openPortMs = 200;
const maxLoginWaitMs = 15_000;
const maxTestingPeers = 2;
const checksToConfirm = 2;
/**
 * The SSH errors that suggest a network failure, after which other cluster hosts test whether they can reach the host.
 * Any other error means that the host responded.
 */
const networkErrorKinds: readonly SshErrorKind[] = [
  "silent",
  "unreachable",
  "proxy-failed",
  "link-lost",
  "deadline",
  "connection-refused",
  "lost-to-peers",
];

export function createPeerReachabilityCheck({
  access,
  isRecovering,
  getSshPort,
  measureSilenceMs = () => 0,
}: PeerReachabilityCheckDeps): PeerReachabilityCheck {
  const linksByHost = new Map<string, readonly ReplicationConnection[]>();
  /**
   * Maps each host that its peers failed to reach to the number of consecutive failed checks. A host is tracked until
   * Evenkeel reconnects to it.
   */
  const failures = new Map<string, number>();
  const checking = new Set<string>();
  const untested = new Set<string>();
  const reachedByPeers = new Set<string>();
  const isReady = (node: string): boolean => access.node(node).state().state === "ready";

  /** Tells a slow host whose service port is closed from a lost host. sshd logs the attempt, so the service is tried first. */
  async function isReachedOnlyBySsh(
    link: ReplicationConnection | undefined,
    serviceDials: Promise<readonly ConnectionOutcome[]>,
  ): Promise<boolean> {
    if (link === undefined) return false;
    if ((await settlesWithin(serviceDials, openPortMs)) && !(await serviceDials).some(isHostCutOff)) return false;
    const target = { host: link.target.host, port: getSshPort(link.to) };
    return (await testConnection(access.node(link.from), target)) === "connected";
  }

  async function checkHost(
    node: string,
    links: readonly ReplicationConnection[],
    polled: Promise<unknown>,
  ): Promise<void> {
    const host = access.node(node);
    const link = host.state();
    const own = { hasAnswered: false };
    untested.delete(node);
    if (link.state === "ready") {
      failures.delete(node);
      reachedByPeers.delete(node);
      if (await settlesWithin(polled, slowPollMs)) return;
      const pendingResponse = isResponding(host).then((isResponsive) => (own.hasAnswered = isResponsive));
      if ((await settlesWithin(pendingResponse, hostTimeoutMs)) && own.hasAnswered) return;
    } else if (link.state !== "broken" || !isNetworkError(link.error)) return void failures.delete(node);
    // A host that only this computer cannot reach would get a harmful test in every poll.
    const mayBeLost = link.state === "ready" || (failures.get(node) ?? 0) > 0;
    const testingPeers = links
      .filter(({ from, isTestHarmful }) => isReady(from) && (mayBeLost || !isTestHarmful))
      .slice(0, maxTestingPeers);
    const serviceDials = Promise.all(
      testingPeers.map(({ from, target, protocol }) => testConnection(access.node(from), target, protocol)),
    );
    if (link.state === "ready" && (await isReachedOnlyBySsh(testingPeers[0], serviceDials))) return;
    const outcomes = await serviceDials;
    const peers = testingPeers.filter((_, at) => isHostCutOff(outcomes[at])).map(({ from }) => from);
    if (outcomes.some(isHostReached)) reachedByPeers.add(node);
    else reachedByPeers.delete(node);
    const hasReconnected = link.state === "broken" && isReady(node);
    if (peers.length > 0 && !outcomes.some(isHostReached) && !own.hasAnswered && !hasReconnected) {
      if (isReady(node) && isRecovering()) return;
      // A canary that has been trying for longer stands for the second check. Its other hosts join in only later.
      const isLasting = peers.some((peer) => measureSilenceMs(peer, node) >= canarySilenceMs);
      failures.set(node, (failures.get(node) ?? 0) + (isLasting ? checksToConfirm : 1));
      access.abandon(node, new SshError("lost-to-peers", node, { peers: peers.join(", ") }));
    } else if (failures.has(node)) {
      failures.set(node, 0);
      // This host was unreachable in an earlier check but may be back, so reconnect immediately. A former leader may be
      // running there, and Evenkeel must detect it before clients start using it.
      access.retryNow([node]);
    }
  }

  return {
    note: (links) => {
      // Replace the recorded replication connections of reachable hosts. Keep those of an unreachable host: its peers
      // no longer report them, but they tell Evenkeel from where to test that host.
      for (const node of linksByHost.keys()) if (isReady(node)) linksByHost.delete(node);
      const byHost = new Map<string, Map<string, ReplicationConnection>>();
      for (const link of links.filter(({ from, to }) => from !== to))
        byHost.set(link.to, (byHost.get(link.to) ?? new Map<string, ReplicationConnection>()).set(link.from, link));
      for (const [node, byPeer] of byHost) {
        if (!linksByHost.has(node) && !isReady(node)) untested.add(node);
        linksByHost.set(node, [...byPeer.values()]);
      }
    },
    runForNewLinks: async () => {
      const checks = [...untested].map(async (node) => {
        // A probe times out sooner than a login, and only a failed login shows that the host is silent.
        const host = access.node(node);
        if (host.state().state === "connecting") await settlesWithin(host.ready(), maxLoginWaitMs);
        await checkHost(node, linksByHost.get(node) ?? [], Promise.resolve());
      });
      await Promise.all(checks);
    },
    listReachedByPeers: () => [...reachedByPeers].filter((node) => !isReady(node)),
    run: async (polled) => {
      const awaited = [...linksByHost].flatMap(([node, links]) => {
        if (checking.has(node)) return [];
        checking.add(node);
        const isConfirmed = (failures.get(node) ?? 0) >= checksToConfirm;
        const checked = checkHost(node, links, polled).finally(() => checking.delete(node));
        // Do not wait for the check of a host that is already confirmed unreachable, so that it does not slow down
        // every poll.
        if (isConfirmed) checked.catch(logUnlessClosed);
        return isConfirmed ? [] : [checked];
      });
      await Promise.all(awaited);
    },
    verdict: () => {
      const maxFailureCount = Math.max(0, ...[...failures].map(([node, count]) => (isReady(node) ? 0 : count)));
      return maxFailureCount >= checksToConfirm ? "confirmed" : maxFailureCount > 0 ? "suspected" : "none";
    },
  };
}

/** A check that nobody waits for can outlive the connection pool when Evenkeel exits. */
export function logUnlessClosed(error: unknown): void {
  if (!(error instanceof SshError && error.kind === "closed")) console.error(error);
}

function isNetworkError(error: Error): boolean {
  return error instanceof SshError && networkErrorKinds.includes(error.kind);
}

export function findSshPort({ nodes }: Cluster, name: string): number {
  return nodes.find(({ node }) => node === name)?.login.port ?? 22;
}
