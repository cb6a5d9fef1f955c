// The time and the failures of the clients' commands.
import { parseStringReply } from "../../../../remote/probe/parse/redis-reply";
import { ParseError } from "../../../../remote/probe/probe";

export interface CommandTotals {
  readonly name: string;
  readonly requests: number;
  readonly busyMs: number;
  readonly failed: number;
  /** The part of `failed` that was refused before it ran. */
  readonly rejected: number;
}

/** What Evenkeel, other monitors, replicas and sentinels send, and what clients send to set up a connection. */
const administrativeCommand =
  /^(?:ACL|AUTH|CLIENT|CLUSTER|COMMAND|CONFIG|HELLO|INFO|LATENCY|MEMORY|MODULE|PING|P?SYNC|PUBSUB|READONLY|REPLCONF|ROLE|SELECT|SLOWLOG)(?: |$)/;

export function isClientCommand({ name }: Pick<CommandTotals, "name">): boolean {
  return !administrativeCommand.test(name);
}

/**
 * Parses the reply to INFO commandstats. Redis 6.2 added the last two fields, and 7.0 the subcommands.
 * ```
 * cmdstat_config|get:calls=21,usec=175,usec_per_call=8.33,rejected_calls=0,failed_calls=0
 * ```
 */
export function parseCommandTotals(text: string): readonly CommandTotals[] {
  const reply = parseStringReply("INFO commandstats", text);
  if (!reply.startsWith("# Commandstats")) throw new ParseError("INFO commandstats", reply);
  const lines = reply.matchAll(
    /^cmdstat_(\S+?):calls=(\d+),usec=(\d+)(?:.*rejected_calls=(\d+),failed_calls=(\d+))?/gm,
  );
  return [...lines].map(([, name = "", calls, microseconds, rejected = 0, failed = 0]) => ({
    name: name.toUpperCase().replace("|", " "),
    requests: Number(calls) + Number(rejected),
    busyMs: Number(microseconds) / 1_000,
    failed: Number(rejected) + Number(failed),
    rejected: Number(rejected),
  }));
}

/** Lists the commands that ran between two readings. */
export function subtractTotals(
  now: readonly CommandTotals[],
  before: readonly CommandTotals[],
): readonly CommandTotals[] {
  const earlier = new Map(before.map((one) => [one.name, one]));
  return now.flatMap((one) => {
    const subtract = (field: Exclude<keyof CommandTotals, "name">): number =>
      one[field] - (earlier.get(one.name)?.[field] ?? 0);
    if (subtract("requests") <= 0) return [];
    const [requests, busyMs] = [subtract("requests"), subtract("busyMs")];
    return { name: one.name, requests, busyMs, failed: subtract("failed"), rejected: subtract("rejected") };
  });
}

export function sumTotals(commands: readonly CommandTotals[], field: Exclude<keyof CommandTotals, "name">): number {
  return commands.reduce((sum, one) => sum + one[field], 0);
}

/** A library tries HELLO and two CLIENT SETINFO on each new connection, and does without them on an older server. */
const handshakeCommandCount = 3;
/**
 * Monitors and health checks send fewer invalid commands than this between two polls. Evenkeel is one of them, on a server whose
 * commands are renamed.
 */
export const minInvalidCount = 20;

/** Redis counts a command that it does not know only as an error, so those are the errors that no command accounts for. */
export function countUnknownCommands(
  recent: readonly CommandTotals[],
  added: { readonly errors: number; readonly connections: number },
): number {
  const failedCount = sumTotals(recent, "failed");
  // CONFIG RESETSTAT lowers the counters, and subtracting a decrease would invent errors.
  if (added.connections < 0 || failedCount < 0) return 0;
  const count = added.errors - failedCount - handshakeCommandCount * added.connections;
  return count < minInvalidCount ? 0 : count;
}
