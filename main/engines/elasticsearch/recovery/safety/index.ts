// The facts on which the shared safety rules decide.
import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import { loadScript } from "../../../../remote/ssh/script";
import type { PlanLookup } from "../../../api/recovery";
import type { EngineSafetyFacts, MemberData, Shortfall, StartFacts, TakeoverGroup } from "../../../api/safety";
import { isMemberStateUnknown } from "../../../shared/process/member-process";
import { countMajority, getPeerState } from "../../../shared/quorum/voter-start";
import type { Outage, PossibleLeader } from "../../../shared/safety/leader-replacement";
import { toShortfalls } from "../../../shared/safety/takeover";
import { createValidatorCheck, listEditedFileChecks } from "../../../shared/start/next-start/checks";
import { filterFile, hasEntry, listDirectory, locateOnHost } from "../../../shared/start/server-files/read";
import { type NodeFile, nodeFileFilter, parseNodeFile } from "../../reading/node-file";
import { getValue } from "../../reading/response";
import {
  type SearchNode,
  type SearchSnapshot,
  findNode,
  isDown,
  isInCluster,
  isMasterEligible,
  listDataNodes,
  quorumAdapter,
} from "../../snapshot";
import { readWorkInFlight } from "./work-in-flight";

export function listMasterGroups({ master, nodes }: SearchSnapshot): readonly TakeoverGroup[] {
  if (master === null) return [];
  const eligible = nodes.filter(isMasterEligible);
  const candidates = eligible
    .filter((node) => node !== master)
    .map((node) => ({ member: node.member, shortfalls: listCandidateShortfalls(node, master) }));
  return [{ leader: master.member, candidates, evidence: eligible.map(({ view }) => view.evidence.id) }];
}

function listCandidateShortfalls(node: SearchNode, master: SearchNode): readonly Shortfall[] {
  const { member, memberState } = node;
  const notJoined = createMessage("elasticsearch/not-joined", { member });
  if (node.roles.includes("voting_only"))
    return toShortfalls("excluded", createMessage("elasticsearch/voting-only", { member }));
  if (isDown(node)) return toShortfalls("down", notJoined);
  if (isMemberStateUnknown(memberState))
    return toShortfalls("unread", createMessage("elasticsearch/not-read", { member }));
  if (isInOtherCluster(node, master)) {
    const message = createMessage("elasticsearch/other-cluster", { member });
    return [{ kind: "other-cluster", message, reportedAs: "elasticsearch/NodeOutsideCluster" }];
  }
  if (!isInCluster(node)) return toShortfalls("not-replicating", notJoined);
  // The master holds the state of every index in its heap.
  const [bytes, wantedBytes] = [node, master].map(({ stats }) => getValue(stats)?.heapMaxBytes);
  if (bytes === undefined || wantedBytes === undefined || bytes >= 0.6 * wantedBytes) return [];
  return toShortfalls("differs", createMessage("elasticsearch/heap-smaller", { member, bytes, wantedBytes }));
}

export function isInOtherCluster(node: SearchNode, master: SearchNode): boolean {
  const [own, wanted] = [node, master].map(({ view }) => getValue(view)?.clusterUuid);
  return own != null && wanted != null && own !== wanted;
}

/** Up to Elasticsearch 7 and in OpenSearch, the node's state is under `nodes/0`. The cluster's ID is in a Lucene index. */
export function readData(node: SearchNode, lookUp: PlanLookup): MemberData {
  const view = getValue(node.view);
  if (view?.clusterUuid != null) return { kind: "present", clusterId: view.clusterUuid };
  const listing = listDirectory(node, lookUp, locateOnHost(node, node.memberConfig.settings.dataDirectory));
  if (listing.kind === "unread") return listing;
  if (hasEntry(listing, /^(?:nodes|_state)$/) === true) return { kind: "present" };
  return listing.unmounted ?? { kind: "empty" };
}

/** Returns null if the file could not be read. */
export function readNodeFile(node: SearchNode, lookUp: PlanLookup): NodeFile | null {
  const file = filterFile(node, lookUp, locateOnHost(node, node.memberConfig.settings.configFile), nodeFileFilter);
  return file.kind === "read" ? parseNodeFile(file.text) : null;
}

