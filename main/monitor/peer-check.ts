import type { PeerLink } from "../engine/api/member";
import type { NodeAccess, SshAccess } from "../ssh/access";
import { SshError, type SshErrorKind } from "../ssh/ssh-error";

/**
 * Tells a host that is lost from one that is only slow or cut off from this computer, by asking its peers to connect to
 * it. The result shortens waits and raises the alarm early. It never proves that a server is down, because a host that
 * is cut off from its peers may still serve clients.
 */
export interface PeerCheck {
  /** Records the connections between members that a poll showed. */
  note(links: readonly PeerLink[]): void;
  /** Checks the hosts that do not answer while a poll is in progress. `polled` settles when its readings are in. */
  run(polled: Promise<unknown>): Promise<void>;
  /** `suspected` after one check in which no peer reached a host, and `confirmed` after two in a row. */
  verdict(): "none" | "suspected" | "confirmed";
}

export interface PeerCheckDeps {
  readonly access: Pick<SshAccess, "node" | "abandon" | "retryNow">;
  /** An open connection is not abandoned during a recovery, because that would leave a command in doubt. */
  readonly isRecovering: () => boolean;
}

/** Most polls finish sooner than this, and then nothing is sent. */
const slowPollMs = 500;
const silentHostMs = 1_000;
/** A kernel answers a connection attempt however busy its host is. This covers the first retransmission too. */
const unansweredDialMs = 2_000;
const limits = { deadlineMs: 10_000, maxBytes: 4_096 };
const maxWitnesses = 2;
const checksToConfirm = 2;
/** After any other error the host has answered, so there is nothing to ask its peers. */
const networkErrorKinds: readonly SshErrorKind[] = [
  "silent",
  "unreachable",
  "link-lost",
  "deadline",
  "connection-refused",
  "lost-to-peers",
];

type Testimony = "reached" | "not-reached" | "unknown";

export function createPeerCheck({ access, isRecovering }: PeerCheckDeps): PeerCheck {
  const linksByHost = new Map<string, readonly PeerLink[]>();
  /** The number of consecutive failed checks, for each host that has not reconnected since it failed one. */
  const failures = new Map<string, number>();
  const checking = new Set<string>();
  const isReady = (node: string): boolean => access.node(node).state().state === "ready";

  async function checkHost(node: string, links: readonly PeerLink[], polled: Promise<unknown>): Promise<void> {
    const host = access.node(node);
    const link = host.state();
    const own = { hasAnswered: false };
    if (link.state === "ready") {
      failures.delete(node);
      if (await settlesWithin(polled, slowPollMs)) return;
      const asked = isAnswering(host).then((answers) => (own.hasAnswered = answers));
      if ((await settlesWithin(asked, silentHostMs)) && own.hasAnswered) return;
    } else if (link.state !== "broken" || !isNetworkError(link.error)) return void failures.delete(node);
    const witnesses = links.filter(({ from }) => isReady(from)).slice(0, maxWitnesses);
    const told = await Promise.all(witnesses.map(({ from, target }) => dialFromPeer(access.node(from), target)));
    const peers = witnesses.filter((_, at) => told[at] === "not-reached").map(({ from }) => from);
    const hasReconnected = link.state === "broken" && isReady(node);
    if (peers.length > 0 && !told.includes("reached") && !own.hasAnswered && !hasReconnected) {
      if (isReady(node) && isRecovering()) return;
      failures.set(node, (failures.get(node) ?? 0) + 1);
      access.abandon(node, new SshError("lost-to-peers", node, { peers: peers.join(", ") }));
    } else if (failures.has(node)) {
      failures.set(node, 0);
      // The host may be booting. If it was the leader, it must be seen before clients find it.
      access.retryNow([node]);
    }
  }

  return {
    note: (links) => {
      // A lost host's links are kept, because its peers stop reporting them.
      for (const node of linksByHost.keys()) if (isReady(node)) linksByHost.delete(node);
      for (const { to } of links)
        linksByHost.set(
          to,
          links.filter((link) => link.to === to && link.from !== to),
        );
    },
    run: async (polled) => {
      const awaited = [...linksByHost].flatMap(([node, links]) => {
        if (checking.has(node)) return [];
        checking.add(node);
        const isConfirmed = (failures.get(node) ?? 0) >= checksToConfirm;
        const checked = checkHost(node, links, polled).finally(() => checking.delete(node));
        // A host that stays lost must not slow down every poll.
        if (isConfirmed) checked.catch(console.error);
        return isConfirmed ? [] : [checked];
      });
      await Promise.all(awaited);
    },
    verdict: () => {
      const most = Math.max(0, ...[...failures].map(([node, count]) => (isReady(node) ? 0 : count)));
      return most >= checksToConfirm ? "confirmed" : most > 0 ? "suspected" : "none";
    },
  };
}

function isNetworkError(error: Error): boolean {
  return error instanceof SshError && networkErrorKinds.includes(error.kind);
}

/**
 * Connects from a peer through its SSH server. The attempt is timed between two round trips to that peer, so a slow
 * link or a stall of this computer cannot make it look unanswered.
 */
async function dialFromPeer(peer: NodeAccess, target: PeerLink["target"]): Promise<Testimony> {
  const dial: { result: Testimony | null } = { result: null };
  const dialled = peer
    .dial(target, limits)
    .then((stream): Testimony => {
      stream.destroy();
      return "reached";
    }, classifyDialError)
    .then((result) => (dial.result = result));
  const isTimed = (await isAnswering(peer)) && !(await settlesWithin(dialled, unansweredDialMs));
  const isUnanswered = isTimed && (await isAnswering(peer));
  return dial.result ?? (isUnanswered ? "not-reached" : "unknown");
}

/** sshd passes on the C library's text for the error. A refusal comes from the host itself, which is therefore up. */
function classifyDialError(error: unknown): Testimony {
  const problem = error instanceof SshError && error.kind === "dial-refused" ? String(error.facts["problem"]) : "";
  if (/connection refused/i.test(problem)) return "reached";
  return /no route to host|(?:host|network) is (?:unreachable|down)/i.test(problem) ? "not-reached" : "unknown";
}

function isAnswering(node: NodeAccess): Promise<boolean> {
  return node.read(":", limits).then(
    () => true,
    () => false,
  );
}

function settlesWithin(work: Promise<unknown>, ms: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(false), ms);
    const settle = (): void => {
      clearTimeout(timer);
      resolve(true);
    };
    work.then(settle, settle);
  });
}
