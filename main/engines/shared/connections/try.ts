// Makes the tries, through lookups. A login shows most, so the port is tested only where no login gave an answer.
import { createMessage } from "../../../../contract/i18n/message";
import { certificateSchema } from "../../../../contract/model/certificates";
import { formatHostAndPort, parseConnectionOutcomes } from "../../../remote/probe/parse/connection-outcomes";
import type { ConnectionOccasion, ConnectionResult, PeerConnection } from "../../api/connections";
import type { PlanLookup } from "../../api/recovery";
import type { EngineSafetyFacts } from "../../api/safety";

export interface TriedConnection {
  readonly occasion: ConnectionOccasion;
  readonly from: string;
  readonly to: string;
  readonly address: string;
  readonly isDetached: boolean;
  readonly result: ConnectionResult;
}

export interface TriedNeed {
  readonly occasion: ConnectionOccasion;
  readonly connections: readonly TriedConnection[];
  readonly neededPeerCount?: number | undefined;
}

/** Leaves out the connections whose lookups are still due. */
export function tryOccasion<S>(
  facts: Pick<EngineSafetyFacts<S>, "listConnections">,
  snapshot: S,
  occasion: ConnectionOccasion,
  lookUp: PlanLookup,
): readonly TriedNeed[] {
  return (facts.listConnections?.(snapshot, occasion, lookUp) ?? []).map(({ connections, neededPeerCount }) => ({
    occasion,
    neededPeerCount,
    connections: connections.flatMap((connection) => {
      const { from, to, address, isDetached = false } = connection;
      const result = tryConnection(connection, lookUp);
      if (result === null) return [];
      return { occasion, from: from.member, to, address: formatHostAndPort(address), isDetached, result };
    }),
  }));
}

/** Lists the members that are known to be unable to connect to this successor. */
export function listCutOffFollowers<S>(
  facts: EngineSafetyFacts<S>,
  snapshot: S,
  successor: string,
  lookUp: PlanLookup,
): readonly string[] {
  return tryOccasion(facts, snapshot, { kind: "promotion", member: successor }, lookUp)
    .flatMap(({ connections }) => connections)
    .flatMap(({ from, result }) => (result.kind === "failed" ? from : []));
}

/** Returns null while a lookup is due. */
function tryConnection(connection: PeerConnection, lookUp: PlanLookup): ConnectionResult | null {
  if (connection.tryLogin === undefined) return tryPort(connection, lookUp);
  const login = connection.tryLogin(lookUp);
  if (login?.kind === "failed") return findExpiry(connection, login, lookUp) ?? login;
  if (login?.kind !== "untried") return login;
  const port = tryPort(connection, lookUp);
  return port?.kind === "failed" ? port : login;
}

function tryPort(connection: PeerConnection, lookUp: PlanLookup): ConnectionResult | null {
  const { from, address, protocol, isIndirect, mayBeClosed, isTestHarmful } = connection;
  if (isTestHarmful) return { kind: "untried", cause: createMessage("connections/untried.harmful") };
  const targets = [{ host: address.host, port: address.port }];
  const ask = { kind: "connect", targets, ...(protocol && { protocol }) } as const;
  const reading = lookUp(from.node, { ask, parse: parseConnectionOutcomes });
  if (reading === null) return null;
  if (reading.kind !== "value") return { kind: "untried", cause: reading.reason };
  const outcome = reading.value.get(formatHostAndPort(address)) ?? "unknown";
  if (outcome === "connected" || (outcome === "refused" && mayBeClosed)) return { kind: "connected" };
  if (outcome !== "unknown" && !isIndirect)
    return { kind: "failed", cause: createMessage(`connections/cause.${outcome}`) };
  const reason = outcome === "unknown" ? "no-forwarding" : "indirect";
  return { kind: "untried", cause: createMessage(`connections/untried.${reason}`, { node: from.node }) };
}

/** OpenSSL's clients say only "certificate verify failed". */
function findExpiry(
  { from, to, tlsCall }: PeerConnection,
  { cause }: ConnectionResult & { kind: "failed" },
  lookUp: PlanLookup,
): ConnectionResult | null {
  if (tlsCall === undefined || cause.code !== "connections/cause.tls") return null;
  const reading = lookUp(from.node, {
    ask: { kind: "certificate", of: tlsCall },
    parse: (text) => certificateSchema.parse(JSON.parse(text)).validUntil,
  });
  if (reading?.kind !== "value" || reading.value >= reading.evidence.takenAt) return null;
  return { kind: "failed", cause: createMessage("connections/cause.expired", { peer: to, at: reading.value }) };
}
