import type { Message } from "../../../contract/i18n/message";
import type { Clock } from "../../base/clock";
import { formatServiceCall, formatServiceCallAddress } from "./format-query";
import type { Probes, Readings, RequestSeries, SeriesRequest, SeriesResponse, SeriesResponses } from "./probe";

export interface SeriesRunnerDeps {
  readonly clock: Clock;
  readonly send: (request: SeriesRequest) => Promise<string>;
  readonly describeError: (error: unknown) => Message;
}

/** The HTTP client keeps two connections to a service, and a request's deadline also runs while it waits for one. */
const concurrentRequests = 2;
/** No request starts after this time. The remaining ones are sent by later polls. */
const maxSeriesMs = 10_000;
/** The number of reusable responses that one poll renews. This bounds the cost of a poll, however many objects exist. */
const maxRenewals = 32;
/** An HTTP error may be temporary, so it is reused for at most this long. */
const maxErrorReuseMs = 10_000;

/** Sends a series' requests, round by round, until it lists no new one. Rejects if an essential request fails. */
export async function runSeries(
  deps: SeriesRunnerDeps,
  series: RequestSeries<unknown>,
  others: Readings<Probes>,
  earlier: SeriesResponses,
): Promise<SeriesResponses> {
  const endsAtMs = deps.clock.monotonicMs() + maxSeriesMs;
  const due = selectDueResponses(earlier, deps.clock.nowMs());
  const responses = new Map<string, SeriesResponse>();
  const handled = new Set<string>();
  const handle = async (request: SeriesRequest): Promise<void> => {
    const reusable = findReusableResponse(request, earlier);
    const isSent = (reusable === undefined || due.has(request.name)) && deps.clock.monotonicMs() < endsAtMs;
    const response = isSent ? await sendRequest(deps, request) : reusable;
    if (response !== undefined) responses.set(request.name, response);
  };
  for (;;) {
    const round = series.listRequests(responses, { others, earlier }).filter(({ name }) => !handled.has(name));
    if (round.length === 0) return responses;
    for (const { name } of round) handled.add(name);
    const queue = round.values();
    const drainQueue = async (): Promise<void> => {
      for (const request of queue) await handle(request);
    };
    await Promise.all(Array.from({ length: concurrentRequests }, drainQueue));
  }
}

/** Selects the most overdue responses. A response from the future means that this computer's clock was set back. */
function selectDueResponses(earlier: SeriesResponses, nowMs: number): ReadonlySet<string> {
  const overdue = [...earlier.values()].flatMap(({ name, takenAtMs, reuse }) => {
    if (reuse === undefined) return [];
    const overdueMs = takenAtMs > nowMs ? takenAtMs - nowMs : nowMs - takenAtMs - reuse.forMs;
    return overdueMs >= 0 ? [{ name, overdueMs }] : [];
  });
  overdue.sort((one, other) => other.overdueMs - one.overdueMs);
  return new Set(overdue.slice(0, maxRenewals).map(({ name }) => name));
}

function findReusableResponse(request: SeriesRequest, earlier: SeriesResponses): SeriesResponse | undefined {
  const response = earlier.get(request.name);
  const isSame =
    response?.reuse?.revision === (request.revision ?? "") &&
    response.request === formatServiceCall(request.call) &&
    response.address === formatServiceCallAddress(request.call);
  return isSame ? response : undefined;
}

async function sendRequest(deps: SeriesRunnerDeps, request: SeriesRequest): Promise<SeriesResponse> {
  const { name, call, everyMs, revision = "" } = request;
  let outcome: SeriesResponse["outcome"];
  try {
    const text = await deps.send(request);
    outcome = request.condense?.(text) ?? text;
  } catch (error) {
    if (request.isEssential === true) throw error;
    outcome = deps.describeError(error);
  }
  const maxFailureReuseMs = request.cachesFailure === true ? Infinity : 0;
  const maxReuseMs =
    typeof outcome !== "string" ? maxFailureReuseMs : /^HTTP\S+ [^2]/.test(outcome) ? maxErrorReuseMs : Infinity;
  return {
    name,
    takenAtMs: deps.clock.nowMs(),
    address: formatServiceCallAddress(call),
    request: formatServiceCall(call),
    outcome,
    ...(everyMs !== undefined && { reuse: { forMs: Math.min(everyMs, maxReuseMs), revision } }),
  };
}
