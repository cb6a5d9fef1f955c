import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { checkLogs } from "../../shared/investigate/check-logs";
import { selectCoordinatorFirst, refusalSigns } from "./diagnostics";
import { findGossipState } from "../model/peer-status";
import { computeRequestsBetween } from "../reading/jvm";
import { isServingClients, type CassandraSnapshot } from "../snapshot";

/** Drivers retry the odd timeout, which any busy ring has. */
const minFailedRequests = 10;
const minFailedShare = 0.05;

/** Rules for nodes that are up and refuse requests. */
export const refusedRequestFindings = {
  // Coordinators reject a write if any of its replicas is FULL, whatever the consistency level.
  "cassandra/DiskGuardrailReached": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: ({ nodes }) =>
      nodes.flatMap(({ member, address, readings: { gossip, options } }): readonly DetectedProblem[] =>
        findGossipState(address, gossip)?.diskUsage === "FULL"
          ? [
              {
                subject: { kind: "member", member },
                facts: { member },
                // Superusers are exempt, and without authentication every client is one.
                level: options.kind === "value" && !options.value.hasLogins ? "watch" : "critical",
                evidence: [gossip.evidence.id],
              },
            ]
          : [],
      ),
  },
  "cassandra/RequestsFail": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkLogs({ of: selectCoordinatorFirst, signs: refusalSigns })],
    // While a node is down, that finding names the cause.
    find: ({ nodes }) =>
      (nodes.every(isServingClients) ? nodes : []).flatMap(
        ({ member, previous, readings: { jvm } }): readonly DetectedProblem[] => {
          const count = (["Read", "Write"] as const).reduce((sum, kind) => {
            const requests = computeRequestsBetween(previous?.jvm, jvm, kind);
            if (requests?.failed === undefined) return sum;
            return requests.failed >= Math.max(minFailedRequests, requests.count * minFailedShare)
              ? sum + requests.failed
              : sum;
          }, 0);
          return count === 0
            ? []
            : [{ subject: { kind: "member", member }, facts: { member, count }, evidence: [jvm.evidence.id] }];
        },
      ),
  },
} satisfies FindingGroup<"cassandra", CassandraSnapshot>;
