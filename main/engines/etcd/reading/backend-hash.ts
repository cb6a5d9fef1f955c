// The hash of the whole database also covers leases, which change without a revision. So it is read between two readings
// of the applied index, and compared only with a hash at the same index.
import { createSeriesProbe } from "../../../remote/probe/parse/series";
import { ValueUnavailableError, type HttpLogin, type Probe, type SeriesResponses } from "../../../remote/probe/probe";
import { createMessage } from "../../../../contract/i18n/message";
import { buildEtcdJsonGatewayRequest } from "../settings";

interface Parsers<T> {
  parseHash(text: string): T;
  parseStatus(text: string): { readonly appliedIndex: number };
}

/** `appliedIndex` is null if it changed meanwhile, and absent in a response that an earlier release has recorded. */
export function createBackendHashProbe<T extends object>(
  login: HttpLogin,
  parsers: Parsers<T>,
): Probe<T & { readonly appliedIndex?: number | null }> {
  const buildRequest = (name: string, path: string) =>
    ({ name, call: { ...buildEtcdJsonGatewayRequest(login, path), reads: true }, isEssential: true }) as const;
  const hash = { ...buildRequest("hash", "/v3/maintenance/hash"), deadlineMs: 20_000 };
  const requests = [
    buildRequest("before", "/v3/maintenance/status"),
    hash,
    buildRequest("after", "/v3/maintenance/status"),
  ];
  const probe = createSeriesProbe(hash.call, {
    listRequests: ({ size }) => requests.slice(0, size + 1),
    combine: (responses) => {
      const [before, after] = ["before", "after"].map(
        (name) => parsers.parseStatus(getText(responses, name)).appliedIndex,
      );
      return {
        ...parsers.parseHash(getText(responses, "hash")),
        appliedIndex: before === after ? (after ?? null) : null,
      };
    },
  });
  return { ...probe, parse: (text) => (text.startsWith("# ") ? probe.parse(text) : { ...parsers.parseHash(text) }) };
}

function getText(responses: SeriesResponses, name: string): string {
  const outcome = responses.get(name)?.outcome ?? createMessage("probe/not-told");
  if (typeof outcome !== "string") throw new ValueUnavailableError(outcome);
  return outcome;
}
