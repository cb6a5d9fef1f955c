// The commands that the canary, and the readings about it, have sent to a server since the previous poll.
import type { Reading } from "../../../../../remote/probe/probe";
import { subtractTotals, type CommandTotals } from "../../activity/commands";
import type { RedisServer } from "../../model/server";
import { countCanaryCalls } from "./footprint";

export function listRecentCommands({
  work: { commands },
  workBefore: { commands: before },
}: RedisServer): readonly CommandTotals[] {
  return commands?.kind === "value" && before?.kind === "value" ? subtractTotals(commands.value, before.value) : [];
}

/** A command that an ACL has refused is in the statistics too. */
function countSent(reading: Reading<unknown> | undefined): number {
  return reading?.kind === "value" || reading?.reason.code === "wire/permission-denied" ? 1 : 0;
}

/** A replica gets the writes without the script, so the busiest of `servers` bounds their number. Each follows a read. */
export function countOwnCommands(server: RedisServer, servers: readonly RedisServer[] = [server]) {
  const countCalls = (one: RedisServer): number => countCanaryCalls(listRecentCommands(one));
  const callCount = countCalls(server);
  const mostCalls = Math.max(...servers.map(countCalls));
  return {
    EVAL: callCount,
    SUBSTR: callCount,
    SETRANGE: mostCalls === 0 ? 0 : Math.ceil(mostCalls / 2) + 1,
    GETRANGE: countSent(server.work.canaryTally),
    SCAN: countSent(server.work.canaryKeyCount),
  };
}

/** A read takes three commands, with its INFO, and every other request is a write with one more. */
export function measureOwnCommandRate(server: RedisServer): number {
  const elapsedMs = (server.work.commands?.evidence.takenAt ?? 0) - (server.workBefore.commands?.evidence.takenAt ?? 0);
  return elapsedMs > 0 ? Math.round((countOwnCommands(server).EVAL * 3.5 * 1_000) / elapsedMs) : 0;
}
