// Knows which of the canary's writes were acknowledged, and notices when a leader no longer has them.
import type { LostWrites } from "../../../monitor/poll/server-readings";

export interface Ledger {
  /** A token is the writer's ID and a sequence number, which is the time of the write. */
  createToken(nowMs: number): string;
  /** Returns the loss that this acknowledgement has proved, if any. */
  noteAcknowledged(token: string, nowMs: number): LostWrites | null;
  /** Takes in what a server that accepts writes held. Returns false if another process uses the slot. */
  noteReading(token: string | null, read: { member: string; startedAtMs: number }): boolean;
  /** Returns by how much a replica's token is older than the last that was acknowledged before it was read. */
  measureLagMs(token: string | null, readAtMs: number): number | null;
}

interface Acknowledgement {
  readonly sequence: number;
  readonly atMs: number;
}

/** A loss of more is reported as this many. */
const maxAcknowledgements = 3_600;
const maxOvertaken = 256;

export function createLedger(writerId: string): Ledger {
  let acknowledged: Acknowledgement[] = [];
  let lastSequence = 0;
  let isLastAcknowledged = true;
  /** A write that was still unanswered when the next was sent can take effect after that one. */
  let overtaken: readonly number[] = [];
  /** What the slot held before this writer's first write. */
  let inherited: string | null = null;
  let suspected: { readonly member: string; readonly lost: readonly Acknowledgement[] } | null = null;

  function parseOwn(token: string | null): number | null {
    return token?.startsWith(`${writerId}-`) === true ? Number(token.slice(writerId.length + 1)) : null;
  }

  function confirmLoss(): LostWrites | null {
    const [first, last] = [suspected?.lost[0], suspected?.lost.at(-1)];
    if (suspected === null || first === undefined || last === undefined) return null;
    const { member, lost } = suspected;
    acknowledged = acknowledged.filter(({ sequence }) => sequence < first.sequence || sequence > last.sequence);
    suspected = null;
    return { member, count: lost.length, fromMs: first.sequence, untilMs: last.sequence };
  }

  return {
    createToken: (nowMs) => {
      if (!isLastAcknowledged) overtaken = [...overtaken, lastSequence].slice(-maxOvertaken);
      lastSequence = Math.max(lastSequence + 1, Math.round(nowMs));
      isLastAcknowledged = false;
      return `${writerId}-${lastSequence}`;
    },
    noteAcknowledged: (token, atMs) => {
      const sequence = parseOwn(token) ?? 0;
      isLastAcknowledged ||= sequence === lastSequence;
      const loss = confirmLoss();
      if (sequence > (acknowledged.at(-1)?.sequence ?? 0)) acknowledged.push({ sequence, atMs });
      if (acknowledged.length > maxAcknowledgements) acknowledged.shift();
      return loss;
    },
    noteReading: (token, { member, startedAtMs }) => {
      const sequence = parseOwn(token);
      if (acknowledged.length === 0 && sequence === null) inherited = token;
      if (sequence === null && token !== null && token !== inherited) return false;
      if (sequence !== null && overtaken.includes(sequence)) return true;
      // Only an older value shows that data went backwards. An empty slot may have been evicted, or installed again.
      if (token === null) return true;
      const kept = acknowledged.findLastIndex((one) => one.sequence <= (sequence ?? 0));
      const lost = acknowledged.slice(kept + 1).filter(({ atMs }) => atMs <= startedAtMs);
      // A token that was never acknowledged may have replaced the one that showed the loss.
      const isLatest = sequence === acknowledged.at(-1)?.sequence;
      if (lost.length > 0 || isLatest) suspected = isLatest ? null : { member, lost };
      return true;
    },
    measureLagMs: (token, readAtMs) => {
      const newest = acknowledged.findLast(({ atMs }) => atMs <= readAtMs);
      const sequence = parseOwn(token);
      return newest === undefined || sequence === null ? null : Math.max(0, newest.sequence - sequence);
    },
  };
}
