import { createMessage, type Message } from "../../../contract/i18n/message";
import type { DataIo, DataUnit, HashedChunk } from "../../engines/shared/verify/api";
import { readCopies } from "../../engines/shared/verify/units";
import { createConcurrencyLimiter } from "../../base/limiter";
import type { WorkMeter } from "./work-meter";

export interface HostLoad {
  /** The load average of the last minute. */
  readonly load: number;
  readonly processorCount: number;
}

export interface ThrottleDeps {
  readonly isThrottled: boolean;
  readonly monotonicMs: () => number;
  readonly meter: Pick<WorkMeter, "readWorkMs" | "reset">;
  /** Rejects when the verification is to end. */
  readonly pause: (ms: number) => Promise<void>;
  readonly waitUntil: DataIo["waitUntil"];
  readonly readLoad: (member: string) => Promise<HostLoad>;
}

export interface Throttle {
  /** Rests in proportion to the work since the last rest. */
  readonly rest: () => Promise<void>;
  /** Reads a whole chunk from every member. */
  readonly readCopies: typeof readCopies;
  /** Returns every member's hash of a chunk. */
  hashCopies(members: readonly string[], hash: NonNullable<HashedChunk["hash"]>): Promise<readonly string[]>;
  /** Measures lag and load if that is due. Throws `LeaderChangedError`. */
  checkPressure(unit: DataUnit, members: readonly string[]): Promise<void>;
  findSlowdown(): Message | null;
  /** Returns the size of the next chunk, from the work of the one that has just been read. */
  chooseChunkSize(unit: DataUnit, size: number): number;
}

const chunkTargetMs = { throttled: 100, unthrottled: 500 };
/** The share of its time for which a server works. A statement takes a whole processor, which a small host cannot spare. */
const busyShare = { perProcessor: 0.025, max: 0.2 };
/**
 * A client that wakes up on a busy processor waits for the scheduler's time slice to end, which takes milliseconds. A
 * statement that sleeps after a fraction of one delays it less. More processors make it likelier that one is idle.
 */
const burstBytesPerProcessor = 8 << 10;
/** PostgreSQL cannot sleep for less. */
const sleepMs = 1;
const pressureRestFactor = 4;
const slowChunkMs = 1_000;
const maxRestMs = 60_000;
/** Linux updates the load average at this interval. */
const pressureIntervalMs = 5_000;
const toleratedLagMs = 1_000;

export function createThrottle({
  isThrottled,
  monotonicMs,
  meter,
  pause,
  waitUntil,
  readLoad,
}: ThrottleDeps): Throttle {
  let checkedAtMs = -Infinity;
  let slowdown: Message | null = null;
  let processorCount = Infinity;
  let sleptMs = 0;

  function resetWork(): void {
    meter.reset();
    sleptMs = 0;
  }

  // Members may share a machine, so they take turns. Otherwise they read at once, so that few writes fall in between.
  const readInTurn: typeof readCopies = (members, read) => {
    const turns = createConcurrencyLimiter(isThrottled ? 1 : Infinity);
    return readCopies(members, (member) => turns.run(() => read(member)));
  };

  async function measurePressure(
    { replication, leader }: DataUnit,
    members: readonly string[],
  ): Promise<Message | null> {
    const hasApplied = await replication?.mark(false);
    const reasons = await readCopies(members, async (member) => {
      const isCurrent =
        member === leader ||
        hasApplied === undefined ||
        (await waitUntil(() => hasApplied(member), isThrottled ? toleratedLagMs : 0));
      if (!isThrottled) return null;
      const host = await readLoad(member);
      processorCount = Math.min(processorCount, host.processorCount || 1);
      if (!isCurrent) return createMessage("verify/slowed.lag", { member });
      return host.load > host.processorCount ? createMessage("verify/slowed.load", { member }) : null;
    });
    return [...reasons.values()].find((reason) => reason !== null) ?? null;
  }

  return {
    rest: async () => {
      const share = Math.min(busyShare.max, busyShare.perProcessor * processorCount);
      const factor = (1 / share - 1) * (slowdown === null ? 1 : pressureRestFactor);
      if (isThrottled) await pause(Math.min(maxRestMs, Math.max(0, meter.readWorkMs() - sleptMs) * factor));
      resetWork();
    },
    readCopies: readInTurn,
    hashCopies: async (members, hash) => {
      const pace = isThrottled ? { burstBytes: burstBytesPerProcessor * processorCount, sleepMs } : null;
      const hashes = [...(await readInTurn(members, (member) => hash(member, pace))).values()];
      sleptMs += sleepMs * Math.min(...hashes.map(({ sleepCount }) => sleepCount));
      return hashes.map(({ value }) => value);
    },
    checkPressure: async (unit, members) => {
      if (monotonicMs() - checkedAtMs < pressureIntervalMs) return;
      slowdown = await measurePressure(unit, members);
      checkedAtMs = monotonicMs();
      resetWork();
    },
    findSlowdown: () => slowdown,
    chooseChunkSize: ({ chunkSizes }, size) => {
      if (chunkSizes === undefined) return 1;
      const { listed, max, maxThrottled = max } = chunkSizes;
      const targetMs = chunkTargetMs[isThrottled ? "throttled" : "unthrottled"];
      const fitting = size * Math.min(2, targetMs / Math.max(0.1, meter.readWorkMs()));
      // A small chunk costs little more than the statement itself, so only a far slower one shrinks below `listed`.
      const least = Math.min(listed, size * Math.min(2, slowChunkMs / Math.max(1, meter.readWorkMs())));
      return Math.min(isThrottled ? maxThrottled : max, Math.ceil(Math.max(least, fitting)));
    },
  };
}
