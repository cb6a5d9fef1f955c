import { createMessage, type Message } from "../../../../contract/i18n/message";
import {
  cannotConnect,
  createConnectionProbe,
  formatHostAndPort,
} from "../../../remote/probe/parse/connection-outcomes";
import type { PlanLookup } from "../../api/recovery";
import { isInContainer, type ServerOnHost } from "../start/server-files/read";

/**
 * Refuses to empty a server whose host cannot connect to the address from which it would copy the data. A container has
 * its own names and routes, so a failure on its host proves nothing.
 */
export function listRefillLinkBlockers(
  server: ServerOnHost,
  source: { readonly member: string; readonly host: string; readonly port: number },
  lookUp: PlanLookup | undefined,
): readonly Message[] {
  if (lookUp === undefined || isInContainer(server)) return [];
  const tested = lookUp(server.node, createConnectionProbe(source));
  if (tested?.kind !== "value" || !cannotConnect(tested.value)) return [];
  const address = formatHostAndPort(source);
  const facts = { member: server.member, node: server.node, source: source.member, address };
  return [createMessage("safety/refill-unreachable", facts)];
}
