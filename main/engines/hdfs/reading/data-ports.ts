// Tests the DataNodes' data ports from the active NameNode's host. Heartbeats go the other way, and do not show a blocked port.
import {
  type ConnectionOutcome,
  isPortBlocked,
  parseConnectionOutcomes,
} from "../../../remote/probe/parse/connection-outcomes";
import type { ConnectionTest, Probe } from "../../../remote/probe/probe";
import { parseAddress } from "../../shared/hadoop/configuration";
import { type NameNodeReading, getActiveStatus } from "./directories";
import type { ReportedDataNodeStatus } from "./name-node";

export type PortOutcomes = ReadonlyMap<string, ConnectionOutcome>;

const maxTestedNodes = 32;
/** Two heartbeats at the default interval. */
const maxSilenceMs = 6_000;

export function sendsHeartbeats({ isDead, silentMs }: ReportedDataNodeStatus): boolean {
  return !isDead && silentMs <= maxSilenceMs;
}

/** A client gives a block up when it cannot connect to one of its DataNodes. */
function countAbandonedBlocks(readings: NameNodeReading): number {
  return getActiveStatus(readings)?.clientCalls.methods.get("AbandonBlock")?.count ?? 0;
}

/** A DataNode that no client reaches gets no blocks, so the emptiest come first. */
function buildTest(readings: NameNodeReading): ConnectionTest {
  const emptiestFirst = (getActiveStatus(readings)?.dataNodes ?? [])
    .filter(sendsHeartbeats)
    .toSorted((one, other) => (one.blocks ?? 0) - (other.blocks ?? 0));
  return {
    kind: "connect",
    targets: emptiestFirst.slice(0, maxTestedNodes).map(({ address }) => parseAddress(address, 0)),
  };
}

/** A DataNode may log each test as an error, so there is none until a client has given up a block. */
export const dataPortsProbe: Probe<PortOutcomes> = {
  ask: { kind: "connect", targets: [] },
  buildQuery: buildTest,
  parse: parseConnectionOutcomes,
  isNeeded: (others) => countAbandonedBlocks(others) > 0,
  everyMs: 20_000,
  asked: "in-cycles",
  reuse: {
    forMs: 3_600_000,
    isUnchanged: ({ value }, now, before) =>
      ![...value.values()].some(isPortBlocked) && countAbandonedBlocks(now) === countAbandonedBlocks(before),
  },
};
