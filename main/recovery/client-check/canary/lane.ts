// Writes one lane of a canary as a client would: to one server while that works, and otherwise to whichever now accepts writes.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { CanaryStatus } from "../../../../contract/model/client-check";
import { canarySlotCount, type CanaryLane } from "../../../engines/api/clients";
import type { LostWrites } from "../../../monitor/poll/server-readings";
import { settlesWithin } from "../../../base/settles-within";
import type { RequestFailure } from "../classify-failure";
import { createLedger } from "./ledger";
import { createPathPool, identifyPath, listPaths, type Path, type PathDeps } from "./paths";
import { emptyLaneRecord, noteOutcome, type LaneRecord, type Outcome } from "./pauses";

export interface LaneDeps extends PathDeps {
  readonly nowMs: () => number;
  readonly writerId: string;
  readonly firstSlot: number;
  readonly getIntervalMs: () => number;
  readonly onOutcome: (outcome: Outcome) => void;
  readonly onLate: () => void;
  readonly onLoss: (loss: LostWrites) => void;
}

export interface LaneWriter {
  /** Makes one attempt, and resolves when it is over. An earlier one need not be. */
  attempt(lane: CanaryLane): Promise<void>;
  /** Reads the last write back from the replicas. */
  readReplicas(lane: CanaryLane): Promise<CanaryStatus["lags"]>;
  suspend(reason: Message): void;
  getRecord(): LaneRecord;
  getAddress(lane: CanaryLane): string | null;
  /** Returns for how long one host has been trying a server on another without any answer, or 0. */
  measureSilenceMs(tester: string, node: string): number;
  close(): void;
}

/** A second leader gets this long to answer too, and its claim holds writes back for `claimMs`. */
const rivalWaitMs = 100;
const claimMs = 2_000;
/** An attempt that takes longer is not waited for. */
const patienceMs = 900;
/** An attempt reports its silence within two seconds, and ends after five. */
const maxSilenceAgeMs = 4_000;
const maxPendingWrites = 2;
/** How long the server's own host vouches for a server that the other hosts cannot reach. */
const controlMs = 3_000;
/** A refused login is logged, and can get a host banned. The first may be from a server that a recovery is still rejoining. */
const refusedPauseMs = { first: 30_000, later: 10 * 60_000 };

