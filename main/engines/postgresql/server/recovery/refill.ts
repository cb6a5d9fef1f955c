// What a base backup needs from its source and its target. A plan checks it before it discards any data.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { ParseError, type Probe, type Reading } from "../../../../remote/probe/probe";
import { loadScript } from "../../../../remote/ssh/script";
import type { PlanLookup } from "../../../api/recovery";
import { findContainer, mapPathToHost } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import type { PostgresqlEngineId } from "../messages";
import type { ServerParameters } from "../reading/parameters";

interface CopyEnd {
  readonly member: string;
  readonly node: string;
  readonly parameters: Reading<ServerParameters>;
  readonly memberConfig: {
    readonly settings: { readonly dataDirectory: string; readonly control: string; readonly account: string };
  };
}

export interface Refill {
  readonly engine: PostgresqlEngineId;
  readonly source: CopyEnd;
  readonly target: CopyEnd;
  /** True if the target's data is deleted before the copy, so that its space can be used. */
  readonly deletesFirst: boolean;
  /** The source's WAL senders for servers other than the target. */
  readonly otherSenderCount: number;
}

interface DataSizes {
  readonly tableBytes: number;
  readonly allBytes: number;
  readonly freeBytes: number;
}

const script = loadScript(new URL("../reading/measure-data.sh", import.meta.url));
/** pg_basebackup reads the files through one connection and the WAL through another. */
export const sendersPerCopy = 2;

export function listRefillBlockers(refill: Refill, lookUp: PlanLookup): readonly Message[] {
  return [...listSenderBlockers(refill), ...listSpaceBlockers(refill, lookUp)];
}

function listSenderBlockers({ engine, source, otherSenderCount }: Refill): readonly Message[] {
  const limit = source.parameters.kind === "value" ? source.parameters.value["max_wal_senders"] : undefined;
  const needed = otherSenderCount + sendersPerCopy;
  if (limit === undefined || Number(limit) >= needed) return [];
  return [createMessage(`${engine}/refill.no-senders`, { source: source.member, limit, needed })];
}

/** Without both sizes, only a copy that keeps the old data until it is complete may go ahead. */
function listSpaceBlockers({ engine, source, target, deletesFirst }: Refill, lookUp: PlanLookup): readonly Message[] {
  const { member, node } = target;
  const [from, to] = [source, target].map((end) => lookUp(end.node, createSizesProbe(end)));
  if (from == null || to == null) return [];
  if (from.kind !== "value" || to.kind !== "value") {
    const reasons = [from, to].flatMap((one) => (one.kind === "value" ? [] : [one.reason]));
    return deletesFirst ? [createMessage(`${engine}/refill.space-unknown`, { member }), ...reasons] : [];
  }
  const neededBytes = from.value.tableBytes;
  const roomBytes = to.value.freeBytes + (deletesFirst ? to.value.allBytes : 0);
  if (roomBytes >= neededBytes) return [];
  return [createMessage(`${engine}/refill.no-space`, { source: source.member, node, neededBytes, roomBytes })];
}

function createSizesProbe({ memberConfig: { settings } }: CopyEnd): Probe<DataSizes> {
  const control = parseServiceControl(settings.control);
  const argv = [
    "/bin/sh",
    "-c",
    script,
    "sh",
    mapPathToHost(control, settings.dataDirectory) || "/nonexistent",
  ] as const;
  const runAs = findContainer(control) === null ? settings.account : "root";
  return { ask: { kind: "run", command: { argv, runAs } }, parse: parseDataSizes, deadlineMs: 60_000 };
}

/** Parses the lines `tables 22180`, `all 71904` and `free 402112`. */
function parseDataSizes(text: string): DataSizes {
  const [, tables, all, free] = /^tables (\d+)\nall (\d+)\nfree (\d+)$/m.exec(text) ?? [];
  if (tables === undefined) throw new ParseError("the size of the data directory", text);
  return { tableBytes: Number(tables) * 1024, allBytes: Number(all) * 1024, freeBytes: Number(free) * 1024 };
}
