import type { Interruption, WorkReading } from "../../../api/work-in-flight";
import { findNode, isServingClients, type CassandraSnapshot } from "../../snapshot";
import { isTableUnavailable } from "../../reading/jmx-probes";

/** A stream fails with either of its nodes. A snapshot only makes hard links, so none is in flight for long. */
export function readWorkInFlight(snapshot: CassandraSnapshot, { member }: Interruption): readonly WorkReading[] {
  const node = findNode(snapshot, member);
  if (node === null || !isServingClients(node)) return [];
  const { streams } = node.readings;
  // The table exists from Cassandra 4.1.
  if (isTableUnavailable(streams)) return [];
  if (streams.kind !== "value") return [streams];
  const running = streams.value.filter(({ isOver }) => !isOver);
  return [{ kind: "value", value: running.map(({ operation }) => ({ kind: "job", name: operation, ageMs: null })) }];
}
