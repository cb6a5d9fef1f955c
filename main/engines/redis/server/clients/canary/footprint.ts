// Takes the canary's key, changes and commands out of what a server reports.
import { createMessage } from "../../../../../../contract/i18n/message";
import type { RedisInfo } from "../../../../../remote/probe/parse/redis-info";
import { isArrayReply, parseRedisReplyOrThrow, parseStringReply } from "../../../../../remote/probe/parse/redis-reply";
import { ParseError, ValueUnavailableError } from "../../../../../remote/probe/probe";
import type { Probe, Probes, Reading, Readings, RedisCall, RedisLogin } from "../../../../../remote/probe/probe";
import { canaryName } from "../../../../api/clients";
import { subtractTotals, type CommandTotals } from "../../activity/commands";
import { isCanaryKey } from "./scripts";

/** What the canary's last write on a master noted about the unsaved changes. */
export interface CanaryTally {
  readonly run: string;
  readonly savedAtMs: number;
  readonly ownCount: number;
  readonly duringSaveCount: number;
  readonly clientCount: number;
}

export interface FootprintProbes {
  /** The number of the canary's keys. It is read only if a server may have no other. */
  readonly canaryKeyCount: Probe<number>;
  readonly canaryTally: Probe<CanaryTally>;
}

/** Returns the canary's key on a master, given its other readings. */
export type KeyFinder = (others: Readings<Probes>) => string | null;

/** A shard has more than one only after a resharding. */
const maxCanaryKeys = 3;

function getValue<T>(readings: Partial<Readings<Probes>> | undefined, name: string): T | undefined {
  const reading = readings?.[name];
  return reading?.kind === "value" ? (reading.value as T) : undefined;
}

/** Neither probe is a script, which a pause of writes would hold up together with the poll. */
export function createFootprintProbes(login: RedisLogin, deadlineMs: number, findKey: KeyFinder): FootprintProbes {
  const ask = (...command: RedisCall["command"]): RedisCall => ({ kind: "redis", login, command });
  return {
    canaryKeyCount: {
      ask: ask("SCAN", "0", "MATCH", `${canaryName}*`, "COUNT", "1000"),
      parse: parseKeyCount,
      deadlineMs,
      isNeeded: (others) => {
        const keyCount = getValue<RedisInfo>(others, "info")?.keyCount ?? 0;
        return keyCount > 0 && keyCount <= maxCanaryKeys;
      },
    },
    canaryTally: {
      ask: ask("GETRANGE", canaryName, "0", "99"),
      buildQuery: (others) => ask("GETRANGE", findKey(others) ?? canaryName, "0", "99"),
      parse: parseTally,
      deadlineMs,
      isNeeded: (others, before) => {
        if (getValue<RedisInfo>(others, "info")?.replication?.role !== "master" || findKey(others) === null)
          return false;
        const [now, then] = [others, before].map((one) => getValue<readonly CommandTotals[]>(one, "commands"));
        return (
          getValue(before, "canaryTally") !== undefined || countCanaryCalls(subtractTotals(now ?? [], then ?? [])) > 0
        );
      },
    },
  };
}

/** `["0",["evenkeel_canary"]]` */
function parseKeyCount(text: string): number {
  const reply = parseRedisReplyOrThrow("the canary's keys", text);
  const keys = isArrayReply(reply) ? reply[1] : undefined;
  if (keys === undefined || !isArrayReply(keys)) throw new ParseError("the canary's keys", text);
  return new Set(keys.filter((key) => typeof key === "string" && isCanaryKey(key))).size;
}

/** `"evenkeel 9f2c01ab 1798910000 41 0 7 . 5be1c3d0-1798910041000 …"` */
export function parseTally(text: string): CanaryTally {
  const [, run, ...numbers] =
    /^evenkeel (\w+) (\d+) (\d+) (\d+) (\d+) /.exec(parseStringReply("the canary's key", text)) ?? [];
  if (run === undefined)
    throw new ValueUnavailableError(createMessage("access/canary.object-missing", { name: canaryName }));
  const [savedAt = 0, ownCount = 0, duringSaveCount = 0, clientCount = 0] = numbers.map(Number);
  return { run, savedAtMs: savedAt * 1_000, ownCount, duringSaveCount, clientCount };
}

/** A server that holds nothing but the canary's key is empty, or a restart without data would go unnoticed. */
export function omitCanaryKeys(info: Reading<RedisInfo>, count: Reading<number> | undefined): Reading<RedisInfo> {
  if (info.kind !== "value" || count?.kind !== "value" || count.value === 0) return info;
  return { ...info, value: { ...info.value, keyCount: Math.max(0, info.value.keyCount - count.value) } };
}

/** The key is read after INFO and may count a write more, so the clients' changes that it has noted itself count at least. */
export function countClientChanges({ runId, persistence }: RedisInfo, tally: CanaryTally | null): number | undefined {
  if (persistence === null || tally === null || !runId.startsWith(tally.run)) return persistence?.changesSinceSave;
  const { changesSinceSave, lastSavedAt } = persistence;
  if (lastSavedAt > tally.savedAtMs) return Math.max(0, changesSinceSave - tally.duringSaveCount);
  return lastSavedAt < tally.savedAtMs
    ? tally.clientCount
    : Math.max(tally.clientCount, changesSinceSave - tally.ownCount);
}

/** Each of the canary's requests is one EVAL, which calls SUBSTR once. */
export function countCanaryCalls(recent: readonly CommandTotals[]): number {
  const count = (name: string): number => recent.find((one) => one.name === name)?.requests ?? 0;
  return Math.min(count("SUBSTR"), count("EVAL"));
}

/** One of the canary's commands takes less than this. Any further time is the clients'. */
const maxCallMs = 0.5;

/** `ownCounts` says how many calls of each command are at most the canary's. */
export function omitCalls(
  recent: readonly CommandTotals[],
  ownCounts: Readonly<Record<string, number>>,
): readonly CommandTotals[] {
  return recent.flatMap((one) => {
    const ownCount = ownCounts[one.name] ?? 0;
    const requests = one.requests - ownCount;
    if (requests <= 0) return [];
    const ownMs = ownCount * Math.min(maxCallMs, one.busyMs / one.requests);
    const [failed, rejected] = [Math.min(one.failed, requests), Math.min(one.rejected, requests)];
    return { ...one, requests, busyMs: one.busyMs - ownMs, failed, rejected };
  });
}
