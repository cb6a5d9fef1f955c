// Checks which server answers at the client address: the virtual IP, proxy or DNS name that applications use to reach
// the leader. The outcome `stranger` means a server that is not a known cluster member.
import type { EvidenceId } from "../../../../contract/model/metric";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { isTimeoutMessage } from "../../../remote/probe/probe";
import { listRules, prefixFindings, type SharedFindings } from "../../api/findings";
import type { DetectedProblem, FindingRule } from "../../api/rules";
import { isLoopback } from "../network/loopback";
import {
  findSoleLeaderForRouting,
  prefixMessageCodeWithEngine,
  type SnapshotWithClientRouting,
  type ClientRoutingEngineId,
  type MemberClientRoutingStatus,
} from "./routing";
import type messages from "./messages.en.json";

type RouteOutcome =
  | { readonly kind: "leader" | "read-only" | "stranger" }
  | { readonly kind: "replica"; readonly server: string }
  /**
   * `unreachable`: the connection to the client address failed. `unchecked`: the test was inconclusive, for example
   * because the login was rejected.
   */
  | { readonly kind: "unreachable" | "unchecked"; readonly reason: Message };

/** The result of connecting to the client address from one host. */
type RouteAttempt = RouteOutcome & { readonly address: string; readonly node: string; readonly evidence: EvidenceId };

/** Connection failures that would also affect an application. */
const deadRouteCodes = ["ssh/dial-refused", "wire/connection-lost", "wire/garbled", "wire/shutting-down"];

/**
 * Lists each host's result of connecting to the client address (the virtual IP, proxy or DNS name that applications
 * use). The list is empty unless there is exactly one leader. A missing or duplicate leader is reported by other health
 * rules.
 */
function listAttempts(members: readonly MemberClientRoutingStatus[]): readonly RouteAttempt[] {
  const leader = findSoleLeaderForRouting(members);
  if (leader === null) return [];
  return members.flatMap(({ node, isReachable, clientAddress, hostAddresses }): readonly RouteAttempt[] => {
    if (clientAddress === null || !isReachable) return [];
    const { text: address, answer } = clientAddress;
    const attempt = { address, node, evidence: answer.evidence.id };
    if (answer.kind !== "value") {
      const { reason } = answer;
      // A timeout shows that the client address is unreachable only if the host that made the attempt answered another
      // query in this poll. Otherwise that host may be the one that is down.
      const isDead =
        deadRouteCodes.includes(reason.code) || (isTimeoutMessage(reason) && hostAddresses?.kind === "value");
      return [{ ...attempt, kind: isDead ? "unreachable" : "unchecked", reason }];
    }
    const { instanceId, acceptsWrites } = answer.value;
    if (instanceId === leader.server?.instanceId) return [{ ...attempt, kind: acceptsWrites ? "leader" : "read-only" }];
    const other = members.find(({ server }) => server?.instanceId === instanceId);
    return [
      other === undefined ? { ...attempt, kind: "stranger" } : { ...attempt, kind: "replica", server: other.member },
    ];
  });
}

/**
 * Builds one cluster-wide finding from all attempts to connect to the client address (virtual IP, proxy or DNS name)
 * that ended with the outcome `kind`.
 */
function detectOutcome(
  members: readonly MemberClientRoutingStatus[],
  kind: RouteOutcome["kind"],
): readonly DetectedProblem[] {
  const attempts = listAttempts(members);
  const matching = attempts.filter((attempt) => attempt.kind === kind);
  if (matching.length === 0) return [];
  const joinDistinct = (values: readonly string[]): string => [...new Set(values)].join(", ");
  const isPartial = kind === "unreachable" && attempts.some((attempt) => attempt.kind === "leader");
  const params = {
    address: joinDistinct(matching.map(({ address }) => address)),
    nodes: joinDistinct(matching.map(({ node }) => node)),
    leader: findSoleLeaderForRouting(members)?.member ?? "",
    ...(kind === "replica" && { server: joinDistinct(matching.flatMap((one) => ("server" in one ? one.server : []))) }),
  };
  const evidence = matching.map((attempt) => attempt.evidence);
  return [{ subject: { kind: "cluster" }, facts: params, evidence, ...(isPartial && { level: "degraded" as const }) }];
}

/**
 * Returns the reason why no host could test the address that clients use to reach the leader. Returns null if at least
 * one host tested it, or if there is nothing to test.
 */
