// The kind of server that the client address (a virtual IP, proxy or DNS name) currently leads to. `stranger` is a
// server that is not a known member.
import type { EvidenceId } from "../../../../contract/model/metric";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { isTimeoutReason } from "../../../probe/probe";
import type { Detection, HealthRule } from "../../api/rules";
import { isLoopback } from "../loopback";
import {
  findRoutedLeader,
  qualifyMessageCode,
  type RoutedSnapshot,
  type RoutedEngine,
  type RoutedMember,
} from "./routing";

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
 * Lists each host's result of connecting to the client address. The list is empty unless there is exactly one leader,
 * because other findings report a missing or duplicate leader.
 */
function listAttempts(members: readonly RoutedMember[]): readonly RouteAttempt[] {
  const leader = findRoutedLeader(members);
  if (leader === null) return [];
  return members.flatMap(({ node, isReachable, clientAddress, hostAddresses }): readonly RouteAttempt[] => {
    if (clientAddress === null || !isReachable) return [];
    const { text: address, answer } = clientAddress;
    const attempt = { address, node, evidence: answer.evidence.id };
    if (answer.kind !== "value") {
      const { reason } = answer;
      // Treat a timeout as an unreachable client address only if the testing host itself responded to another probe in
      // this poll.
      const isDead =
        deadRouteCodes.includes(reason.code) || (isTimeoutReason(reason) && hostAddresses?.kind === "value");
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

/** Combines all client address tests with the given outcome into a single cluster-wide finding. */
function detectOutcome(members: readonly RoutedMember[], kind: RouteOutcome["kind"]): readonly Detection[] {
  const attempts = listAttempts(members);
  const matching = attempts.filter((attempt) => attempt.kind === kind);
  if (matching.length === 0) return [];
  const joinDistinct = (values: readonly string[]): string => [...new Set(values)].join(", ");
  const isPartial = kind === "unreachable" && attempts.some((attempt) => attempt.kind === "leader");
  const facts = {
    address: joinDistinct(matching.map(({ address }) => address)),
    nodes: joinDistinct(matching.map(({ node }) => node)),
    leader: findRoutedLeader(members)?.member ?? "",
    ...(kind === "replica" && { server: joinDistinct(matching.flatMap((one) => ("server" in one ? one.server : []))) }),
  };
  const evidence = matching.map((attempt) => attempt.evidence);
  return [{ subject: { kind: "cluster" }, facts, evidence, ...(isPartial && { level: "degraded" as const }) }];
}

/** Returns why no host could check the client address, or null if one could or there is nothing to check. */
export function findUncheckedReason(members: readonly RoutedMember[]): Message | null {
  const attempts = listAttempts(members);
  const [first] = attempts;
  return first?.kind === "unchecked" && attempts.every(({ kind }) => kind === "unchecked") ? first.reason : null;
}

function detectDuplicates(members: readonly RoutedMember[]): readonly Detection[] {
  const addresses = new Set(members.map(({ settings }) => settings.clientHost).filter((host) => !isLoopback(host)));
  const duplicates = [...addresses].flatMap((address): readonly Detection[] => {
    const holders = members.filter(({ hostAddresses: held }) => held?.kind === "value" && held.value.includes(address));
    const nodes = [...new Set(holders.map(({ node }) => node))];
    if (nodes.length < 2) return [];
    const evidence = holders.flatMap(({ hostAddresses }) => hostAddresses?.evidence.id ?? []);
    return [{ subject: { kind: "cluster" }, facts: { address, nodes: nodes.join(", ") }, evidence }];
  });
  return duplicates.slice(0, 1);
}

const routingFaults = [
  ["ClientAddressOnReplica", (members) => detectOutcome(members, "replica")],
  ["ClientAddressOnStranger", (members) => detectOutcome(members, "stranger")],
  ["ClientAddressReadOnly", (members) => detectOutcome(members, "read-only")],
  ["ClientAddressDuplicated", detectDuplicates],
  ["ClientAddressUnreachable", (members) => detectOutcome(members, "unreachable")],
] as const satisfies readonly (readonly [string, typeof detectDuplicates])[];

export function createClientAddressRules<S>(engine: RoutedEngine): readonly HealthRule<RoutedSnapshot<S>>[] {
  return [
    ...routingFaults.map(([name, find]): HealthRule<RoutedSnapshot<S>> => ({
      code: qualifyMessageCode(engine, name),
      level: "critical",
      find: ({ clientRouting }) => find(clientRouting),
    })),
    {
      code: qualifyMessageCode(engine, "ClientAddressUnchecked"),
      level: "unknown",
      find: ({ clientRouting }) => {
        const cannotTell = findUncheckedReason(clientRouting);
        return cannotTell === null
          ? []
          : detectOutcome(clientRouting, "unchecked").map((seen) => ({ ...seen, cannotTell }));
      },
    },
  ];
}

/**
 * Returns null if the client address leads to the writable leader, or otherwise a message that describes the problem.
 */
export function checkClientsReachLeader(engine: RoutedEngine, members: readonly RoutedMember[]): Message | null {
  // Skip the check if the operator has removed the client address.
  if (members.every(({ clientAddress }) => clientAddress === null)) return null;
  for (const [name, find] of routingFaults) {
    const [seen] = find(members);
    if (seen !== undefined && seen.level !== "degraded")
      return createMessage(qualifyMessageCode(engine, name), seen.facts);
  }
  if (listAttempts(members).some(({ kind }) => kind === "leader")) return null;
  return findUncheckedReason(members) ?? createMessage(qualifyMessageCode(engine, "client-address-not-checked"));
}
