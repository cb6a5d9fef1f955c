// Finds a master that listens only on a loopback address, where the workers on other hosts cannot reach it.
import type { Cause } from "../../../../contract/model/diagnosis";
import type { Probe } from "../../../remote/probe/probe";
import type { CheckResult, Inquiry } from "../../api/investigation";
import { findContainer } from "../control/container";
import { parseServiceControl } from "../control/service-control";
import { isLoopback } from "../network/loopback";
import { createCause } from "./causes";
import { createListenersProbe } from "./check-link";

export interface MasterAddress {
  readonly member: string;
  /** The name or address that the master was told to listen on; null if it is unknown. */
  readonly host: string | null;
  readonly port: number;
  /** The setting that chooses `host`. */
  readonly setting: string;
  readonly restartAction: string;
}

/** `workerNodes` are the hosts of the workers that do not reach the master. */
export async function checkMasterAddress(
  { servers, read }: Inquiry<unknown>,
  master: MasterAddress,
  workerNodes: readonly string[],
): Promise<CheckResult> {
  const server = servers.find(({ member }) => member === master.member);
  if (server?.isReachable !== true || workerNodes.every((node) => node === server.node)) return {};
  if (findContainer(parseServiceControl(server.control)) !== null) return {};
  const listeners = await read(server.node, createListenersProbe(master.port));
  if (listeners.kind !== "value") return { unread: [listeners.reason] };
  if (listeners.value !== "loopback") return {};
  const { host } = master;
  const resolved = host === null || isLoopback(host) ? null : await read(server.node, createNameProbe(host));
  const cause = describeLoopback(master, server.node, resolved?.kind === "value" ? resolved.value : null);
  return { causes: [{ ...cause, origin: master.member }] };
}

/** `address` is what the master's name resolves to now, or null if that is unknown or it has no name. */
function describeLoopback(master: MasterAddress, node: string, address: string | null): Cause {
  const { member, host, port, setting, restartAction } = master;
  const facts = { member, node, host: host ?? "", port: String(port), setting, address: address ?? "" };
  if (address === null) return createCause("investigate/master.on-loopback", facts, { recoveries: [] });
  if (isLoopback(address)) return createCause("investigate/master.name-is-loopback", facts, { recoveries: [] });
  return createCause("investigate/master.still-on-loopback", facts, {
    recoveries: [{ action: restartAction, target: member }],
  });
}

/** Parses lines such as `127.0.1.1       STREAM sp1`. A JVM prefers IPv4, and takes the first address. */
export function createNameProbe(host: string): Probe<string | null> {
  return {
    ask: { kind: "run", command: { argv: ["getent", "--", "ahostsv4", host] } },
    parse: (text) => /^[\d.]+(?=\s)/.exec(text)?.[0] ?? null,
  };
}
