import { messageSchema } from "../../../../contract/i18n/message";
import { ParseError, type Probe, type RequestSeries, type SeriesResponse, type SeriesResponses } from "../probe";

/**
 * Creates a probe that sends several dependent requests. `ask` is a typical request, which is shown as the probe's query
 * and tells which service's certificate to read.
 */
export function createSeriesProbe<T>(ask: Probe<T>["ask"], series: RequestSeries<T>): Probe<T> {
  return { ask, series, parse: (text) => series.combine(parseTranscript(text)) };
}

/** Formats one response as a section of the probe's raw response. */
export function formatTranscriptSection({ name, takenAtMs, address, request, outcome }: SeriesResponse): string {
  // A space keeps a line of the response from being read as the start of a section.
  const body = typeof outcome === "string" ? outcome.replaceAll(/^(?=# |! )/gm, " ") : `! ${JSON.stringify(outcome)}`;
  return `# ${name} ${takenAtMs} ${address} ${request.replaceAll("\n", " ")}\n${body}\n`;
}

/**
 * Parses the raw response of a series. A section that starts with `!` holds the reason why a request got no response.
 * ```
 * # jobs 1797526639198 http://127.0.0.1:8081 GET /jobs/overview
 * HTTP/1.1 200 OK
 *
 * {"jobs":[]}
 * ```
 */
function parseTranscript(text: string): SeriesResponses {
  const sections = text.split(/^(?=# )/m).map((section): SeriesResponse => {
    const found = /^# (\S+) (\d+) (\S+) (.*)\n/.exec(section);
    if (found === null) throw new ParseError("the responses", section);
    const [head, name = "", takenAtMs, address = "", request = ""] = found;
    const body = section.slice(head.length).replace(/\n$/, "");
    const outcome = body.startsWith("! ") ? parseReason(body.slice(2)) : body;
    return { name, takenAtMs: Number(takenAtMs), address, request, outcome };
  });
  return new Map(sections.map((section) => [section.name, section]));
}

function parseReason(text: string): SeriesResponse["outcome"] {
  try {
    const reason = messageSchema.safeParse(JSON.parse(text)).data;
    if (reason !== undefined) return reason;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw new ParseError("the reason for a failed request", text);
}