function describeStart(snapshot: SearchSnapshot, member: string, lookUp?: PlanLookup): StartFacts | null {
  const node = findNode(snapshot, member);
  if (node === null || lookUp === undefined || isInCluster(node)) return null;
  const data = readData(node, lookUp);
  // A node without a vote takes whatever the master assigns to it, and the master checks every copy that it brings.
  if (!isMasterEligible(node)) return { member, data, peers: [], role: { kind: "follower", isOverwritten: false } };
  const eligible = snapshot.nodes.filter(isMasterEligible);
  const founders = data.kind === "empty" ? (readNodeFile(node, lookUp)?.founders ?? []) : [];
  // Beside a master, an empty node joins it, unless it can found a cluster on its own before it has found that master.
  const wouldFound =
    founders.length > 0 && (snapshot.master === null || (founders.length === 1 && founders[0] === node.name));
  return {
    member,
    data,
    role: { kind: "voter", quorumSize: quorumAdapter.quorum(snapshot) ?? countMajority(eligible.length) },
    peers: eligible
      .filter((peer) => peer !== node)
      .map((peer) => ({
        member: peer.member,
        state: getPeerState(peer, peer === snapshot.master),
        data: readData(peer, lookUp),
      })),
    emptyBlocker: wouldFound
      ? createMessage("elasticsearch/would-found-cluster", { member, file: node.memberConfig.settings.configFile })
      : undefined,
  };
}

/** For a shard without a primary, any data node outside the cluster may hold the last current copy. */
function describeOutage(snapshot: SearchSnapshot): Outage {
  const absent = listDataNodes(snapshot).filter(({ id }) => snapshot.layout?.nodes.has(id) !== true);
  const refuse = (members: readonly string[]) => [
    createMessage("elasticsearch/copy-may-return", { members: members.join(", ") }),
  ];
  // Stopped is not gone: the node's copy is overwritten when it returns. Only a host that is lost counts.
  const possibleLeaders = absent.map(({ member, reachability }): PossibleLeader => ({
    member,
    wasLeader: true,
    state: reachability.state === "unreachable" ? "unreachable" : "running",
    receivers: [],
  }));
  return {
    leaders: [],
    unmonitoredLeader: null,
    // With every node in the cluster, the master has searched all disks and found no current copy.
    possibleLeaders:
      absent.length > 0 ? possibleLeaders : [{ member: "", wasLeader: true, state: "stopped", receivers: [] }],
    wording: {
      leaderServes: (leader) => refuse([leader]),
      leaderUnknown: () => refuse([]),
      notProvenDown: ({ member }) => refuse([member]),
      mayBeLeader: refuse,
      stillReplicates: ({ member }) => refuse([member]),
    },
  };
}

const validateScript = loadScript(new URL("./validate-files.sh", import.meta.url));

export const searchSafetyFacts: EngineSafetyFacts<SearchSnapshot> = {
  listTakeoverGroups: listMasterGroups,
  readWorkInFlight,
  describeOutage,
  describeStart,
  listStartChecks: (snapshot, member) => {
    const node = findNode(snapshot, member);
    if (node === null) return [];
    const { configFile } = node.memberConfig.settings;
    return [
      createValidatorCheck(node, {
        argv: ["/bin/sh", "-c", validateScript, "sh", configFile],
        complaint: /^invalid (.+)/m,
      }),
      ...listEditedFileChecks(node, [configFile, configFile.replace(/[^/]*$/, "jvm.options")]),
    ];
  },
  inspectConfiguration: (snapshot, member, lookUp) => {
    const node = findNode(snapshot, member);
    const file = node && readNodeFile(node, lookUp);
    if (node === null || file === null) return {};
    const { configFile, dataDirectory } = node.memberConfig.settings;
    if (!file.isValid) return { blockers: [createMessage("elasticsearch/file-invalid", { member, file: configFile })] };
    const [path = dataDirectory] = file.list("path.data");
    const isMoved = /^\/[^$]*$/.test(path) && path.replace(/\/$/, "") !== dataDirectory.replace(/\/$/, "");
    return isMoved
      ? {
          warnings: [
            createWarning("elasticsearch/warning.data-path-changed", ["data-lost unchecked"], {
              member,
              path,
              dataDirectory,
            }),
          ],
        }
      : {};
  },
};
