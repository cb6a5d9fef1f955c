import { createHash } from "node:crypto";
import type { Cluster, Member } from "../../../contract/model/inventory";
import { isLocalOnlyAddress } from "../../engines/shared/network/loopback";
import type { FactContent, HostReference } from "./fact-model";

/** Each host's machine ID and host name, as far as they have been read. Cloned machines often share the ID. */
export type MachineIdentities = ReadonlyMap<string, string>;

export function buildFactKey(kind: FactContent["kind"], ...parts: readonly string[]): string {
  return `${kind}-${createHash("sha256").update(parts.join("\n")).digest("hex").slice(0, 12)}`;
}

export function findMemberPort({ settings }: Member): number | undefined {
  return typeof settings["port"] === "number" ? settings["port"] : undefined;
}

/** Names a cluster among those on one host, in a way that every installation arrives at. */
export function getFactScope({ engine, members }: Cluster, node: string): string {
  const ports = members.filter((one) => one.node === node).flatMap((one) => findMemberPort(one) ?? []);
  return `${engine.replace(/[^a-z-]/g, "")}-${ports.length === 0 ? 0 : Math.min(...ports)}`;
}

export function referToHost({ nodes, members }: Cluster, machines: MachineIdentities, node: string): HostReference {
  const host = nodes.find((one) => one.node === node);
  const advertised = members
    .filter((one) => one.node === node)
    .flatMap(({ settings }) => [settings["host"], settings["peerHost"]]);
  const names = [host?.login.host, ...advertised, ...(host?.addresses ?? [])].filter(
    (name): name is string => typeof name === "string" && name !== "" && !isLocalOnlyAddress(name),
  );
  return { label: node, machine: machines.get(node), names: [...new Set([node, ...names])].slice(0, 8) };
}

export function referToMember(cluster: Cluster, machines: MachineIdentities, name: string): HostReference {
  const member = cluster.members.find((one) => one.member === name);
  if (member === undefined) return { label: name, names: [] };
  return { ...referToHost(cluster, machines, member.node), label: name, port: findMemberPort(member) };
}

/** Returns the one host that fits best, or null if none does or two fit equally well. */
export function resolveHostReference(
  cluster: Cluster,
  machines: MachineIdentities,
  { machine, names }: HostReference,
): string | null {
  const sameMachine = cluster.nodes.filter(({ node }) => machine !== undefined && machines.get(node) === machine);
  if (sameMachine.length === 1) return sameMachine[0]?.node ?? null;
  const [best, next] = cluster.nodes
    .map(({ node }) => ({
      node,
      count: referToHost(cluster, machines, node).names.filter((name) => names.includes(name)).length,
    }))
    .toSorted((one, other) => other.count - one.count);
  return best !== undefined && best.count > (next?.count ?? 0) ? best.node : null;
}

export function resolveMemberReference(
  cluster: Cluster,
  machines: MachineIdentities,
  reference: HostReference,
): Member | null {
  const node = resolveHostReference(cluster, machines, reference);
  const [member = null, other] = cluster.members.filter(
    (one) => one.node === node && findMemberPort(one) === reference.port,
  );
  return other === undefined ? member : null;
}
