// Turns the errors that have been raised into findings, one for all errors that began together.
import { newLogErrorCode } from "../../../contract/logic/log-memory";
import type { LogErrorFacts } from "../../../contract/model/finding-facts";
import type { FeltTime, Finding } from "../../../contract/model/health";
import type { ErrorSeries, LogMemory } from "../../../contract/model/log-patterns";
import { getLastMomentMs } from "./learn";

interface RaisedError {
  readonly member: string;
  readonly series: ErrorSeries;
  readonly readAtMs: number;
}

type Outbreak = [RaisedError, ...RaisedError[]];

/** A log that has not been read for this long says nothing about the present. */
const maxMemoryAgeMs = 10 * 60_000;
const togetherMs = 120_000;
const maxFindings = 5;
const minSilenceMs = 10_000;

export function listLogFindings(memories: readonly LogMemory[], nowMs: number): Finding[] {
  const raised = memories
    .filter(({ readAtMs }) => nowMs - readAtMs <= maxMemoryAgeMs)
    .flatMap(({ member, errors, readAtMs }) =>
      errors.flatMap((series) => (series.raised === null ? [] : [{ member, series, readAtMs }])),
    );
  return groupIntoOutbreaks(raised.toSorted(compareErrors)).slice(0, maxFindings).map(describeOutbreak);
}

/** The first error of an outbreak names its finding, so one that is raised later takes over only if it is worse. */
function compareErrors({ series: one }: RaisedError, { series: other }: RaisedError): number {
  const weigh = ({ failsRequests, explanation, severity }: ErrorSeries): number =>
    Number(failsRequests) * 4 + Number(explanation !== null) * 2 + Number(severity !== "warning");
  return (
    Number(other.raised?.isSevere) - Number(one.raised?.isSevere) ||
    (one.raised?.atMs ?? 0) - (other.raised?.atMs ?? 0) ||
    weigh(other) - weigh(one) ||
    one.onsetAtMs - other.onsetAtMs ||
    one.id.localeCompare(other.id)
  );
}

function groupIntoOutbreaks(errors: readonly RaisedError[]): readonly Outbreak[] {
  const outbreaks: Outbreak[] = [];
  for (const error of errors) {
    const { id, onsetAtMs } = error.series;
    const outbreak = outbreaks.find(
      ([{ series }]) => series.id === id || Math.abs(series.onsetAtMs - onsetAtMs) <= togetherMs,
    );
    if (outbreak === undefined) outbreaks.push([error]);
    else outbreak.push(error);
  }
  return outbreaks;
}

function describeOutbreak(outbreak: Outbreak): Finding {
  const [{ member, series }] = outbreak;
  const members = new Set(outbreak.map((one) => one.member));
  const isSevere = series.raised?.isSevere === true;
  const known = series.explanation?.code;
  const { clients } = series;
  const effect = series.failsRequests ? "failures" : "unknown";
  return {
    code: newLogErrorCode,
    kind: "other",
    level: isSevere ? "degraded" : "watch",
    subject: { kind: "object", object: series.id, member },
    facts: {
      member,
      pattern: known ?? series.summary,
      count: series.count,
      onsetAt: series.onsetAtMs,
      otherMemberCount: members.size - 1,
      effect: clients === undefined ? effect : "clients",
      ...(clients && describeClients(clients, known ?? series.summary)),
      // An error that no rule knows has no such message, and so no remedy.
      advice: `${known ?? "logs/cause.new-error"}.remedy`,
    } satisfies LogErrorFacts,
    consequences: isSevere ? ["some-clients-refused now"] : [],
    felt: dateOutbreak(outbreak),
    evidence: [],
    firstSeenAt: 0,
    explainedBy: null,
  };
}

/** The finding waits for minutes of silence, because an error may return. Clients felt it only until its last line. */
function dateOutbreak(outbreak: Outbreak): FeltTime {
  const lastLineMs = Math.max(...outbreak.map(({ series }) => getLastMomentMs(series)));
  const hasStopped = outbreak.every(
    ({ series, readAtMs }) => readAtMs - getLastMomentMs(series) > Math.max(minSilenceMs, 2 * series.longestPauseMs),
  );
  return { basis: "log", fromMs: outbreak[0].series.onsetAtMs, untilMs: hasStopped ? lastLineMs : null, lastLineMs };
}

function describeClients(
  { perMinute, share, address }: NonNullable<ErrorSeries["clients"]>,
  error: string,
): Finding["facts"] {
  return {
    error,
    pattern: address === null ? "logs/client-errors.unnamed" : "logs/client-errors.named",
    ...(address !== null && { client: address }),
    perMinute: Math.round(perMinute),
    rate: share === null ? "logs/client-errors.rate" : "logs/client-errors.share",
    ...(share !== null && { share }),
  };
}
