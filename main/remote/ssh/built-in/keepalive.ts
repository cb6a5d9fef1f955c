import type { Duplex } from "node:stream";
import type { Client } from "ssh2";
import type { Clock } from "../../../base/clock";

const intervalBoundsMs = { least: 5_000, most: 30_000 };
/**
 * Each connection's keepalive interval is this value times the number of hosts, within a minimum and a maximum. This
 * keeps the total keepalive rate about constant. With a fixed interval, keepalives for 2,000 hosts would cost more than
 * polling them.
 */
const keepaliveSpacingMs = 15;
/** The minimum time that a keepalive must go unanswered before the connection is closed. */
const minUnansweredMs = 15_000;
/** The longest time that keepalives may go unanswered, even on a connection that has always been slow. */
const maxUnansweredMs = 60_000;
/**
 * The suspicion level (phi) at which the failure detector declares a connection dead. A value of 8 means a false
 * positive rate of 1 in 100 million.
 */
const phiThreshold = 8;
/**
 * The lower bound on the standard deviation of the time between packets, as used by the failure detector. It allows for
 * TCP retransmissions, which can take seconds even on a stable connection.
 */
const minDeviationMs = 2_400;
const gapSampleCount = 20;

export function computeKeepaliveIntervalMs(hostCount: number): number {
  return Math.min(intervalBoundsMs.most, Math.max(intervalBoundsMs.least, hostCount * keepaliveSpacingMs));
}

/**
 * Computes phi, a score that rises the more likely an idle connection is to be dead (accrual failure detector,
 * Hayashibara et al., 2004). Phi is -log10 of the probability of staying idle for `idleMs`, given the past gaps between
 * packets. The normal distribution is approximated as in Bowling et al., 2009.
 */
function computePhi(gapsMs: readonly number[], idleMs: number): number {
  const computeMean = (values: readonly number[]): number => values.reduce((sum, one) => sum + one) / values.length;
  const meanMs = computeMean(gapsMs);
  const deviationMs = Math.sqrt(computeMean(gapsMs.map((one) => (one - meanMs) ** 2)));
  const z = (idleMs - meanMs) / Math.max(minDeviationMs, deviationMs);
  return Math.log10(1 + Math.exp(1.5976 * z + 0.07056 * z ** 3));
}

export interface DeadConnectionDetectorDeps {
  /** Returns the keepalive interval, which changes as hosts are added. */
  readonly getIntervalMs: () => number;
  readonly clock: Clock;
  readonly sendKeepalive: () => void;
  readonly giveUp: () => void;
}

/**
 * Starts a failure detector that sends keepalives while a connection is silent, and calls `giveUp` when it has been
 * silent much longer than usual (20 seconds for a steady connection with 5-second keepalives). Silence is counted in
 * timer ticks, so time that this computer spends asleep does not count.
 */
export function startDeadConnectionDetector({
  getIntervalMs,
  clock,
  sendKeepalive,
  giveUp,
}: DeadConnectionDetectorDeps): { readonly onActivity: () => void; readonly end: () => void } {
  let intervalMs = getIntervalMs();
  const gapsMs = Array.from({ length: gapSampleCount }, () => intervalMs);
  let idleMs = 0;
  let notedAt = clock.monotonicMs();
  let timer = setInterval(onSilence, intervalMs).unref();

  function onSilence(): void {
    const isFirst = idleMs === 0;
    idleMs += intervalMs;
    const isSuspect = idleMs >= intervalMs + minUnansweredMs && computePhi(gapsMs, idleMs) > phiThreshold;
    if (isSuspect || idleMs + intervalMs > maxUnansweredMs) return giveUp();
    if (isFirst && getIntervalMs() !== intervalMs) {
      intervalMs = getIntervalMs();
      gapsMs.fill(intervalMs);
      clearInterval(timer);
      timer = setInterval(onSilence, intervalMs).unref();
    }
    sendKeepalive();
  }

  function onActivity(): void {
    // Sample the time between packets at most once per keepalive interval. Packets arrive in bursts, whose tiny gaps
    // would distort the statistics.
    if (clock.monotonicMs() - notedAt >= intervalMs) {
      gapsMs.shift();
      gapsMs.push(Math.max(intervalMs, idleMs));
      notedAt = clock.monotonicMs();
    }
    idleMs = 0;
    timer.refresh();
  }

  return { onActivity, end: () => clearInterval(timer) };
}

interface ClientInternals {
  readonly _protocol?: { _onPacket?: () => void; readonly ping?: () => void };
  /** The handlers for the replies to global requests, in the order of the requests. */
  readonly _callbacks?: (() => void)[];
  readonly _sock?: Duplex;
}

const ignoreReply = (): void => undefined;

/**
 * Gives access to ssh2's packets through its internals. Its own keepalives have a fixed interval and are sent on a busy
 * connection too. Only complete packets count as activity, because a connection that only trickles bytes is unusable.
 */
export function tapPackets(client: Client): {
  readonly listen: (onPacket: () => void) => void;
  readonly sendKeepalive: () => void;
} {
  const { _protocol: protocol, _callbacks: callbacks, _sock: socket } = client as unknown as ClientInternals;
  if (protocol?._onPacket === undefined || protocol.ping === undefined || !callbacks || !socket)
    throw new TypeError("this version of ssh2 lacks the internals that Evenkeel needs to detect a dead connection");
  const ping = protocol.ping.bind(protocol);
  return {
    listen: (onPacket) => void (protocol._onPacket = onPacket),
    sendKeepalive: () => {
      // ssh2 throws if its protocol is used after the socket has ended.
      if (!socket.writable || socket.readableEnded) return;
      callbacks.push(ignoreReply);
      ping();
    },
  };
}
