import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import type { AnyEngine } from "../../engines/api/engine";
import type { EngineMemory } from "../../engines/api/parts/reading";
import { recallLastLeader } from "../../engines/shared/safety/last-leader";
import type { StateStore } from "../../base/store/state";

/** Keeps what engines have seen in earlier polls and cannot read from their clusters again, such as a vanished job. */
export interface EngineMemoryStore {
  note(clusterId: string, memory: EngineMemory): void;
  find(clusterId: string): unknown;
  /** Records the leader that another installation promoted, if its timeline is later than the recorded one. Returns true if so. */
  adoptLeader(clusterId: string, member: string, timeline: number | null): boolean;
}

export function openEngineMemoryStore(
  state: StateStore,
  kind: "engine-memory" | "events" | "ports",
): EngineMemoryStore {
  const records = state.openRecords<unknown>({
    kind,
    schema: z.unknown(),
    // The copy may name a leader that has been replaced since.
    afterRepair: (value) => (recallLastLeader(value) === null ? value : null),
  });
  /** This process trusts its own polls, because a command that polls once remembers less. */
  const latest = new Map<string, EngineMemory>();
  const find = (clusterId: string): unknown =>
    (latest.get(clusterId) ?? { value: records.find(clusterId) ?? undefined }).value;

  function note(clusterId: string, memory: EngineMemory): void {
    const value = memory.value ?? null;
    const isSaved = isDeepStrictEqual(value, find(clusterId) ?? null);
    const isRoutine = latest.get(clusterId)?.digest === memory.digest;
    latest.set(clusterId, memory);
    if (isSaved) return;
    if (isRoutine) records.renew(clusterId, value);
    else records.putSoon(clusterId, value);
  }

  return {
    note,
    find,
    adoptLeader: (clusterId, member, timeline) => {
      const isLater = (timeline ?? 0) > (recallLastLeader(find(clusterId))?.timeline ?? 0);
      if (isLater) note(clusterId, { value: { member, timeline }, digest: `adopted ${member} ${timeline}` });
      return isLater;
    },
  };
}

/** Wraps an engine that has a `remember` method, so that its snapshots are built with what it remembered last. */
export function addMemoryToSnapshots(engine: AnyEngine, findMemory: () => unknown): AnyEngine {
  return {
    ...engine,
    open: (use) =>
      engine.open((opened) => {
        if (opened.reading.remember === undefined) return use(opened);
        return use({
          ...opened,
          reading: {
            ...opened.reading,
            snapshot: (members) => {
              const memory = findMemory();
              return opened.reading.snapshot(members.map((one) => ({ ...one, memory })));
            },
          },
        });
      }),
  };
}
