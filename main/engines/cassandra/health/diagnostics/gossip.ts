// Finds why running nodes see each other as down.
import { getNamedMember } from "../../../../../contract/i18n/facts";
import type { CheckResult, Inquiry, InvestigatedServer } from "../../../api/investigation";
import { resolveLookups } from "../../../api/lookups";
import type { PlanLookup } from "../../../api/recovery";
import { checkLinks, type Link } from "../../../shared/investigate/check-link";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { hasProcess } from "../../../shared/quorum/voter-start";
import { readLaunchSettings } from "../../recovery/safety/launch-settings";
import { findNode, isServingClients, type CassandraNode, type CassandraSnapshot } from "../../snapshot";

type NodePair = readonly [from: CassandraNode, to: CassandraNode];

/** Pairs each running node that is seen as down with one node that misses it. */
function listBrokenPairs({ snapshot, finding: { subject } }: Inquiry<CassandraSnapshot>): readonly NodePair[] {
  const pairs = snapshot.ringMembers.flatMap(({ node, missedBy: [witness] }): readonly NodePair[] => {
    if (node === null || witness === undefined || !hasProcess(node)) return [];
    if ("member" in subject && subject.member !== node.member) return [];
    return [
      [witness, node],
      [node, witness],
    ];
  });
  return [...new Map(pairs.map((pair) => [`${pair[0].member} ${pair[1].member}`, pair])).values()];
}

/** Returns null for Cassandra 3 with encryption between the nodes, which may listen only on `ssl_storage_port`. */
export function findStorageAddress(
  node: CassandraNode,
  lookUp: PlanLookup,
): { readonly host: string; readonly port: number } | null {
  const [, host, port] = /^\[?(.+?)\]?:(\d+)$/.exec(node.address) ?? [];
  if (host === undefined) return null;
  const address = { host, port: Number(port) };
  if (node.local.kind === "value" && !node.local.value.release.startsWith("3.")) return address;
  const { file, yaml } = readLaunchSettings(node, lookUp);
  const encryption = yaml.text("server_encryption_options", "internode_encryption") ?? "none";
  return file.kind === "read" && encryption === "none" ? address : null;
}

async function checkPairs(inquiry: Inquiry<CassandraSnapshot>, pairs: readonly NodePair[]): Promise<CheckResult> {
  const links = await resolveLookups(inquiry.read, (lookUp) =>
    pairs.slice(0, 4).flatMap(([from, to]): readonly Link[] => {
      const address = findStorageAddress(to, lookUp);
      return address === null
        ? []
        : [{ from: from.member, to: to.member, ...address, listenSetting: "listen_address", isAdvertised: true }];
    }),
  );
  return checkLinks(() => links)(inquiry);
}

export function checkGossipLinks(inquiry: Inquiry<CassandraSnapshot>): Promise<CheckResult> {
  return checkPairs(inquiry, listBrokenPairs(inquiry));
}

/** Gossip through a third node can keep two nodes up for each other, although their own messages are dropped. */
export function checkLinksToPeers(inquiry: Inquiry<CassandraSnapshot>): Promise<CheckResult> {
  const from = findNode(inquiry.snapshot, getNamedMember(inquiry.finding.facts) ?? "");
  const peers = inquiry.snapshot.nodes.filter((one) => one !== from && isServingClients(one));
  return checkPairs(inquiry, from === null ? [] : peers.map((to) => [from, to]));
}

/** Tries the connection from a stopped node to one that serves. */
export function checkLinkToRing(inquiry: Inquiry<CassandraSnapshot>, server: InvestigatedServer): Promise<CheckResult> {
  const from = findNode(inquiry.snapshot, server.member);
  const to = inquiry.snapshot.nodes.find(isServingClients);
  return checkPairs(inquiry, from === null || to === undefined ? [] : [[from, to]]);
}

function selectEnds(inquiry: Inquiry<CassandraSnapshot>): readonly InvestigatedServer[] {
  const members = listBrokenPairs(inquiry).map(([from]) => from.member);
  return inquiry.servers.filter(({ member }) => members.includes(member));
}

export const checkGossipLogs = checkLogs({
  of: selectEnds,
  signs: [
    {
      code: "cassandra/cause.internode-tls",
      pattern: /SSLHandshakeException|CertificateExpiredException/,
      within: /OutboundConnection|InboundConnectionInitiator|OutboundTcpConnection/,
      describe: () => ({ recoveries: [] }),
    },
    // A node also logs this after a slow start, and the pause is over by then.
    {
      code: "cassandra/log.long-pause",
      pattern: /Not marking nodes down due to local pause of/,
      describe: () => ({ certainty: "likely" }),
    },
  ],
  failure: /failed to connect|lang\.OutOfMemoryError|ClusterName mismatch/,
});
