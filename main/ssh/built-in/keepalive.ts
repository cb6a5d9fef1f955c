import type { Client } from "ssh2";
import type { Clock } from "../../clock";

const intervalBoundsMs = { least: 5_000, most: 30_000 };
/** Between two questions of all links together: asked every five seconds, two thousand hosts cost more than all their readings. */
const apartMs = 15;
/** A question stays unanswered at least so long before the link is given up. */
const patienceMs = 15_000;
/** ssh2 gives a link up that answered no question for so long, whatever it is used to. */
const longestMs = 60_000;
/** One living link in a hundred million would be silent for so long. */
const mostSuspicion = 8;
/** TCP sends what was lost again after seconds, also on a link that never stalled before. */
const leastDeviationMs = 2_400;
const keptGaps = 20;

/** As ssh2 takes it. */
export function keepaliveAmong(hostCount: number): {
  readonly keepaliveInterval: number;
  readonly keepaliveCountMax: number;
} {
  const intervalMs = Math.min(intervalBoundsMs.most, Math.max(intervalBoundsMs.least, hostCount * apartMs));
  return { keepaliveInterval: intervalMs, keepaliveCountMax: Math.floor(longestMs / intervalMs) - 1 };
}

/**
 * Pure. Phi: minus the decimal logarithm of the chance that a link with these gaps is silent for so long (Hayashibara et al., 2004). The normal
 * distribution is approximated as by Bowling et al., 2009.
 */
function suspicion(gapsMs: readonly number[], silentMs: number): number {
  const meanOf = (values: readonly number[]): number => values.reduce((sum, one) => sum + one) / values.length;
  const meanMs = meanOf(gapsMs);
  const deviationMs = Math.sqrt(meanOf(gapsMs.map((one) => (one - meanMs) ** 2)));
  const z = (silentMs - meanMs) / Math.max(leastDeviationMs, deviationMs);
  return Math.log10(1 + Math.exp(1.5976 * z + 0.07056 * z ** 3));
}

/**
 * Calls `giveUp` when a link is silent for longer than its past makes likely: twenty seconds for a steady one that is asked every five. Silence is
 * counted in turns of a timer, so a desktop that stood still, and asked nothing, suspects nobody.
 */
export function watchSilence(
  intervalMs: number,
  clock: Clock,
  giveUp: () => void,
): { readonly heard: () => void; readonly end: () => void } {
  let gapsMs = Array.from({ length: keptGaps }, () => intervalMs);
  let silentMs = 0;
  let notedAt = clock.monotonicMs();
  const timer = setInterval(() => {
    silentMs += intervalMs;
    if (silentMs >= intervalMs + patienceMs && suspicion(gapsMs, silentMs) > mostSuspicion) giveUp();
  }, intervalMs).unref();
  const heard = (): void => {
    // Packets come in bunches; nothing is due sooner than the next question.
    if (clock.monotonicMs() - notedAt >= intervalMs) {
      gapsMs = [...gapsMs.slice(1), Math.max(intervalMs, silentMs)];
      notedAt = clock.monotonicMs();
    }
    silentMs = 0;
    timer.refresh();
  };
  return { heard, end: () => clearInterval(timer) };
}

/** Whole packets are the signs of life: a link that lets a byte through now and then answers nothing. ssh2 tells nobody of them. */
export function hearPackets(client: Client, heard: () => void): void {
  const { _protocol: protocol } = client as unknown as { readonly _protocol?: { _onPacket?: () => void } };
  if (protocol?._onPacket === undefined)
    throw new TypeError("ssh2 tells of its packets elsewhere; a silent link is known by them");
  protocol._onPacket = heard;
}