export function createLaneWriter(deps: LaneDeps): LaneWriter {
  const pool = createPathPool(deps);
  let slot = deps.firstSlot;
  let ledger = createLedger(deps.writerId);
  let record = emptyLaneRecord;
  let current: { readonly key: string; readonly member: string; askedAtMs: number } | null = null;
  let pendingWrites = 0;
  let controlledAtMs = -Infinity;
  let replicaPaths: readonly Path[] = [];
  const claimedAtMs = new Map<string, number>();
  const refusals = new Map<string, { readonly untilMs: number; readonly reason: Message }>();
  const silences = new Map<string, { readonly fromMs: number; readonly untilMs: number }>();

  const isRefusing = (address: string): boolean => deps.nowMs() < (refusals.get(address)?.untilMs ?? -Infinity);
  const listWriters = ({ clientAddress, writers }: CanaryLane): CanaryLane["writers"] =>
    clientAddress === undefined || isRefusing(clientAddress.address) ? writers : [clientAddress];

  function report(state: Outcome["state"], reason: Message | null, startedAtMs: number): void {
    const outcome = { state, reason, startedAtMs, endedAtMs: deps.nowMs() };
    const before = record;
    record = noteOutcome(record, outcome, deps.getIntervalMs());
    if (record === before) return;
    if (state !== "writing") current = null;
    deps.onOutcome(outcome);
  }

  function noteSilence({ tester, server }: Path, isSilent: boolean, startedAtMs: number): void {
    const key = `${tester} ${server.node}`;
    if (isSilent) silences.set(key, { fromMs: silences.get(key)?.fromMs ?? startedAtMs, untilMs: deps.nowMs() });
    else silences.delete(key);
  }

  /** Only a server that was expected to accept the write speaks for the cluster. The others may be replicas. */
  function noteFailure(lane: CanaryLane, path: Path, { kind, reason }: RequestFailure, startedAtMs: number): void {
    if (kind === "unusable" && path.server === lane.clientAddress)
      return void refusals.set(path.server.address, { untilMs: deps.nowMs() + refusedPauseMs.later, reason });
    const isCutOff = kind === "unanswered" && deps.nowMs() - controlledAtMs < controlMs;
    if (kind === "unknown" || isCutOff) return report("unknown", reason, startedAtMs);
    report(kind === "unusable" ? "unusable" : "failing", reason, startedAtMs);
  }

  /** Returns true if the server accepts writes. */
  async function read(lane: CanaryLane, path: Path, isExpected: boolean): Promise<boolean> {
    const { server, isControl } = path;
    const startedAtMs = deps.nowMs();
    const fail = (failure: RequestFailure): void => {
      // A proxy that does not answer says nothing of the server behind it.
      if (server !== lane.clientAddress) noteSilence(path, failure.kind === "unanswered", startedAtMs);
      if (isExpected && !isControl) noteFailure(lane, path, failure, startedAtMs);
    };
    const result = await pool.ask(path, (send) => server.read(send, slot), fail);
    const acceptsWrites = result.kind === "answered" && result.value.acceptsWrites;
    if (acceptsWrites) claimedAtMs.set(server.address, deps.nowMs());
    else claimedAtMs.delete(server.address);
    if (result.kind !== "answered") return (fail(result), false);
    noteSilence(path, false, startedAtMs);
    if (!acceptsWrites) {
      const reason = createMessage("access/canary.read-only", { address: server.address });
      return (fail({ kind: "refused", reason }), false);
    }
    if (isControl) return ((controlledAtMs = deps.nowMs()), false);
    const reading = { member: server.member, startedAtMs };
    if (!ledger.noteReading(result.value.token, reading)) moveToNextSlot();
    return true;
  }

  /** The first slot is for commands that poll once. */
  function moveToNextSlot(): void {
    if (slot > 0) slot = 1 + (slot % (canarySlotCount - 1));
    ledger = createLedger(deps.writerId);
  }

  async function write(lane: CanaryLane, path: Path): Promise<void> {
    const { server } = path;
    const [startedAtMs, own] = [deps.nowMs(), ledger];
    const token = own.createToken(startedAtMs);
    // The server has just answered this host, so it is not cut off from it.
    const fail = ({ kind, reason }: RequestFailure): void =>
      noteFailure(lane, path, { kind: kind === "unanswered" ? "refused" : kind, reason }, startedAtMs);
    pendingWrites += 1;
    const result = await pool.ask(path, (send) => server.write(send, slot, token), fail);
    pendingWrites -= 1;
    if (result.kind !== "answered") return fail(result);

    const loss = own.noteAcknowledged(token, deps.nowMs());
    current = { key: identifyPath(path), member: server.member, askedAtMs: startedAtMs };
    silences.clear();
    pool.keepOnly([path, ...replicaPaths]);
    report("writing", null, startedAtMs);
    if (loss !== null && lane.isCache !== true) deps.onLoss(loss);
  }

  function hasRival({ hasOneLeader }: CanaryLane, { server }: Path): boolean {
    const isRival = ([address, atMs]: readonly [string, number]): boolean =>
      address !== server.address && deps.nowMs() - atMs < claimMs;
    return hasOneLeader && [...claimedAtMs].some(isRival);
  }

  async function search(lane: CanaryLane, paths: readonly Path[]): Promise<void> {
    const startedAtMs = deps.nowMs();
    const expected = paths[0]?.server;
    const reads = paths
      .filter((path) => !pool.isBusy(path))
      .map(async (path) => ((await read(lane, path, path.server === expected)) ? path : null));
    const found = await findFirst(reads);
    // A connection through a proxy stays with the server that it reached.
    if (found === null) return expected === lane.clientAddress ? pool.keepOnly(replicaPaths) : undefined;
    if (lane.hasOneLeader) await settlesWithin(Promise.all(reads), rivalWaitMs);
    if (hasRival(lane, found)) return report("suspended", createMessage("access/canary.two-leaders"), startedAtMs);
    if (pendingWrites < maxPendingWrites && !pool.isBusy(found)) await write(lane, found);
  }

  async function attempt(lane: CanaryLane): Promise<void> {
    const paths = listPaths(listWriters(lane), deps);
    const [first] = paths;
    if (first === undefined) return report("unknown", createMessage("access/canary.no-host"), deps.nowMs());
    const known = current;
    // The server's own host writes only while no other host can. Its path is a control again once one has returned.
    const usual = paths.find((path) => !path.isControl && identifyPath(path) === known?.key);
    const isUntried = record.last === null || record.last.state === "unusable";
    const path = isUntried ? first : usual;
    if (path === undefined) return search(lane, paths);
    if (pool.isBusy(path)) {
      if (deps.nowMs() - (known?.askedAtMs ?? 0) < patienceMs) return;
      if (known !== null) deps.onLate();
      return search(lane, paths);
    }
    if (known !== null) known.askedAtMs = deps.nowMs();
    if (await read(lane, path, true)) await write(lane, path);
  }

  async function readReplica(path: Path): Promise<CanaryStatus["lags"][number]> {
    const { server, tester } = path;
    const { member, address } = server;
    const unknown = (reason: Message | undefined) => ({ member, lagMs: null, reason });
    if (isRefusing(address)) return unknown(refusals.get(address)?.reason);
    if (pool.isBusy(path)) return unknown(createMessage("access/canary.silent", { address, tester }));
    const startedAtMs = deps.nowMs();
    const result = await pool.ask(path, (send) => server.read(send, slot));
    if (result.kind === "unusable") {
      const pauseMs = refusals.has(address) ? refusedPauseMs.later : refusedPauseMs.first;
      refusals.set(address, { untilMs: deps.nowMs() + pauseMs, reason: result.reason });
    }
    if (result.kind !== "answered") return unknown(result.reason);
    refusals.delete(address);
    const lagMs = ledger.measureLagMs(result.value.token, startedAtMs);
    return lagMs === null ? unknown(createMessage("access/canary.none-arrived")) : { member, lagMs };
  }

  return {
    attempt,
    readReplicas: ({ replicas }) => {
      const others = replicas.filter(({ address }) => current?.key.endsWith(` ${address}`) !== true);
      replicaPaths = others.flatMap((server) => listPaths([server], deps).slice(0, 1));
      return Promise.all(replicaPaths.map(readReplica));
    },
    suspend: (reason) => {
      report("suspended", reason, deps.nowMs());
      pool.keepOnly([]);
    },
    getRecord: () => record,
    getAddress: (lane) => listWriters(lane).find((one) => one === lane.clientAddress)?.address ?? null,
    measureSilenceMs: (tester, node) => {
      const silence = silences.get(`${tester} ${node}`);
      return silence === undefined || deps.nowMs() - silence.untilMs > maxSilenceAgeMs
        ? 0
        : deps.nowMs() - silence.fromMs;
    },
    close: () => pool.close(),
  };
}

/** Resolves with the first result that is not null, or with null once all are. */
function findFirst<T>(pending: readonly Promise<T | null>[]): Promise<T | null> {
  const found = pending.map(
    async (one) => (await one) ?? Promise.all(pending).then((all) => all.find(Boolean) ?? null),
  );
  return found.length === 0 ? Promise.resolve(null) : Promise.race(found);
}
