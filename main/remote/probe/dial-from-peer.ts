import type { Duplex } from "node:stream";
import type { DialTarget, HostSshClient } from "../ssh/access";
import { SshError } from "../ssh/ssh-error";
import type { GreetingProtocol } from "./probe";
import { finishMysqlGreeting } from "./wire/mysql-connection";

/**
 * A TCP connection attempt that is unanswered for this long counts as failed. The limit leaves time for one
 * retransmission, and the kernel of even a busy host answers well within it.
 */
const unansweredDialMs = 2_000;
const limits = { deadlineMs: 10_000, maxBytes: 4_096 };

export type PeerDialResult = "reached" | "not-reached" | "unknown";

/**
 * Tests whether a peer host can open a TCP connection to the target. A timeout counts as a
 * failure only if the peer answers Evenkeel both before and after the attempt. That rules out a slow link between this
 * computer and the peer.
 */
export async function dialFromPeer(
  peer: HostSshClient,
  target: DialTarget,
  protocol?: GreetingProtocol,
): Promise<PeerDialResult> {
  const dial: { result: PeerDialResult | null } = { result: null };
  const dialled = peer
    .dial(target, limits)
    .then((stream): PeerDialResult => {
      void closeTestConnection(stream, peer.node, protocol);
      return "reached";
    }, classifyDialError)
    .then((result) => (dial.result = result));
  const isTimed = (await isDialling(peer)) && !(await settlesWithin(dialled, unansweredDialMs));
  const isUnanswered = isTimed && (await isDialling(peer));
  return dial.result ?? (isUnanswered ? "not-reached" : "unknown");
}

/**
 * Classifies a failed forwarded connection by sshd's error text. "Connection refused" counts as reached, because the
 * target host itself sent the refusal.
 */
function classifyDialError(error: unknown): PeerDialResult {
  const problem = error instanceof SshError && error.kind === "dial-refused" ? String(error.facts["problem"]) : "";
  if (/connection refused/i.test(problem)) return "reached";
  return /no route to host|(?:host|network) is (?:unreachable|down)/i.test(problem) ? "not-reached" : "unknown";
}

export async function closeTestConnection(
  stream: Duplex,
  node: string,
  protocol: GreetingProtocol | undefined,
): Promise<void> {
  if (protocol === "mysql") await finishMysqlGreeting(stream, node);
  else stream.destroy();
}

export function isResponding(node: HostSshClient): Promise<boolean> {
  return node.read(":", limits).then(
    () => true,
    () => false,
  );
}

/** Returns true if both the host and its relay, if it has one, respond. A slow relay must not pass for a silent target. */
export async function isDialling(node: HostSshClient): Promise<boolean> {
  const isRelayResponding = node.pingRelay?.().then(
    () => true,
    () => false,
  );
  return (await isResponding(node)) && ((await isRelayResponding) ?? true);
}

export function settlesWithin(work: Promise<unknown>, ms: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(false), ms);
    const settle = (): void => {
      clearTimeout(timer);
      resolve(true);
    };
    work.then(settle, settle);
  });
}
