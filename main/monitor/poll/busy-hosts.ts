// Recognizes a poll that has gaps only because a host was busy.
import type { EvidenceId } from "../../../contract/model/metric";
import type { ProbeResultWithRawResponse } from "../../remote/probe/probe";

type Results = ReadonlyMap<EvidenceId, ProbeResultWithRawResponse>;

function hasTimedOut(result: ProbeResultWithRawResponse | undefined): boolean {
  return result?.reading.kind === "failed" && result.reading.reason.code === "ssh/deadline";
}

/**
 * Returns true if a reading has newly timed out, although every host answered something. A lost host, or a reading that
 * keeps timing out, is a fault, and another poll would only delay its recovery.
 */
export function wasHostBusy(taken: Results, before: Results | undefined): boolean {
  if (![...taken].some(([id, result]) => hasTimedOut(result) && !hasTimedOut(before?.get(id)))) return false;
  const readings = [...taken.values()].map(({ reading }) => reading);
  const answering = new Set(readings.filter(({ kind }) => kind === "value").map(({ evidence }) => evidence.node));
  return readings.every(({ evidence }) => answering.has(evidence.node));
}
