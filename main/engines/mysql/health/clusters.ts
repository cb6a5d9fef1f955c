import { createMessage } from "../../../../contract/i18n/message";
import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { memberChecks } from "./diagnostics";
import {
  getGaleraStatus,
  getGroupView,
  getMembership,
  hasQuorum,
  isClusterWriter,
  listClusteredServers,
} from "../model/groups";
import { checkSlowAppliers } from "./diagnostics/sessions";
import { listSlowAppliers } from "../model/slow-appliers";
import { acceptsWrites } from "../reading/server-state";
import { isDown, isDownstreamOf, type MysqlServer, type MysqlSnapshot, type RunningServer } from "../snapshot";
import { measureFlowControlShare } from "../views/metrics";
import { createRunningServerRule, joinNames } from "./rules";
import { listUnmonitoredClusterMembers } from "./unmonitored";
const flowControlWatchShare = 0.1;
const flowControlDegradedShare = 0.5;

function listMembershipEvidence(servers: readonly MysqlServer[]): readonly string[] {
  return servers.map((server) => getMembership(server)?.evidence ?? server.liveness.evidence.id);
}

/** Builds a finding about the whole cluster, which is unconfirmed while a member's part in the cluster is unknown. */
function describeOutage(snapshot: MysqlSnapshot) {
  const servers = listClusteredServers(snapshot);
  const unread = [
    ...servers.filter((server) => !isDown(server) && getMembership(server) === null).map(({ member }) => member),
    ...new Set(servers.flatMap((server) => listUnmonitoredClusterMembers(snapshot, server))),
  ].join(", ");
  return {
    subject: { kind: "cluster" } as const,
    facts: { members: unread, clustering: snapshot.clustering ?? "" },
    evidence: listMembershipEvidence(servers),
    ...(unread !== "" && { unconfirmedReason: createMessage("mysql/members-not-seen", { members: unread }) }),
  };
}

/** Returns true if two members that both claim a quorum are not in the same cluster. */
function areSplit(one: MysqlServer, other: MysqlServer, quorumCount: number): boolean {
  const [own, others] = [one, other].map(getGaleraStatus);
  // While a member joins, the members that were read earlier do not count it yet.
  if (own != null && others != null)
    return own.clusterUuid !== others.clusterUuid || Math.max(own.clusterSize, others.clusterSize) < quorumCount;
  const lists = (viewer: MysqlServer, { lastState }: MysqlServer): boolean =>
    getGroupView(viewer)?.some(({ uuid }) => uuid === lastState?.serverUuid) ?? true;
  return !lists(one, other) && !lists(other, one);
}

export function isClusterSplit({ servers }: MysqlSnapshot): boolean {
  const voting = servers.filter(hasQuorum);
  return voting.some((one) => voting.some((other) => one !== other && areSplit(one, other, voting.length)));
}

function findFlowControl(snapshot: MysqlSnapshot): readonly DetectedProblem[] {
  const servers = listClusteredServers(snapshot).filter(hasQuorum);
  const share = Math.max(0, ...servers.map((server) => measureFlowControlShare(server) ?? 0));
  const slow = listSlowAppliers(snapshot);
  if (snapshot.clustering === "group" ? slow.length === 0 : share < flowControlWatchShare) return [];
  return [
    {
      subject: { kind: "cluster" },
      facts: {
        members: joinNames(slow.length > 0 ? slow : servers),
        share,
        summary: `mysql/flow-control.${snapshot.clustering ?? "group"}`,
      },
      ...(share >= flowControlDegradedShare && { level: "degraded", consequences: ["clients-refused eventually"] }),
      evidence: listMembershipEvidence(servers),
    },
  ];
}

/**
 * Returns true for a server whose writes do not reach the cluster: a group member that has started without joining, a
 * Galera member with `wsrep_on` off, or a former replica. A primary that the cluster replicates from does not count.
 */
function writesOutsideCluster(server: RunningServer, snapshot: MysqlSnapshot): boolean {
  const { kind, state } = server.memberState;
  if (server.clustering === "group") return getMembership(server)?.kind === "outside" && acceptsWrites(state);
  const members = listClusteredServers(snapshot);
  const mayReplicate = (one: MysqlServer): boolean =>
    one.lastState === null || isDownstreamOf(snapshot.servers, one, server);
  return kind === "primary" && members.length > 0 && !members.some(mayReplicate);
}

/** The rules for Group Replication and Galera. */
export const clusterFindings = {
  "mysql/NoQuorum": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["mysql/ServerStopped", "mysql/ServerHung", "mysql/MemberCutOff", "mysql/WritesStalled"],
    checks: "states-its-cause",
    find: (snapshot) =>
      snapshot.clustering === null || snapshot.servers.some(hasQuorum) ? [] : [describeOutage(snapshot)],
  },
  "mysql/NoWriter": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: memberChecks,
    find: (snapshot) =>
      snapshot.servers.some(hasQuorum) && !snapshot.servers.some(isClusterWriter) ? [describeOutage(snapshot)] : [],
  },
  "mysql/ClusterSplit": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    checks: "states-its-cause",
    find: (snapshot) => {
      if (!isClusterSplit(snapshot)) return [];
      const voting = snapshot.servers.filter(hasQuorum);
      return [
        {
          subject: { kind: "cluster" },
          facts: { members: joinNames(voting) },
          evidence: listMembershipEvidence(voting),
        },
      ];
    },
  },
  "mysql/WriterOutsideCluster": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    checks: [],
    find: createRunningServerRule((server, snapshot) => (writesOutsideCluster(server, snapshot) ? {} : null)),
  },
  "mysql/MemberCutOff": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: memberChecks,
    find: createRunningServerRule((server, snapshot) => {
      if (writesOutsideCluster(server, snapshot)) return null;
      const { kind, state = "" } = getMembership(server) ?? {};
      const of = server.clustering === "group" ? "groupMembers" : "status";
      return kind === "minority" || kind === "outside"
        ? { facts: { summary: `mysql/cut-off.${kind}`, state, clustering: server.clustering ?? "" }, of }
        : null;
    }),
  },
  "mysql/MemberNotSynced": {
    level: "watch",
    kind: "data",
    consequences: [],
    checks: memberChecks,
    find: createRunningServerRule((server) => {
      const { kind, state = "" } = getMembership(server) ?? {};
      const of = server.clustering === "group" ? "groupMembers" : "status";
      return kind === "joining" || kind === "donor"
        ? { facts: { state }, level: kind === "donor" ? "watch" : "degraded", of }
        : null;
    }),
  },
  "mysql/FlowControl": {
    level: "watch",
    kind: "data",
    consequences: [],
    checks: [checkSlowAppliers],
    find: findFlowControl,
  },
} satisfies FindingGroup<"mysql", MysqlSnapshot>;
