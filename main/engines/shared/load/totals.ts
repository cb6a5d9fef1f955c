// The parts of the findings that belong to no engine, and helpers for the readers of all engines.
import { readFacts } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { groupBy } from "../../../../contract/logic/lists";
import { divideTotal } from "../../../../contract/logic/parts";
import { refusesClients } from "../../../../contract/logic/service";
import type { LogErrorFacts, SlownessFacts } from "../../../../contract/model/finding-facts";
import type { Finding } from "../../../../contract/model/health";
import type { MetricUnit } from "../../../../contract/model/metric";
import type { Breakdown, Part } from "../../../../contract/model/parts";
import type { Reading } from "../../../remote/probe/probe";
import type { CommonFinding } from "../../api/findings";
import type { DeclaredParts, PartsReader, TotalOf, TotalsTable } from "../../api/totals";
import { readClientConnections, readClientTraffic } from "./client-sockets";

type CommonTotals = Record<TotalOf<CommonFinding>, DeclaredParts<unknown>> &
  Partial<Record<CommonFinding, DeclaredParts<unknown>>>;

/** Limits a reader to the logged errors that clients get. Most errors in a log concern no client. */
export function limitToClientErrors<S>(reader: PartsReader<S>): PartsReader<S> {
  return (inquiry) => {
    const { finding } = inquiry;
    return refusesClients(finding) || readFacts<LogErrorFacts>(finding.facts).effect === "clients"
      ? reader(inquiry)
      : Promise.resolve([]);
  };
}

const blamesReconnects = ({ facts }: Finding): boolean =>
  readFacts<SlownessFacts>(facts).likelyCause === "assess/cause.reconnects";

/** A client that connects for each request may have sent nothing on the connections that are open. */
const readSendersOfLoad: PartsReader<unknown> = (inquiry) =>
  blamesReconnects(inquiry.finding) ? readClientConnections(inquiry) : readClientTraffic(inquiry);

/** For a server whose sessions are sampled. The samples miss requests that are over as soon as they get a processor. */
export const readSendersOfQueue: PartsReader<unknown> = (inquiry) =>
  readFacts<SlownessFacts>(inquiry.finding.facts).extent === "assess/slow.queue" || blamesReconnects(inquiry.finding)
    ? readSendersOfLoad(inquiry)
    : Promise.resolve([]);

export const commonTotals = {
  "access/LoginsRefused": [readClientConnections],
  "assess/ByteRateDropped": "indivisible",
  "assess/DiskFilling": ["stored-objects"],
  "assess/LoginsFailing": [readClientConnections],
  "assess/LostUnderLoad": ["work"],
  "assess/Overloaded": ["work"],
  "assess/RequestsFailing": [readClientTraffic, "failures"],
  "assess/RequestsRejected": [readClientTraffic, "failures"],
  "assess/RequestsSlow": [readSendersOfLoad, "work"],
  "assess/RollbacksRose": [readClientTraffic, "failures"],
  "assess/ThroughputDropped": "indivisible",
  "assess/WritesFailing": [readClientTraffic, "failures"],
  "limit/Near": "in-finding",
  "limit/Reached": "in-finding",
  "logs/NewError": [limitToClientErrors(readClientTraffic)],
} as const satisfies CommonTotals;

/** Gives the entries of a shared message file the engine's prefix. */
export function prefixTotals<S>(engine: string, shared: Readonly<Record<string, DeclaredParts<S>>>): TotalsTable<S> {
  return Object.fromEntries(Object.entries(shared).map(([name, parts]) => [`${engine}/${name}`, parts]));
}

/** Divides the sum of a reading's parts, or gives the reason why it has no value. */
export function divideReading(title: Message, unit: MetricUnit, reading: Reading<readonly Part[]>): Breakdown {
  return reading.kind === "value" ? divideTotal(title, unit, reading.value) : { title, reason: reading.reason };
}

/** For amounts that do not add up, such as ages. */
export function rankReading(title: Message, unit: MetricUnit, reading: Reading<readonly Part[]>): Breakdown {
  return reading.kind === "value" ? divideTotal(title, unit, reading.value, null) : { title, reason: reading.reason };
}

export function describeConnections(name: string, amount: number, idleCount: number): Part {
  return { name, amount, ...(idleCount > 0 && { note: createMessage("parts/note.idle", { count: idleCount }) }) };
}

/** Ages do not add up, so each client is listed with its oldest session. `sessions` has the oldest first. */
export function listOldestOfEach(sessions: readonly Part[]): readonly Part[] {
  return groupBy(sessions, ({ name }) => name).map(([oldest]) => oldest);
}
