// Runs the application's own query from another host than the server's. Its rows are dropped unread.
import { readFacts, type ErrorFacts } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { redact } from "../../../../contract/logic/redact";
import { toTextPattern } from "../../../../contract/logic/text-pattern";
import type { ClientQuery, QueryStatus } from "../../../../contract/model/client-check";
import type { ClientQueryRequest } from "../../../engines/api/clients";
import { isDialling } from "../../../remote/probe/test-connections";
import type { ServiceClient } from "../../../remote/probe/wire/wire";
import type { HostSshClient } from "../../../remote/ssh/access";
import { classifyFailure } from "../classify-failure";
import { listOtherHosts } from "../connect/schedule";

export interface QueryDeps {
  readonly nodes: readonly string[];
  readonly getHost: (node: string) => HostSshClient;
  readonly wire: ServiceClient;
  readonly nowMs: () => number;
}

/** The server ends the statement at its limit, and gets this long to say so. */
const graceMs = 2_000;
const maxResponseBytes = 4 << 20;
const maxTesters = 2;
/** The application would be refused in the same way. A refused login may only mean that Evenkeel's password is old. */
const sharedFaults: readonly string[] = ["wire/permission-denied", "wire/database-missing"];

/** A second host confirms a connection that fails, because the first may have a firewall of its own. */
export async function runQuery(
  deps: QueryDeps,
  query: ClientQuery,
  request: ClientQueryRequest | null,
): Promise<QueryStatus> {
  const unknown = { state: "unknown", user: query.user, tookMs: null } as const;
  if (request === null) return { ...unknown, reason: createMessage("access/query.no-leader") };
  const isReady = (node: string): boolean => deps.getHost(node).state().state === "ready";
  const others = listOtherHosts(request.node, deps).filter(isReady).slice(0, maxTesters);
  let status: QueryStatus = { ...unknown, reason: createMessage("access/canary.no-host") };
  for (const tester of others.length > 0 ? others : [request.node].filter(isReady)) {
    status = await askFrom(deps, tester, query, request);
    if (status.state === "ok" || status.reason?.code.startsWith("wire/") === true) break;
  }
  return status;
}

async function askFrom(
  deps: QueryDeps,
  tester: string,
  query: ClientQuery,
  { call }: ClientQueryRequest,
): Promise<QueryStatus> {
  const { user, timeLimitMs } = query;
  const startedAtMs = deps.nowMs();
  try {
    await deps.wire.call(deps.getHost(tester), call, timeLimitMs + graceMs, maxResponseBytes);
    return { state: "ok", reason: null, user, tookMs: deps.nowMs() - startedAtMs };
  } catch (error) {
    const { kind, reason } = classifyFailure(error, tester);
    const isSilent = kind === "unanswered" && (await isDialling(deps.getHost(tester)));
    const isFailing = kind === "refused" || isSilent || sharedFaults.includes(reason.code);
    return { state: isFailing ? "failing" : "unknown", reason: withoutValues(reason), user, tookMs: null };
  }
}

/** An error can quote a row's value, as a failed cast does. */
function withoutValues({ code, facts }: Message): Message {
  const { problem } = readFacts<ErrorFacts>(facts);
  return { code, facts: typeof problem === "string" ? { ...facts, problem: toTextPattern(redact(problem)) } : facts };
}
