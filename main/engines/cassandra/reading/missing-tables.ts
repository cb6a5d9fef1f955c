import { createMessage } from "../../../../contract/i18n/message";
import type { Reading, Readings } from "../../../remote/probe/probe";
import { isTableUnavailable } from "./jmx-probes";
import type { CassandraProbes } from "./probes";

type NodeReadings = Readings<CassandraProbes>;

const knownGapCode = "cassandra/table-unavailable";

/** Returns true if the reading has no value only because this version or role lacks its virtual table. */
export const isKnownGap = (reading: Reading<unknown>): boolean =>
  reading.kind !== "value" && reading.reason.code === knownGapCode;

/**
 * Replaces the readings of virtual tables that the node's version lacks, or that the role may not read, with the same
 * values from JMX. If JMX failed too, its error becomes the reason.
 */
export function useJmxForUnreadTables(readings: NodeReadings): NodeReadings {
  const { local, ringByJmx, loadByJmx, hintFiles } = readings;
  // Prefer the hint files, because `system_views.pending_hints` omits the newest file.
  const hints = hintFiles.kind === "value" ? hintFiles : explainGap(readings.hints, "pending_hints");
  if (local.kind !== "value") return { ...readings, hints };
  const fillIn = <T, J extends { readonly hostId: string }>(
    table: Reading<T>,
    jmx: Reading<J>,
    select: (value: J) => T,
  ): Reading<T> => {
    if (!isTableUnavailable(table)) return table;
    if (jmx.kind !== "value") return jmx;
    const { value, evidence } = jmx;
    if (value.hostId === local.value.hostId) return { kind: "value", value: select(value), evidence };
    const reason = createMessage("cassandra/jmx-other-node", { member: evidence.node, hostId: value.hostId });
    return { kind: "not-there", reason, evidence };
  };
  return {
    ...readings,
    hints,
    repairs: explainGap(readings.repairs, "repairs"),
    gossip: fillIn(readings.gossip, ringByJmx, ({ gossip }) => gossip),
    options: fillIn(readings.options, ringByJmx, ({ options }) => options),
    pools: fillIn(readings.pools, loadByJmx, ({ pools }) => pools),
    tasks: fillIn(readings.tasks, loadByJmx, ({ tasks }) => tasks),
    // JMX counts dropped messages per node and not per peer.
    inbound: fillIn(readings.inbound, loadByJmx, ({ dropped }) => [{ address: local.value.address, dropped }]),
  };
}

function explainGap<T>(reading: Reading<T>, table: string): Reading<T> {
  return isTableUnavailable(reading)
    ? {
        kind: "not-there",
        reason: createMessage(knownGapCode, { table, node: reading.evidence.node }),
        evidence: reading.evidence,
      }
    : reading;
}
