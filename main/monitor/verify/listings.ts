// A listing of differing rows and keys lives in memory, and only while someone keeps asking for it.
import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { RequestInput } from "../../../contract/ipc/channels";
import type { Cluster } from "../../../contract/model/inventory";
import type { DifferenceListing, UnitResult } from "../../../contract/model/verification";
import { RequestError } from "../../base/ipc/request-error";
import type { DataUnit } from "../../engines/shared/verify/api";
import { createSkippedUnit } from "../../engines/shared/verify/units";
import { createAbortController, type ComparisonDeps } from "./deps";
import { listUnit, toListedUnit, type UnitListing } from "./name-items";
import { selectUnits } from "./run-state";
import { explainStop, withUnits } from "./run-verification";
import { startUnit } from "./unit-progress";

type ListingRequest = Omit<RequestInput<"verify:list-differences">, "clusterId">;

export interface Listings {
  read(cluster: Cluster, request: ListingRequest): Promise<DifferenceListing>;
  yieldToRecovery(clusterId: string): void;
  close(): void;
}

interface Listing {
  readonly clusterId: string;
  readonly units: readonly UnitListing[];
  /** Resolves with the reason for a failure, or with null. */
  readonly ended: Promise<Message | null>;
  readonly stop: (reason: Message) => void;
  readonly idleTimer: NodeJS.Timeout;
}

const replyWithinMs = 1_000;
const maxIdleMs = 10_000;
const recoveryRuns = createMessage("verify/stopped.recovery");
const abandoned = createMessage("verify/differences.abandoned");

export function createListings(
  deps: ComparisonDeps,
  readResults: (clusterId: string) => readonly UnitResult[],
): Listings {
  const listings = new Map<string, Listing>();
  const discard = (listingId: string): void => {
    listings.get(listingId)?.stop(abandoned);
    clearTimeout(listings.get(listingId)?.idleTimer);
    listings.delete(listingId);
  };

  function start(cluster: Cluster, { only = [], isThrottled = true }: ListingRequest): string {
    const { clusterId } = cluster;
    if (deps.runner.isRecoveryActive(clusterId)) throw new RequestError("refused", recoveryRuns);
    const known = [...new Set(deps.comparisons.read(clusterId).differences.map(({ unit }) => unit))];
    const names = selectUnits(
      known.map((name) => ({ name })),
      only,
    ).map(({ name }) => name);
    if (names.length === 0 && known.length > 0)
      throw new RequestError("not-found", createMessage("verify/differences.no-match", { names: known.join(", ") }));
    const controller = createAbortController();
    const units: UnitListing[] = [];
    let stopReason: Message | null = null;
    const readAll = (): Promise<void> =>
      withUnits(deps, cluster, [], { isThrottled, signal: controller.signal }, async (plan, unitDeps) => {
        const pairs = names.map((name) => {
          const unit = plan.units.find((one) => one.name === name) ?? createGoneUnit(cluster, name);
          return [unit, openListing(unit, readResults(clusterId))] as const;
        });
        units.push(...pairs.map(([, listing]) => listing));
        for (const [unit, listing] of pairs.filter(([{ leader }]) => leader !== null))
          await listUnit(unit, listing, deps.differingPlaces.find(clusterId, unit.name), unitDeps);
      });
    const listingId = randomUUID();
    listings.set(listingId, {
      clusterId,
      units,
      ended: (names.length === 0 ? Promise.resolve() : readAll()).then(
        () => null,
        (error: unknown) => stopReason ?? explainStop(error, cluster),
      ),
      stop: (reason) => {
        stopReason ??= reason;
        controller.abort();
      },
      idleTimer: setTimeout(() => discard(listingId), maxIdleMs).unref(),
    });
    return listingId;
  }

  return {
    read: async (cluster, request) => {
      const listingId = request.listingId ?? start(cluster, request);
      const listing = listings.get(listingId);
      if (listing?.clusterId !== cluster.clusterId) throw new RequestError("not-found", abandoned);
      listing.idleTimer.refresh();
      // Another process may have started the recovery.
      if (deps.runner.isRecoveryActive(cluster.clusterId)) listing.stop(recoveryRuns);
      const failure = await Promise.race([listing.ended, pause(replyWithinMs, undefined, { ref: false })]);
      const units = listing.units.map(toListedUnit);
      if (failure === undefined) return { listingId, progress: measureProgress(listing.units), units };
      discard(listingId);
      if (failure !== null) throw new RequestError("unavailable", failure);
      return { listingId: null, progress: 1, units };
    },
    yieldToRecovery: (clusterId) => {
      for (const listing of listings.values()) if (listing.clusterId === clusterId) listing.stop(recoveryRuns);
    },
    close: () => [...listings.keys()].forEach(discard),
  };
}

function createGoneUnit({ members }: Cluster, name: string): DataUnit {
  return createSkippedUnit(name, 0, members, createMessage("verify/differences.unit-gone"));
}

/** An engine that validates a unit itself names no rows, so the verification's result is all there is to say. */
function openListing(unit: DataUnit, results: readonly UnitResult[]): UnitListing {
  const state = startUnit(unit);
  if (unit.leader !== null || state.members.length === 0) return { state, items: [] };
  const note = createMessage("verify/differences.no-rows");
  const unnamed = { ...state.result, copies: state.result.copies.map((copy) => ({ ...copy, note })) };
  return {
    state: { ...state, progress: 1, result: results.find(({ name }) => name === unit.name) ?? unnamed },
    items: [],
  };
}

function measureProgress(units: readonly UnitListing[]): number {
  return units.reduce((sum, { state }) => sum + state.progress, 0) / Math.max(1, units.length);
}