export function explainUntestedClientAddress(members: readonly MemberClientRoutingStatus[]): Message | null {
  const attempts = listAttempts(members);
  const [first] = attempts;
  return first?.kind === "unchecked" && attempts.every(({ kind }) => kind === "unchecked") ? first.reason : null;
}

function detectDuplicates(members: readonly MemberClientRoutingStatus[]): readonly DetectedProblem[] {
  const addresses = new Set(members.map(({ settings }) => settings.clientHost).filter((host) => !isLoopback(host)));
  const duplicates = [...addresses].flatMap((address): readonly DetectedProblem[] => {
    const holders = members.filter(({ hostAddresses: held }) => held?.kind === "value" && held.value.includes(address));
    const nodes = [...new Set(holders.map(({ node }) => node))];
    if (nodes.length < 2) return [];
    const evidence = holders.flatMap(({ hostAddresses }) => hostAddresses?.evidence.id ?? []);
    return [{ subject: { kind: "cluster" }, facts: { address, nodes: nodes.join(", ") }, evidence }];
  });
  return duplicates.slice(0, 1);
}

type Routed = SnapshotWithClientRouting<object>;

const createOutcomeRule =
  (kind: RouteOutcome["kind"]): FindingRule<Routed> =>
  ({ clientRouting }) =>
    detectOutcome(clientRouting, kind);

const routingFaults = {
  ClientAddressOnReplica: {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: "states-its-cause",
    find: createOutcomeRule("replica"),
  },
  ClientAddressOnStranger: {
    level: "critical",
    consequences: ["clients-refused now", "data-lost eventually"],
    checks: "states-its-cause",
    find: createOutcomeRule("stranger"),
  },
  ClientAddressReadOnly: {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: "states-its-cause",
    find: createOutcomeRule("read-only"),
  },
  ClientAddressDuplicated: {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: ({ clientRouting }) => detectDuplicates(clientRouting),
  },
  ClientAddressUnreachable: {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: [],
    find: createOutcomeRule("unreachable"),
  },
} satisfies SharedFindings<keyof typeof messages, Routed>;

export const clientAddressFindings = {
  ...routingFaults,
  ClientAddressUnchecked: {
    level: "unknown",
    consequences: ["clients-refused unchecked"],
    find: ({ clientRouting }) => {
      const unconfirmedReason = explainUntestedClientAddress(clientRouting);
      if (unconfirmedReason === null) return [];
      return detectOutcome(clientRouting, "unchecked").map((seen) => ({ ...seen, unconfirmedReason }));
    },
  },
} satisfies Required<SharedFindings<keyof typeof messages, Routed>>;

/**
 * Checks that the address that applications use (virtual IP, proxy or DNS name) leads to the writable leader. Returns
 * null if it does, or otherwise a message that describes the problem.
 */
export function checkClientsReachLeader(
  engine: ClientRoutingEngineId,
  members: readonly MemberClientRoutingStatus[],
): Message | null {
  // There is nothing to check if no address for applications (virtual IP, proxy or DNS name) is configured any more.
  if (members.every(({ clientAddress }) => clientAddress === null)) return null;
  for (const { code, find } of listRules<Routed>(prefixFindings(engine, routingFaults))) {
    const [seen] = find({ clientRouting: members });
    if (seen !== undefined && seen.level !== "degraded") return { code, facts: seen.facts };
  }
  if (listAttempts(members).some(({ kind }) => kind === "leader")) return null;
  return (
    explainUntestedClientAddress(members) ??
    createMessage(prefixMessageCodeWithEngine(engine, "client-address-not-checked"))
  );
}

/** Returns null for a snapshot of an engine without client routing. */
function findRouting(snapshot: unknown): readonly MemberClientRoutingStatus[] | null {
  return (snapshot as Partial<SnapshotWithClientRouting<object>>).clientRouting ?? null;
}

/** Returns the client address of a cluster of any engine, if it has one. */
export function findClientAddress(snapshot: unknown): string | null {
  return findRouting(snapshot)?.find(({ clientAddress }) => clientAddress !== null)?.clientAddress?.text ?? null;
}

/** Like `checkClientsReachLeader`, for a cluster of any engine. */
export function findClientAddressFault(snapshot: unknown, engine: string): Message | null {
  const members = findRouting(snapshot);
  return members === null ? null : checkClientsReachLeader(engine as ClientRoutingEngineId, members);
}
