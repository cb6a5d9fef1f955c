import type { FindingCode } from "../../../../../contract/model/health";
import type { FindingGroup } from "../../../api/findings";
import { selectNamedIn } from "../../../shared/investigate/causes";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { listStreamingChecks } from "../../server/health/diagnostics/checks";
import { storeChecks, topology } from "./diagnostics";
import { isOrderly } from "../reading/parsers";
import { createMessage } from "../../../../../contract/i18n/message";
import {
  createMemberRule,
  listProbeResponseIds,
  joinMemberNames,
  createClusterRule,
  createSuspectedProblemRule,
} from "./rule";
import {
  listRespondingMembers,
  getLeaderName,
  mapPatroniNameToMember,
  listReportedLeaderNames,
  isReceivingWal,
  findStandbyLeader,
  getTimeline,
  listPossiblyWritableMembers,
  listWritableMembers,
  type PatroniSnapshot,
} from "../snapshot";
import { listSystemIdentifiers } from "../model/candidates";
import { assessDcsAvailability } from "../model/dcs";
import { findMajorityValue } from "../../../shared/majority";
import { describeDataFiles } from "../../server/reading/data-files";
import { adviseOnTotalLoss } from "../../../shared/safety/total-loss";

const leaderLossSymptoms: readonly FindingCode[] = [
  "patroni/PatroniStopped",
  "patroni/PatroniHung",
  "patroni/ServerNotRunning",
  "patroni/NotStreaming",
  "patroni/NotListed",
  "patroni/LeaderViewsDiffer",
];

