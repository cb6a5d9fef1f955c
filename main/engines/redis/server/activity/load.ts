import { createMessage } from "../../../../../contract/i18n/message";
import type { LoadTable } from "../../../../../contract/model/balance";
import { isArrayReply, parseRedisReplyOrThrow, parseStringReply } from "../../../../remote/probe/parse/redis-reply";
import { ParseError } from "../../../../remote/probe/probe";
import type { LoadReader } from "../../../api/load-reader";
import { readLargestKeys } from "./largest-key";
import { createRedisCommandProbe } from "../model/server";
import type { RedisServerConfig } from "../settings";
import { buildLoadTable, buildRateTable, sampleCounterRates } from "../../../shared/load/load-table";

/** Parses lines such as `cmdstat_get:calls=21,usec=175,usec_per_call=8.33`. */
function parseCommandCalls(text: string): ReadonlyMap<string, number> {
  const lines = parseStringReply("INFO commandstats", text).matchAll(/^cmdstat_(\S+?):calls=(\d+)/gm);
  return new Map([...lines].map(([, name = "", calls]) => [name.toUpperCase().replace("|", " "), Number(calls)]));
}

export async function readRedisLoad(
  memberConfig: RedisServerConfig,
  reader: LoadReader,
): Promise<readonly LoadTable[]> {
  // Redis lists a command only after its first call.
  const rates = await sampleCounterRates(
    reader,
    createRedisCommandProbe(memberConfig, ["INFO", "commandstats"], parseCommandCalls),
    0,
  );
  // The rates are sampled first, because the calls of the scan would lead them.
  return [
    await readLargestKeys(memberConfig, reader),
    buildRateTable(createMessage("load/commands"), rates, ["load/column.command", "load/column.calls"]),
  ];
}

/** Each count takes constant time. A script saves 16,384 round trips, and touches no key. */
const slotCountsScript =
  "local n = {} for s = 0, 16383 do n[s + 1] = redis.call('CLUSTER', 'COUNTKEYSINSLOT', s) end return n";

function parseSlotCounts(text: string): readonly { readonly slot: number; readonly keyCount: number }[] {
  const reply = parseRedisReplyOrThrow("the keys of each slot", text);
  if (!isArrayReply(reply) || !reply.every((one) => typeof one === "number"))
    throw new ParseError("the keys of each slot", text);
  return reply.map((keyCount, slot) => ({ slot, keyCount }));
}

export async function readRedisClusterLoad(
  memberConfig: RedisServerConfig,
  reader: LoadReader,
): Promise<readonly LoadTable[]> {
  // The command rates are sampled first, because the script's own calls would lead them.
  const others = await readRedisLoad(memberConfig, reader);
  const countKeys = (command: string) =>
    reader.read(createRedisCommandProbe(memberConfig, [command, slotCountsScript, "0"], parseSlotCounts));
  const readOnly = await countKeys("EVAL_RO");
  // EVAL_RO exists from Redis 7.0.
  const slots = readOnly.kind === "not-there" ? await countKeys("EVAL") : readOnly;
  const total = slots.kind === "value" ? slots.value.reduce((sum, { keyCount }) => sum + keyCount, 0) : 0;
  return [
    buildLoadTable(createMessage("load/slots"), slots, ({ keyCount }) => keyCount, [
      ["load/column.slot", "text", ({ slot }) => String(slot)],
      ["load/column.keys", "count", ({ keyCount }) => keyCount],
      ["load/column.share", "ratio", ({ keyCount }) => keyCount / total],
    ]),
    ...others,
  ];
}
