// Makes the tries, through lookups. A login shows most, so the port is tested only where no login gave an answer.
import { createMessage } from "../../../../contract/i18n/message";
import { certificateSchema } from "../../../../contract/model/certificates";
import {
  cannotConnect,
  createConnectionProbe,
  formatHostAndPort,
} from "../../../remote/probe/parse/connection-outcomes";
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
  const reading = lookUp(from.node, createConnectionProbe(address, protocol));
  if (reading === null) return null;
  if (reading.kind !== "value") return { kind: "untried", cause: reading.reason };
  const outcome = reading.value;
  if (outcome === "connected" || (outcome === "refused" && mayBeClosed)) return { kind: "connected" };
  const facts = { node: from.node };
  if (outcome === "forbidden") return { kind: "untried", cause: createMessage("connections/untried.forbidden", facts) };
  if (!cannotConnect(outcome))
    return { kind: "untried", cause: createMessage("connections/untried.no-forwarding", facts) };
  if (isIndirect) return { kind: "untried", cause: createMessage("connections/untried.indirect", facts) };
  return { kind: "failed", cause: createMessage(`connections/cause.${outcome}`) };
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
