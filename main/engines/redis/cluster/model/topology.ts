import { parseStringReply } from "../../../../remote/probe/parse/redis-reply";
import { ParseError } from "../../../../remote/probe/probe";

/** An inclusive range of hash slots. */
export interface SlotRange {
  readonly from: number;
  readonly to: number;
}

/** A slot whose migration is in progress or was left unfinished. */
export interface UnfinishedSlotMigration {
  readonly slot: number;
  readonly direction: "migrating" | "importing";
  /** The node at the other end of the migration. */
  readonly peerId: string;
}

/** One entry of a node's CLUSTER NODES output, which describes a peer or the node itself. */
export interface ClusterNodesEntry {
  readonly id: string;
  readonly host: string;
  readonly port: number;
  /** The port on which the nodes talk to each other. */
  readonly busPort: number;
  /** The host name that the node announces, or an empty string. */
  readonly hostName: string;
  readonly isMyself: boolean;
  readonly role: "master" | "replica";
  /**
   * `suspected` is the `fail?` flag: the reporting node cannot reach this node. `agreed` is the `fail` flag: a majority
   * of masters consider it down.
   */
  readonly failure: "none" | "suspected" | "agreed";
  readonly flags: readonly string[];
  readonly masterId: string | null;
  readonly configEpoch: number;
  /**
   * When the reporting node last received a pong from this node, in milliseconds on the reporting node's clock. 0 means
   * never.
   */
  readonly lastContactAt: number;
  readonly isLinked: boolean;
  readonly ranges: readonly SlotRange[];
  readonly openSlots: readonly UnfinishedSlotMigration[];
}

export const slotCount = 16_384;

/**
 * Parses CLUSTER NODES output such as:
 * ```
 * f796969b9e4c6235312c9ec63f90d6557de70fe2 10.77.0.13:6379@16379 myself,master - 0 1795471834000 17 connected 10923-16383 [100-<-c3d37cc6…]
 * d66f2e8a5e8376893b07171b6d6855d406f83dad 10.77.0.14:6379@16379,r4 slave,fail? f796969b… 1795471834578 1795471834578 17 disconnected
 * ```
 * A node flagged `noaddr` has an empty address (`:0@0`). Since Redis 7.0, a host name may follow the address after a
 * comma.
 */
export function parseClusterNodes(text: string): readonly ClusterNodesEntry[] {
  const lines = parseStringReply("CLUSTER NODES", text)
    .split("\n")
    .filter((line) => line !== "");
  const nodes = lines.map(parseNodeLine);
  if (nodes.filter(({ isMyself }) => isMyself).length !== 1)
    throw new ParseError("CLUSTER NODES does not have exactly one line marked myself", text);
  return nodes;
}

function parseNodeLine(line: string): ClusterNodesEntry {
  const [id = "", address = "", flagText = "", masterId = "", , lastContactAt = "", epoch = "", link = "", ...slots] =
    line.split(" ");
  const addressMatch = /^(.*):(\d+)@(\d+)(?:,([^,]*))?/.exec(address);
  if (!/^[0-9a-f]{40}$/.test(id) || addressMatch === null || !/^\d+$/.test(epoch) || !/^\d+$/.test(lastContactAt))
    throw new ParseError("a line of CLUSTER NODES", line);
  const flags = flagText.split(",");
  if (
    !flags.includes("master") &&
    !flags.includes("slave") &&
    !flags.includes("noflags") &&
    !flags.includes("handshake")
  )
    throw new ParseError("the flags in a line of CLUSTER NODES", line);
  return {
    id,
    host: addressMatch[1] ?? "",
    port: Number(addressMatch[2]),
    busPort: Number(addressMatch[3]),
    hostName: addressMatch[4] ?? "",
    isMyself: flags.includes("myself"),
    role: flags.includes("slave") ? "replica" : "master",
    failure: flags.includes("fail") ? "agreed" : flags.includes("fail?") ? "suspected" : "none",
    flags,
    masterId: masterId === "-" ? null : masterId,
    configEpoch: Number(epoch),
    lastContactAt: Number(lastContactAt),
    isLinked: link === "connected",
    ranges: slots.filter((slot) => !slot.startsWith("[")).map((slot) => parseSlotRange(slot, line)),
    openSlots: slots.filter((slot) => slot.startsWith("[")).map((slot) => parseOpenSlot(slot, line)),
  };
}

/** Parses a range such as `0-5460` or `100`. */
function parseSlotRange(text: string, line: string): SlotRange {
  const found = /^(\d+)(?:-(\d+))?$/.exec(text);
  const from = Number(found?.[1]);
  const to = Number(found?.[2] ?? found?.[1]);
  if (found === null || from > to || to >= slotCount) throw new ParseError(`the slots ${text} in CLUSTER NODES`, line);
  return { from, to };
}

/** Parses a migrating slot, `[100->-f796969b…]`, or an importing slot, `[100-<-c3d37cc6…]`. */
function parseOpenSlot(text: string, line: string): UnfinishedSlotMigration {
  const found = /^\[(\d+)-([<>])-([0-9a-f]{40})\]$/.exec(text);
  if (found === null) throw new ParseError(`the open slot ${text} in CLUSTER NODES`, line);
  return {
    slot: Number(found[1]),
    direction: found[2] === ">" ? "migrating" : "importing",
    peerId: found[3] ?? "",
  };
}

export function countSlots(ranges: readonly SlotRange[]): number {
  return ranges.reduce((sum, { from, to }) => sum + to - from + 1, 0);
}

/** Formats ranges as, for example, `0-5460, 7000`. */
export function formatSlotRanges(ranges: readonly SlotRange[]): string {
  return ranges.map(({ from, to }) => (from === to ? String(from) : `${from}-${to}`)).join(", ");
}

export const allHashSlotRanges: readonly SlotRange[] = [{ from: 0, to: slotCount - 1 }];

/**
 * Removes the `taken` slots from the ranges. This runs on every poll, so it works on ranges and not on individual
 * slots.
 */
export function subtractSlotRanges(ranges: readonly SlotRange[], taken: readonly SlotRange[]): readonly SlotRange[] {
  return taken.reduce(
    (left, { from, to }) =>
      left.flatMap((one) =>
        [
          { from: one.from, to: Math.min(one.to, from - 1) },
          { from: Math.max(one.from, to + 1), to: one.to },
        ].filter((part) => part.from <= part.to),
      ),
    ranges,
  );
}

/** Returns the slots that satisfy the predicate, as sorted ranges. */
export function findMatchingSlotRanges(predicate: (slot: number) => boolean): readonly SlotRange[] {
  const ranges: SlotRange[] = [];
  for (let slot = 0; slot < slotCount; slot += 1) {
    if (!predicate(slot)) continue;
    const last = ranges.at(-1);
    if (last?.to === slot - 1) ranges[ranges.length - 1] = { from: last.from, to: slot };
    else ranges.push({ from: slot, to: slot });
  }
  return ranges;
}

/** Returns the owner ID of each slot. If several owners list the same slot, the first one wins. */
export function buildSlotOwnerTable(
  owners: readonly { readonly id: string; readonly ranges: readonly SlotRange[] }[],
): readonly (string | null)[] {
  const table: (string | null)[] = Array.from({ length: slotCount }, () => null);
  for (const { id, ranges } of owners)
    for (const { from, to } of ranges) for (let slot = from; slot <= to; slot += 1) table[slot] ??= id;
  return table;
}
