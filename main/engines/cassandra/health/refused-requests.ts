import type { DetectedProblem, FindingRule } from "../../api/rules";
import { findGossipState } from "../peer-status";
import { computeRequestsBetween } from "../readings/jvm";
import { isServingClients, type CassandraSnapshot } from "../snapshot";

/** Drivers retry the odd timeout, which any busy ring has. */
const minFailedRequests = 10;
const minFailedShare = 0.05;

/** Rules for nodes that are up and refuse requests. */
export const refusedRequestRules: readonly FindingRule<CassandraSnapshot>[] = [
  {
    // Coordinators reject a write if any of its replicas is FULL, whatever the consistency level.
    code: "cassandra/DiskGuardrailReached",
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
  {
    code: "cassandra/RequestsFail",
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
];
