import { createMessage } from "../../../../contract/i18n/message";
import type { LimitReading } from "../../../../contract/model/limits";
import { convertReading } from "../../api/activity";
import { rankReading } from "../../shared/load/totals";
import { listNamespaceBytes } from "../model/namespaces";
import type { EnsembleSnapshot } from "../snapshot";

/**
 * The client enforces this limit, and is assumed to have the server's value. The largest response may be as old as the
 * server's start, so it only warns.
 */
export function listZookeeperLimits({ servers }: EnsembleSnapshot): readonly LimitReading[] {
  return servers.flatMap(({ member, measured, memberConfig }) => {
    const used = measured.kind === "value" ? measured.value.number("max_client_response_size") : null;
    const limit = memberConfig.settings.maxBufferBytes;
    if (used === null || limit === 0) return [];
    const largestReads = convertReading(measured, (metrics) => listNamespaceBytes(metrics, "max", "read"));
    const source = { member, evidence: measured.evidence.id };
    return {
      kind: "zookeeper/limit.response",
      subject: "jute.maxbuffer",
      used,
      limit,
      parts: rankReading(createMessage("parts/largest-reads", { member }), "bytes", largestReads),
      isWarningOnly: true,
      facts: { member },
      ...source,
    };
  });
}
