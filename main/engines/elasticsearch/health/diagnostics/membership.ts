// Finds why a node is not in the cluster, or the cluster has no master.
import { readFacts } from "../../../../../contract/i18n/facts";
import type { MessageCode } from "../../../../../contract/i18n/message";
import type { Check, Inquiry } from "../../../api/investigation";
import { parseAddress } from "../../../shared/hadoop/configuration";
import { createCause, selectSubject } from "../../../shared/investigate/causes";
import { type Link, checkLinks, leadsToRunningPeer } from "../../../shared/investigate/check-link";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { listRingPairs } from "../../../shared/investigate/check-peers";
import { checkProcesses } from "../../../shared/investigate/check-process";
import { getValue } from "../../reading/response";
import { isInOtherCluster } from "../../recovery/safety";
import { type SearchNode, type SearchSnapshot, findNode, isDown, isMasterEligible } from "../../snapshot";
import type { MissingMasterFacts } from "../facts";

export function findTransportAddress({ identity, memberConfig }: SearchNode): { host: string; port: number } | null {
  const address = getValue(identity)?.transportAddress ?? memberConfig.settings.transportAddress;
  return address === "" ? null : parseAddress(address.replace(/^.*\//, ""), 9300);
}

function findSubject(inquiry: Inquiry<SearchSnapshot>): SearchNode | null {
  return inquiry.finding.subject.kind === "member"
    ? findNode(inquiry.snapshot, selectSubject(inquiry)[0]?.member ?? "")
    : null;
}

/** A node and its master each open connections to the other. */
function listLinks(inquiry: Inquiry<SearchSnapshot>): readonly Link[] {
  const { master, nodes } = inquiry.snapshot;
  const own = findSubject(inquiry);
  const pairs =
    own !== null && master !== null
      ? ([
          [own, master],
          [master, own],
        ] as const)
      : listRingPairs(nodes.filter((one) => isMasterEligible(one) && !isDown(one)));
  return pairs
    .flatMap(([from, to]): readonly Link[] => {
      const address = findTransportAddress(to);
      return address === null
        ? []
        : [{ ...address, from: from.member, to: to.member, listenSetting: "network.host", isAdvertised: true }];
    })
    .filter((link) => leadsToRunningPeer(inquiry, link));
}

const checkIdentity: Check<SearchSnapshot> = (inquiry) => {
  const [own, { master }] = [findSubject(inquiry), inquiry.snapshot];
  const [name, wanted] = [own, master].map((one) => getValue(one?.view)?.clusterName);
  if (own === null || master === null || name === undefined || wanted === undefined) return Promise.resolve({});
  const { configFile: file, dataDirectory: path } = own.memberConfig.settings;
  const facts = { member: own.member, name, wanted, file, path };
  if (name !== wanted)
    return Promise.resolve({ causes: [createCause("elasticsearch/cause.other-name", facts, { recoveries: [] })] });
  const causes = isInOtherCluster(own, master)
    ? [createCause("elasticsearch/cause.other-cluster", facts, { recoveries: [] })]
    : [];
  return Promise.resolve({ causes });
};

/** Looks for signs since the node last had a master. None of these causes is cured by a recovery. */
function checkJoinLog(...signs: readonly (readonly [code: MessageCode, pattern: RegExp])[]): Check<SearchSnapshot> {
  return checkLogs({
    of: (inquiry) => selectSubject(inquiry).filter(({ isStopped }) => !isStopped),
    endedBy: /(?:master|manager) node changed \{previous \[[^\]]*\], current \[\{/,
    signs: signs.map(([code, pattern]) => ({ code, pattern, describe: () => ({ recoveries: [] }) })),
  });
}

const checkRefusedJoin = checkJoinLog(
  ["elasticsearch/log.other-cluster", /different cluster uuid|previously joined a cluster with UUID/],
  ["elasticsearch/cause.copied-data", /with the same id but is a different node instance/],
  ["elasticsearch/cause.version-refused", /node version \[[^\]]+\] (?:may not|is not supported)|is incompatible with/],
  [
    "elasticsearch/log.tls-failed",
    /failed to establish trust with|SSLHandshakeException|SSL\/TLS request received but/,
  ],
);

/** These lines are repeated every ten seconds, so they would hide the more telling ones above. */
const checkDiscovery = checkJoinLog(
  ["elasticsearch/cause.no-seeds", /continue using \[(?:127\.0\.0\.1:\d+|\[::1\]:\d+|, )*\] from hosts providers/],
  ["elasticsearch/cause.never-founded", /has not previously joined a bootstrapped.{0,80}_nodes\] is empty/],
  ["elasticsearch/cause.founders-missing", /must discover \S+ nodes \[(?<names>[^\]]*)\] to bootstrap/],
);

export const joinChecks: readonly Check<SearchSnapshot>[] = [
  checkIdentity,
  checkRefusedJoin,
  checkLinks(listLinks),
  checkDiscovery,
  checkProcesses(),
];

/** With too few voters running, the stopped nodes are the cause, and each has a finding of its own. */
export const noMasterChecks: readonly Check<SearchSnapshot>[] = joinChecks.map((check) => (inquiry) => {
  const { needs, running } = readFacts<MissingMasterFacts>(inquiry.finding.facts);
  return Number(running) < Number(needs) ? Promise.resolve({}) : check(inquiry);
});
