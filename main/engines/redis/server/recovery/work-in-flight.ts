import { parseRedisInfoFields } from "../../../../remote/probe/parse/redis-info";
import { parseRedisMap } from "../../../../remote/probe/parse/redis-lists";
import { parseStringReply } from "../../../../remote/probe/parse/redis-reply";
import type { PlanLookup } from "../../../api/recovery";
import type { Interruption, WorkInFlight, WorkReading } from "../../../api/work-in-flight";
import { createRedisCommandProbe, type RedisServer } from "../model/server";

interface RunningSave {
  readonly ageSeconds: number;
  readonly changeCount: number;
  readonly lastSavedAtSeconds: number;
  /** By the server's clock. Null before Redis 6.2. */
  readonly nowSeconds: number | null;
}

/**
 * Lists the downloads by `redis-cli --rdb`, which connects as a replica without a port, and a BGSAVE that a client asked for.
 * Every server drops its replicas when the replication ID changes, but only a stop ends a save.
 */
export function readRedisWork(
  server: RedisServer | null,
  { kind }: Interruption,
  lookUp: PlanLookup,
): readonly WorkReading[] {
  if (server?.info.kind !== "value") return [];
  const receivers = (server.info.value.replication?.replicas ?? []).filter(({ state }) => state !== "online");
  const downloads = receivers
    .filter(({ port }) => port === 0)
    .map(({ host }): WorkInFlight => ({ kind: "backup", name: `redis-cli --rdb, ${host}`, ageMs: null }));
  // A save that runs while a receiver waits is for that receiver.
  if (kind !== "stop" || receivers.length > 0) return [{ kind: "value", value: downloads }];
  return server.info.value.persistence?.isSaving === true ? [readRequestedSave(server, lookUp)] : [];
}

/** Redis does not say who began a save. One that began while no save point was due must have been asked for. */
function readRequestedSave({ node, memberConfig }: RedisServer, lookUp: PlanLookup): WorkReading {
  const save = lookUp(node, createRedisCommandProbe(memberConfig, ["INFO"], parseRunningSave));
  const points = lookUp(node, createRedisCommandProbe(memberConfig, ["CONFIG", "GET", "save"], parseSavePoints));
  if (save?.kind !== "value") return save;
  if (save.value === null) return { kind: "value", value: [] };
  if (points?.kind !== "value") return points;
  const { ageSeconds, changeCount, lastSavedAtSeconds, nowSeconds } = save.value;
  const waitedSeconds = (nowSeconds ?? save.evidence.takenAt / 1_000) - ageSeconds - lastSavedAtSeconds;
  const wasDue = points.value.some((point) => waitedSeconds >= point.seconds && changeCount >= point.changeCount);
  return { kind: "value", value: wasDue ? [] : [{ kind: "backup", name: "BGSAVE", ageMs: ageSeconds * 1_000 }] };
}

function parseRunningSave(text: string): RunningSave | null {
  const fields = parseRedisInfoFields(parseStringReply("INFO", text));
  if (fields.number("rdb_bgsave_in_progress") === 0) return null;
  const nowMicroseconds = fields.maybeNumber("server_time_usec");
  return {
    ageSeconds: fields.number("rdb_current_bgsave_time_sec"),
    changeCount: fields.number("rdb_changes_since_last_save"),
    lastSavedAtSeconds: fields.number("rdb_last_save_time"),
    nowSeconds: nowMicroseconds === null ? null : nowMicroseconds / 1e6,
  };
}

/** `["save","3600 1 300 100"]` */
function parseSavePoints(text: string): readonly { readonly seconds: number; readonly changeCount: number }[] {
  const pairs = (parseRedisMap("CONFIG GET save", text).get("save") ?? "").matchAll(/(\d+) (\d+)/g);
  return [...pairs].map(([, seconds, changes]) => ({ seconds: Number(seconds), changeCount: Number(changes) }));
}
