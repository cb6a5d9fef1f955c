// Turns the errors that have been raised into findings, one for all errors that began together.
import { newLogErrorCode } from "../../../contract/logic/log-memory";
import type { Finding } from "../../../contract/model/health";
import type { ErrorSeries, LogMemory } from "../../../contract/model/log-patterns";

interface RaisedError {
  readonly member: string;
  readonly series: ErrorSeries;
}

type Outbreak = [RaisedError, ...RaisedError[]];

/** A log that has not been read for this long says nothing about the present. */
const maxMemoryAgeMs = 10 * 60_000;
const togetherMs = 120_000;
const maxFindings = 5;

export function listLogFindings(memories: readonly LogMemory[], nowMs: number): Finding[] {
  const raised = memories
    .filter(({ readAtMs }) => nowMs - readAtMs <= maxMemoryAgeMs)
    .flatMap(({ member, errors }) => errors.flatMap((series) => (series.raised === null ? [] : [{ member, series }])));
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
    },
    consequences: isSevere ? ["some-clients-refused now"] : [],
    evidence: [],
    firstSeenAt: 0,
    explainedBy: null,
  };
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
