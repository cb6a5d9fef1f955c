import type { PlanLookup } from "../../../api/recovery";
import type { LogPosition } from "../../../api/safety";
import { buildBinaryScanFilter } from "../../../shared/start/server-files/binary-scan";
import { filterFile, findLabelledNumbers, type ServerOnHost } from "../../../shared/start/server-files/read";

/** A leader without a quorum steps down after `syncLimit` ticks, which is 10 seconds in the sample configuration. */
const maxUnconfirmedMs = 120_000;

/**
 * The file has a header of 16 bytes. Each record is a checksum (8), a length (4), the session (8), a request number (4),
 * the zxid (8), the leader's time (8), the type (4), the body and one closing byte.
 *
 * The log does not say what was committed, but two things prove it. The same leader still proposed much later. Or the
 * record creates a session (type -10) that later wrote, because a client learns its session only from the commit.
 * Closing a session (-11) proves nothing, since the leader does that when it expires.
 */
const scanProgram = String.raw`BEGIN {
  for (position = 16; seek(position) && (size = bigEndian(8, 4)) >= 32; position += size + 13) {
    epoch = bigEndian(24, 4); counter = bigEndian(28, 4); time = bigEndian(34, 6)
    if (count && (epoch < epochs[count] || epoch == epochs[count] && counter < counters[count])) break
    if (wantedCounter && (epoch > wantedEpoch || epoch == wantedEpoch && counter >= wantedCounter)) {
      printf "found %.0f %.0f %.0f\n", epoch, counter, time; exit
    }
    if (!count || epoch != epochs[count]) oldest = count + 1
    epochs[++count] = epoch; counters[count] = counter; times[count] = time
    for (; times[oldest] < time - maxUnconfirmedMs; oldest++) if (oldest > confirmed) confirmed = oldest
    session = sprintf("%.0f %.0f", bigEndian(12, 4), bigEndian(16, 4)); type = byte(43) - 256
    if (type == -10) created[session] = count
    else if (type != -11 && created[session] > confirmed && times[created[session]] < time) confirmed = created[session]
  }
  if (count) printf "last %.0f %.0f %.0f\n", epochs[count], counters[count], times[count]
  if (confirmed) printf "confirmed %.0f %.0f %.0f\n", epochs[confirmed], counters[confirmed], times[confirmed]
}`;

export interface Transaction {
  /** The epoch and the counter. */
  readonly zxid: LogPosition;
  /** The leader's timestamp is the same on all servers, so it tells two transactions with one zxid apart. */
  readonly timeMs?: number | undefined;
}

type ScanResult = Readonly<Record<"last" | "confirmed" | "found", Transaction | undefined>>;

/**
 * Finds the last transaction of a log file and the last one that is proven to be committed or, with `wanted`, the first
 * one at or after that zxid. Returns null if the file cannot be read.
 */
export function scanTransactionLog(
  server: ServerOnHost,
  lookUp: PlanLookup,
  path: string,
  wanted: LogPosition = [],
): ScanResult | null {
  const [wantedEpoch = 0, wantedCounter = 0] = wanted;
  const file = filterFile(
    server,
    lookUp,
    path,
    buildBinaryScanFilter(scanProgram, { wantedEpoch, wantedCounter, maxUnconfirmedMs }),
  );
  const find = (label: string): Transaction | undefined => {
    const numbers = findLabelledNumbers(file, label);
    return numbers && { zxid: numbers.slice(0, 2), timeMs: numbers[2] };
  };
  return file.kind === "read" ? { last: find("last"), confirmed: find("confirmed"), found: find("found") } : null;
}
