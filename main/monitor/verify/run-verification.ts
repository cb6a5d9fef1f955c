import { setTimeout as pause } from "node:timers/promises";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { VerificationEstimate } from "../../../contract/model/verification";
import { LeaderChangedError, type DataIo, type DataPlan } from "../../engines/shared/verify/api";
import { getFailureReason, getMember } from "../../engines/shared/verify/units";
import { ValueUnavailableError } from "../../remote/probe/probe";
import { createServiceClient } from "../../remote/probe/wire/wire";
import { createDataIo, createHostLoadReader, describeWithoutData } from "./io";
import { resumeUnits, selectUnits, type VerificationRun } from "./run-state";
import { createThrottle } from "./throttle";
import { verifyUnit, type ChunkPlace, type UnitDeps } from "./verify-unit";
import { createWorkMeter } from "./work-meter";
import { getUserFacingMessage } from "../../base/ipc/user-facing-error";
import { createAbortController, openLastSnapshot, type ComparisonDeps } from "./deps";

/** Polls the cluster, and lends out sessions of their own. Closing them releases whatever they have locked. */
async function withDataIo<T>(
  deps: ComparisonDeps,
  { clusterId }: Cluster,
  use: (io: DataIo) => Promise<T>,
  signal = createAbortController().signal,
): Promise<T> {
  await deps.monitor.refresh(clusterId);
  const io = createDataIo({ ...deps, wire: createServiceClient(deps.passwords, deps.certificates) }, signal);
  try {
    return await use(io);
  } finally {
    io.closeSessions();
  }
}

function planData(deps: ComparisonDeps, cluster: Cluster, io: DataIo, only: readonly string[]): Promise<DataPlan> {
  return openLastSnapshot(deps, cluster, async (engine, snapshot) => {
    const plan = await engine.verify?.planData?.(snapshot, io);
    if (plan === undefined) throw new ValueUnavailableError(createMessage("verify/no-data"));
    const unmatched = only.find((pattern) => selectUnits(plan.units, [pattern]).length === 0);
    if (unmatched !== undefined)
      throw new ValueUnavailableError(createMessage("verify/no-match", { pattern: unmatched }));
    return { ...plan, units: selectUnits(plan.units, only) };
  });
}

async function readMissingGrants(deps: ComparisonDeps, cluster: Cluster, io: DataIo): Promise<Message[]> {
  try {
    return [
      ...((await openLastSnapshot(deps, cluster, (engine, snapshot) =>
        engine.verify?.listMissingGrants?.(snapshot, io),
      )) ?? []),
    ];
  } catch (error) {
    return [createMessage("verify/grant.unchecked"), getFailureReason(error)];
  }
}

export function listMissingGrants(deps: ComparisonDeps, cluster: Cluster): Promise<Message[]> {
  return withDataIo(deps, cluster, (io) => readMissingGrants(deps, cluster, io));
}

export function estimateVerification(
  deps: ComparisonDeps,
  cluster: Cluster,
  only: readonly string[],
): Promise<VerificationEstimate> {
  return withDataIo(deps, cluster, async (io) => {
    const { units, notes = [] } = await planData(deps, cluster, io, only);
    const read = units.filter(({ exemption }) => exemption === undefined);
    return {
      unitCount: read.length,
      sizeBytes: read.reduce((sum, unit) => sum + unit.sizeBytes, 0),
      transferBytes: read.reduce((sum, unit) => sum + (unit.transferBytes ?? 0), 0),
      notes: [...notes],
      missingGrants: await readMissingGrants(deps, cluster, io),
    };
  });
}

interface Pacing {
  readonly isThrottled: boolean;
  readonly signal: AbortSignal;
  readonly noteSlowdown?: (reason: Message | null) => void;
}

/** Lists the cluster's data, and lends out what comparing it takes. */
export function withUnits(
  deps: ComparisonDeps,
  cluster: Cluster,
  only: readonly string[],
  { isThrottled, signal, noteSlowdown }: Pacing,
  use: (plan: DataPlan, unitDeps: UnitDeps) => Promise<void>,
): Promise<void> {
  const compareUnits = async (unmetered: DataIo): Promise<void> => {
    const meter = createWorkMeter(
      unmetered.send,
      () => deps.clock.monotonicMs(),
      (node) => {
        const link = deps.access.node(node).state();
        return link.state === "ready" ? link.roundTripMs : 0;
      },
    );
    const io: DataIo = { ...unmetered, send: meter.send };
    const timing = {
      ...io,
      monotonicMs: () => deps.clock.monotonicMs(),
      pause: (ms: number): Promise<void> => {
        noteSlowdown?.(throttle.findSlowdown());
        return pause(ms, undefined, { signal });
      },
    };
    const readHostLoad = createHostLoadReader(io.send);
    const throttle = createThrottle({
      ...timing,
      meter,
      isThrottled,
      readLoad: (member) => readHostLoad(getMember(cluster.members, member).node),
    });
    await use(await planData(deps, cluster, io, only), { ...timing, throttle, lostMembers: new Map() });
  };
  return withDataIo(deps, cluster, compareUnits, signal);
}

/** Compares what is left of a run, and updates `run` as it goes. Rejects if it is aborted or cannot go on. */
export function continueVerification(
  deps: ComparisonDeps,
  cluster: Cluster,
  run: VerificationRun,
  signal: AbortSignal,
): Promise<void> {
  const pacing: Pacing = { isThrottled: run.isThrottled, signal, noteSlowdown: (reason) => (run.reason = reason) };
  return withUnits(deps, cluster, run.only, pacing, async ({ units, notes = [] }, unitDeps) => {
    const pairs = resumeUnits(units, run.units);
    run.notes = [...notes];
    run.units = pairs.map(([, state]) => state);
    for (const [unit, state] of pairs.filter(([, { members }]) => members.length > 0)) {
      state.result.checkedAt ??= deps.clock.nowMs();
      const places: ChunkPlace[] = [];
      await verifyUnit(unit, state, { ...unitDeps, noteDifference: ({ place }) => void places.push(place) });
      deps.differingPlaces.remember(cluster.clusterId, state.result, places);
    }
  });
}

export function explainStop(error: unknown, { name }: Cluster): Message {
  if (error instanceof LeaderChangedError) return createMessage("verify/stopped.leader-changed");
  return getUserFacingMessage(error) ?? describeWithoutData(error, name);
}
