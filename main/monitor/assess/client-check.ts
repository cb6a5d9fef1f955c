// The findings of the canary and of the application's query. Each speaks only where no server's own report does.
import type { Message } from "../../../contract/i18n/message";
import { mayBeOutage } from "../../../contract/logic/findings";
import type { CanaryStatus, ClientCheckStatus, QueryStatus } from "../../../contract/model/client-check";
import type { Finding } from "../../../contract/model/health";

interface Circumstances {
  /** What the other rules have found, with its consequences. */
  readonly findings: readonly Finding[];
  readonly isAnyServerAway: boolean;
  readonly isOneShot: boolean;
  readonly clusterName: string;
}

/** An election takes seconds. A cluster that has lost a server gets the time in which it recovers without help. */
const reportedPauseMs = { usual: 10_000, withoutServer: 90_000 };

export function listClientCheckFindings({ canary, query }: ClientCheckStatus, around: Circumstances): Finding[] {
  const isExplained = around.findings.some(
    (one) => mayBeOutage(one) && one.consequences?.some((harm) => harm.endsWith("clients-refused now")) === true,
  );
  if (isExplained) return [];
  const written = canary === undefined ? null : judgeCanary(canary, around);
  if (canary?.failure != null || query === undefined) return written === null ? [] : [written];
  return [written, judgeQuery(query, around)].filter((one) => one !== null);
}

function judgeCanary({ state, reason, failure }: CanaryStatus, around: Circumstances): Finding | null {
  if (state === "unusable")
    return createFinding("access/CanaryUnusable", "watch", reason, { cluster: around.clusterName });
  if (failure === null) return null;
  const dueMs = around.isAnyServerAway ? reportedPauseMs.withoutServer : reportedPauseMs.usual;
  if (!around.isOneShot && failure.untilMs - failure.fromMs < dueMs) return null;
  const isWhole = failure.service === "none";
  const facts = { since: failure.fromMs, ...(!isWhole && { headline: "access/CanaryFails.partly" }) };
  return {
    ...createFinding("access/CanaryFails", "critical", reason, facts),
    consequences: [isWhole ? "clients-refused now" : "some-clients-refused now"],
  };
}

function judgeQuery({ state, reason, user }: QueryStatus, { isAnyServerAway }: Circumstances): Finding | null {
  if (state === "failing") return createFinding("access/QueryFails", "critical", reason, { account: user });
  if (state === "ok" || reason === null || isAnyServerAway) return null;
  return { ...createFinding("access/QueryUnchecked", "unknown", null, { account: user }), reason };
}

function createFinding(
  code: Finding["code"],
  level: Finding["level"],
  why: Message | null,
  facts: Finding["facts"],
): Finding {
  return {
    code,
    level,
    kind: "other",
    subject: { kind: "cluster" },
    facts: { ...why?.facts, ...(why && { why: why.code }), ...facts },
    evidence: [],
    firstSeenAt: 0,
    explainedBy: null,
  };
}