/** Health rules for the writable primary, the leader key and the DCS. */
export const leadershipFindings = {
  "patroni/StoreLost": {
    level: "critical",
    consequences: ["clients-refused eventually", "clients-refused on-failure"],
    explains: [
      "patroni/NoLeader",
      "patroni/FailsafeActive",
      "patroni/StoreUnwell",
      "patroni/StoreNotSeen",
      ...leaderLossSymptoms,
    ],
    checks: storeChecks,
    find: createClusterRule((snapshot) => {
      const { asked, isLost } = assessDcsAvailability(snapshot);
      if (!isLost) return null;
      const isFailsafe = snapshot.settings?.isFailsafe === true;
      const kind =
        snapshot.members.find(({ memberConfig }) => memberConfig.settings.storeKind !== "")?.memberConfig.settings
          .storeKind ?? "";
      return {
        facts: {
          kind,
          asked,
          named: listReportedLeaderNames(snapshot)
            .filter((name) => name !== null)
            .join(", "),
          writing: joinMemberNames(listWritableMembers(snapshot)),
        },
        ...(isFailsafe && listWritableMembers(snapshot).length === 1 && { level: "degraded" as const }),
        evidence: listProbeResponseIds(snapshot.members, "store", "status"),
      };
    }),
  },
  "patroni/TwoPrimaries": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    explains: [
      "patroni/PrimaryUnguarded",
      "patroni/PatroniHung",
      "patroni/PatroniStopped",
      "patroni/LeaderViewsDiffer",
      "patroni/TimelineBehind",
      "patroni/NotStreaming",
      "patroni/NotListed",
    ],
    checks: "states-its-cause",
    find: createClusterRule((snapshot) => {
      const writableMembers = listWritableMembers(snapshot);
      if (writableMembers.length < 2) return null;
      // Find the leader that most members report. A member that is connected to a different DCS may report itself as
      // the leader.
      const majorityValue = findMajorityValue(
        snapshot.members.flatMap(({ cluster: view }) =>
          view.kind === "value" ? [getLeaderName(view.value) ?? ""] : [],
        ),
      );
      const named =
        majorityValue === null || majorityValue === ""
          ? listReportedLeaderNames(snapshot).filter((name) => name !== null)
          : [majorityValue];
      return {
        facts: {
          members: writableMembers.map((member) => `${member.member} (${getTimeline(member) ?? "?"})`).join(", "),
          named: named.map((name) => mapPatroniNameToMember(snapshot, name)).join(", "),
          others: joinMemberNames(writableMembers.filter(({ name }) => !named.includes(name))),
        },
        evidence: listProbeResponseIds(writableMembers, "status", "postmaster", "server"),
      };
    }),
  },
  "patroni/NoLeader": {
    level: "critical",
    traits: ["interruption", "handover"],
    consequences: ["clients-refused now"],
    explains: leaderLossSymptoms,
    checks: [checkLogs({ failure: /not the healthiest|exceeds maximum replication lag|not allowed to promote/ })],
    find: createSuspectedProblemRule((snapshot) => {
      if (
        listWritableMembers(snapshot).length > 0 ||
        listRespondingMembers(snapshot).some(({ memberState }) => memberState.kind === "standby-leader")
      )
        return null;
      const named = listReportedLeaderNames(snapshot).filter((name) => name !== null);
      const missing = listPossiblyWritableMembers(snapshot);
      const unmonitoredLeaders = named.filter((name) => !snapshot.members.some((member) => member.name === name));
      const hasError = !listRespondingMembers(snapshot).every(({ memberState }) => isOrderly(memberState.status));
      const detection = {
        facts: {
          named: named.map((name) => mapPatroniNameToMember(snapshot, name)).join(", "),
          hasError: hasError ? "yes" : "no",
          ...adviseOnTotalLoss(snapshot.members.map(({ dataFiles }) => describeDataFiles(dataFiles))),
        },
        traits: hasError ? (["server-error"] as const) : [],
        evidence: listProbeResponseIds(snapshot.members, "status", "cluster", "postmaster"),
      };
      if (unmonitoredLeaders.length > 0)
        return {
          ...detection,
          unconfirmedReason: createMessage("patroni/leader-not-kept-here", { leader: unmonitoredLeaders.join(", ") }),
        };
      // Report the missing leader as unconfirmed if any member could not be read, because that member may be the
      // leader.
      return missing.length === 0 && snapshot.members.length > 0
        ? detection
        : {
            ...detection,
            unconfirmedReason: createMessage("patroni/not-all-seen", { members: joinMemberNames(missing) }),
          };
    }),
  },
  "patroni/StandbyClusterUnfed": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: listStreamingChecks(topology, selectNamedIn("leader")),
    find: createSuspectedProblemRule((snapshot) => {
      const leader = findStandbyLeader(snapshot);
      const receives = leader === null ? true : isReceivingWal(leader);
      if (leader === null || receives === true) return null;
      const { replayedAt, replicationState } = leader.memberState.status;
      const params = {
        leader: leader.member,
        since: replayedAt === null ? "patroni/unfed.no-change" : "patroni/unfed.since",
        replayedAt: replayedAt ?? 0,
      };
      const evidence = listProbeResponseIds([leader], "status", "postmaster", "server", "settings");
      if (receives === null)
        return {
          facts: params,
          evidence,
          unconfirmedReason: createMessage("patroni/receiver-not-seen", { member: leader.member }),
        };
      return snapshot.settings?.mayFollowArchive === true || replicationState !== null
        ? {
            facts: params,
            evidence,
            unconfirmedReason: createMessage("patroni/may-follow-archive", { member: leader.member }),
          }
        : { facts: params, evidence };
    }),
  },
  "patroni/PrimaryUnguarded": {
    level: "critical",
    consequences: ["data-lost eventually"],
    explains: ["patroni/PatroniHung", "patroni/PatroniStopped"],
    checks: "states-its-cause",
    find: createMemberRule(({ takesWrites, memberState, postmaster }) =>
      takesWrites === true && (memberState.kind === "stopped" || memberState.kind === "hung")
        ? {
            facts: {
              pid: postmaster.kind === "value" && postmaster.value.kind === "running" ? postmaster.value.pid : 0,
            },
            of: "postmaster",
          }
        : null,
    ),
  },
  "patroni/LeaderViewsDiffer": {
    level: "degraded",
    kind: "data",
    consequences: [],
    checks: storeChecks,
    find: createClusterRule((snapshot) => {
      if (listReportedLeaderNames(snapshot).length < 2) return null;
      const reported = snapshot.members.flatMap(({ member, cluster: view }) =>
        view.kind === "value" ? [`${member}: ${getLeaderName(view.value) ?? "-"}`] : [],
      );
      return { facts: { views: reported.join(", ") }, evidence: listProbeResponseIds(snapshot.members, "cluster") };
    }),
  },
  "patroni/SystemIdentifierDiffers": {
    level: "critical",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
    find: createClusterRule((snapshot) => {
      const reported = listSystemIdentifiers(snapshot);
      if (new Set(reported.map(({ id }) => id)).size < 2) return null;
      const majorityValue = findMajorityValue(reported.map(({ id }) => id));
      return {
        facts: {
          who: `patroni/strangers.${majorityValue === null ? "undecided" : "odd"}`,
          odd: reported.flatMap(({ member, id }) => (id === majorityValue ? [] : [member])).join(", "),
          members: reported.map(({ member, id }) => `${member}: ${id}`).join(", "),
        },
      };
    }),
  },
} satisfies FindingGroup<"patroni", PatroniSnapshot>;
