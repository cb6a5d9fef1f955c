// Tries a failing connection from the host that needs it. It stops before any login, so it cannot lock an account.
import { createMessage, type Message, type MessageCode } from "../../../../contract/i18n/message";
import type { Cause } from "../../../../contract/model/diagnosis";
import {
  cannotConnect,
  createConnectionProbe,
  formatHostAndPort,
  isHostCutOff,
} from "../../../remote/probe/parse/connection-outcomes";
import { ParseError, type GreetingProtocol, type Probe } from "../../../remote/probe/probe";
import { bindArguments, loadScript } from "../../../remote/ssh/script";
import type { Check, CheckResult, Inquiry, InvestigatedServer } from "../../api/investigation";
import { findContainer } from "../control/container";
import { parseServiceControl } from "../control/service-control";
import { isLocalOnlyAddress } from "../network/loopback";
import { createCause, mergeResults } from "./causes";
import { checkRoutes } from "./check-route";

export interface Link {
  /** The member that connects. */
  readonly from: string;
  /** The address in that member's configuration or state. Never pass one that was only found in a log. */
  readonly host: string;
  readonly port: number;
  /** The member that should answer, if it is known. */
  readonly to?: string | undefined;
  /** The setting of `to` that chooses the addresses on which it listens, such as `listen_addresses`. */
  readonly listenSetting?: string;
  /** Set if `to` announces this address, so that a wrong one is corrected there and not on `from`. */
  readonly isAdvertised?: true;
  readonly protocol?: GreetingProtocol;
}

const maxLinks = 4;
const listenersScript = loadScript(new URL("./listeners.sh", import.meta.url));

/** Among equal peers, one that is down has a finding of its own and is no cause of the others' findings. */
export function leadsToRunningPeer({ servers }: Inquiry<unknown>, { to }: Link): boolean {
  return servers.every(({ member, isStopped, isReachable }) => member !== to || (isReachable && !isStopped));
}

export function checkLinks<S>(listLinks: (inquiry: Inquiry<S>) => readonly Link[]): Check<S> {
  return async (inquiry) => {
    const links = listLinks(inquiry).slice(0, maxLinks);
    return mergeResults(await Promise.all(links.map((link) => checkLink(inquiry, link))));
  };
}

async function checkLink(inquiry: Inquiry<unknown>, link: Link): Promise<CheckResult> {
  const { host, port } = link;
  const from = inquiry.servers.find(({ member }) => member === link.from);
  const to = inquiry.servers.find(({ member }) => member === link.to);
  if (from?.isReachable !== true) return {};
  if (to?.isStopped === true) return blamePeer(inquiry, "investigate/link.peer-stopped", link);
  const address = formatHostAndPort(link);
  const facts = { member: from.member, node: from.node, host, port, address };
  const reading = await inquiry.read(from.node, createConnectionProbe(link, link.protocol));
  // A configured loopback address that answers may be a tunnel, or the peer may share the machine.
  const mayReachPeer = !link.isAdvertised && reading.kind === "value" && reading.value === "connected";
  if (to !== undefined && to.node !== from.node && isLocalOnlyAddress(host) && !mayReachPeer)
    return { causes: [createCause("investigate/link.to-loopback", { ...facts, peer: to.member }, { recoveries: [] })] };

  if (reading.kind !== "value") return { unread: [reading.reason] };
  const outcome = reading.value;
  if (outcome === "connected") return { ruledOut: [createMessage("investigate/link.connected", facts)] };
  // sshd gives no reason for a connection that fails before a packet is sent.
  const mayLackRoute = outcome !== "refused" && outcome !== "unresolved" && !isInContainer(from);
  const routes = mayLackRoute ? await checkRoutes(inquiry, from, host, to) : {};
  if (routes.missing !== undefined) return { causes: [routes.missing] };
  // A container has its own names and routes, so a failure on its host proves nothing.
  if (!cannotConnect(outcome) || isInContainer(from))
    return { unread: [createMessage("investigate/link.untested", facts)] };

  if (to?.isReachable === false) return blamePeer(inquiry, "investigate/link.peer-lost", link);
  // A server on a lost host no longer reports its address, so the silent peer may be that one.
  if (to === undefined && isHostCutOff(outcome) && inquiry.servers.some((one) => !one.isReachable)) return {};
  const exact = outcome === "refused" && to !== undefined ? await explainRefusal(inquiry, link, to) : null;
  const configured = link.isAdvertised && to !== undefined ? to : from;
  const repair =
    routes.isPeerAddress === true && to !== undefined
      ? adviseAllowing(port, from, to)
      : { code: `investigate/link.${outcome}.remedy`, facts: { ...facts, member: configured.member } };
  const cause = exact ?? createCause(`investigate/link.${outcome}`, facts, { repair, recoveries: [] });
  // A stopped member no longer reports its address, and a proved cause would hide why it has stopped.
  const mayBeStoppedPeer =
    outcome === "refused" && to === undefined && inquiry.servers.some(({ isStopped }) => isStopped);
  return { causes: [mayBeStoppedPeer ? { ...cause, certainty: "likely" } : cause] };
}

/** Both directions get the same message, so that it is shown once. */
function adviseAllowing(port: number, from: InvestigatedServer, to: InvestigatedServer): Message {
  const [node = "", peer = ""] = [from.node, to.node].toSorted();
  return createMessage("investigate/link.allow-port", { port, node, peer });
}

/** A finding that stands under the peer's own says nothing more by naming it. */
function blamePeer({ finding }: Inquiry<unknown>, code: MessageCode, { from, to = "" }: Link): CheckResult {
  return finding.explainedBy === null ? { causes: [createCause(code, { member: from, peer: to })] } : {};
}

async function explainRefusal({ read }: Inquiry<unknown>, link: Link, to: InvestigatedServer): Promise<Cause | null> {
  if (isInContainer(to)) return null;
  const listeners = await read(to.node, createListenersProbe(link.port));
  if (listeners.kind !== "value") return null;
  const { from: member, port, listenSetting: setting = "investigate/link.listen-setting" } = link;
  const facts = { member, peer: to.member, node: to.node, address: formatHostAndPort(link), port, setting };
  if (listeners.value === "other") return null;
  // A server that is still starting, or keeps failing at it, listens nowhere either.
  if (listeners.value === "nothing" && to.isUnread === true)
    return createCause("investigate/link.listens-on-nothing", facts, {
      certainty: "likely",
      repair: createMessage("investigate/link.peer-stopped.remedy", facts),
    });
  // A wrong port or a firewall may be on either side.
  const origin = listeners.value === "loopback" && { origin: to.member };
  return createCause(`investigate/link.listens-on-${listeners.value}`, facts, { recoveries: [], ...origin });
}

export function isInContainer({ control }: InvestigatedServer): boolean {
  return findContainer(parseServiceControl(control)) !== null;
}

export type Listeners = "nothing" | "loopback" | "all" | "other";

/** Reads on which addresses a host listens on a port. */
export function createListenersProbe(port: number): Probe<Listeners> {
  return {
    ask: { kind: "read", script: bindArguments(listenersScript, [formatKernelPort(port)]) },
    parse: parseListeners,
  };
}

export function formatKernelPort(port: number): string {
  return port.toString(16).toUpperCase().padStart(4, "0");
}

/** Parses lines such as `listens 0100007F`, followed by `read`. Each group of four bytes is reversed. */
export function parseListeners(text: string): Listeners {
  if (!/^read$/m.test(text)) throw new ParseError("the listening sockets", text);
  const addresses = [...text.matchAll(/^listens (\w+)$/gm)].map(([, address = ""]) => address);
  if (addresses.length === 0) return "nothing";
  // A socket on all IPv6 addresses may or may not take IPv4 connections.
  if (addresses.includes("00000000")) return "all";
  const isLoopback = (address: string): boolean => /^(?:0{16}FFFF0000)?\w{6}7F$|^0{24}01000000$/.test(address);
  return addresses.every(isLoopback) ? "loopback" : "other";
}
