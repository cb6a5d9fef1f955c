import { createMessage, type Message } from "../../../../contract/i18n/message";
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { EvidenceId } from "../../../../contract/model/metric";
import type { FindingGroup } from "../../api/findings";
import type { FindingRule, SuspectedProblem } from "../../api/rules";
import { formatAddress } from "../../shared/hadoop/configuration";
import { checkLinks } from "../../shared/investigate/check-link";
import { checkLogs } from "../../shared/investigate/check-logs";
import { isMemberStateUnknown } from "../../shared/process/member-process";
import { getDetailValue } from "../../shared/rest/details";
import { listElectionLinks, checkJobManagersRun, selectJobManagers } from "./diagnostics";
import { withoutRecords } from "./diagnostics/jobs";
import { isSameAddress } from "../reading/election";
import { createJobNamer } from "../model/jobs";
import { selectElection } from "../model/leadership";
import type { FlinkSnapshot } from "../model/types";
import { getApplicationOutcome } from "../model/remember-jobs";
import { listActiveJobs, listDismissalCodes } from "../snapshot";
import { listWorkingTaskManagers } from "../model/tolerance";
import { createClusterRule } from "./job-rule";

function listElectionEvidence({ jobManagers, observers }: FlinkSnapshot): readonly EvidenceId[] {
  return [...jobManagers, ...observers].flatMap(({ election }) => election?.evidence.id ?? []);
}

/** Returns true if YARN lists no application for the cluster that has yet to end. */
function hasApplicationEnded({ yarn }: FlinkSnapshot): boolean {
  return yarn?.applications.kind === "value" && yarn.application?.hasEnded !== false;
}

function createUnknownRule(
  findReason: (snapshot: FlinkSnapshot) => Message | null,
  listEvidence = ({ reportEvidence }: FlinkSnapshot): readonly EvidenceId[] => [reportEvidence],
): FindingRule<FlinkSnapshot, SuspectedProblem> {
  return (snapshot: FlinkSnapshot) => {
    const unconfirmedReason = findReason(snapshot);
    return unconfirmedReason === null
      ? []
      : [{ subject: { kind: "cluster" } as const, facts: {}, evidence: listEvidence(snapshot), unconfirmedReason }];
  };
}

export const clusterFindings = {
  "flink/ZooKeeperUnavailable": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: ["flink/NoLeader", "flink/LeaderUnknown", "flink/JobsNotRead"],
    checks: [checkLinks(listElectionLinks)],
    find: createClusterRule((snapshot) => {
      const { zooKeeperOutage: outage, report, members } = snapshot;
      if (outage === null || hasApplicationEnded(snapshot)) return null;
      const zooKeepers =
        members.map(({ memberConfig }) => memberConfig.settings.zooKeepers).find((one) => one !== "") ?? "";
      return {
        facts: { outage, zooKeepers },
        evidence: listElectionEvidence(snapshot),
        ...(report.kind === "value" && { level: "degraded" }),
      };
    }),
  },
  // A cluster without an application is never green, but one that was ended on purpose is no outage.
  "flink/ApplicationEnded": {
    level: "critical",
    consequences: ["clients-refused now"],
    checks: "states-its-cause",
    find: createClusterRule((snapshot) => {
      const { yarn, memory, members } = snapshot;
      if (yarn === null || !hasApplicationEnded(snapshot)) return null;
      const last = yarn.application ?? memory.application;
      const id = last?.id ?? members[0]?.memberConfig.settings.applicationId ?? "";
      const outcome = last === null ? "vanished" : getApplicationOutcome(last);
      const isIntended = outcome === "finished" || outcome === "canceled" || listDismissalCodes(members).has(id);
      const facts = {
        id,
        outcome,
        error: yarn.application?.diagnostics ?? "",
        ending: isIntended ? "flink/ending.intended" : "flink/ending.unexplained",
        ...(!isIntended && { dismissalCode: id }),
      };
      return { facts, evidence: [yarn.applications.evidence.id], ...(isIntended && { level: "watch" }) };
    }),
  },
  "flink/NoLeader": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: [checkJobManagersRun, withoutRecords(checkLogs({ of: selectJobManagers }))],
    find: createClusterRule((snapshot) => {
      if (snapshot.leadership.kind !== "none" || hasApplicationEnded(snapshot)) return null;
      const topology =
        snapshot.deployment.on === "yarn" ? "yarn" : snapshot.highAvailability === "none" ? "single" : "standby";
      const evidence = [
        ...listElectionEvidence(snapshot),
        ...snapshot.jobManagers.map(({ answer }) => answer.evidence.id),
      ];
      const jobs = snapshot.rememberedJobs.filter(({ outcome }) => outcome === "active");
      return {
        facts: { topology, jobs: formatNameList(jobs.map(createJobNamer(jobs))) },
        evidence: [...evidence, ...(snapshot.yarn === null ? [] : [snapshot.yarn.applications.evidence.id])],
      };
    }),
  },
  // An application that shares its election with another one becomes a standby of that one's JobManager.
  "flink/SharedClusterId": {
    level: "critical",
    kind: "data",
    consequences: ["clients-refused now", "data-lost eventually"],
    checks: "states-its-cause",
    find: createClusterRule((snapshot) => {
      const election = selectElection(snapshot.observers.map((one) => one.election));
      const leader = election?.kind === "value" && election.value.kind === "read" ? election.value.leader : null;
      const own = snapshot.configuration?.rpcAddress ?? null;
      if (leader === null || own === null || isSameAddress(leader, own)) return null;
      const facts = { clusterId: snapshot.configuration?.clusterId ?? "", leader: formatAddress(leader) };
      return { facts, evidence: [snapshot.reportEvidence, ...listElectionEvidence(snapshot)] };
    }),
  },
  // The leader goes on listing a dead TaskManager until its heartbeat times out.
  "flink/NoTaskManagers": {
    level: "degraded",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: "states-its-cause",
    find: createClusterRule((snapshot) => {
      if (snapshot.deployment.on === "yarn" || listWorkingTaskManagers(snapshot)?.length !== 0) return null;
      return listActiveJobs(snapshot).length > 0 ? { level: "critical" } : {};
    }),
  },
  "flink/DuplicateApplications": {
    level: "degraded",
    kind: "data",
    consequences: [],
    checks: "states-its-cause",
    find: createClusterRule(({ yarn }) => {
      const active =
        yarn?.applications.kind === "value" ? yarn.applications.value.filter(({ hasEnded }) => !hasEnded) : [];
      if (yarn === null || active.length < 2) return null;
      const facts = { name: active[0]?.name ?? "", applications: active.map(({ id }) => id).join(", ") };
      return { facts, evidence: [yarn.applications.evidence.id] };
    }),
  },
  "flink/NoStandby": {
    level: "watch",
    traits: ["absence-effect", "run-effect"],
    consequences: ["clients-refused on-failure"],
    find: createClusterRule((snapshot) => {
      const { deployment, highAvailability, leadership, jobManagers } = snapshot;
      if (deployment.on === "yarn" || highAvailability !== "zookeeper" || leadership.kind !== "known") return null;
      const mayHaveStandby = jobManagers.some(
        ({ memberState }) => memberState.kind === "standby" || isMemberStateUnknown(memberState),
      );
      return mayHaveStandby ? null : { facts: { leader: leadership.member }, evidence: listElectionEvidence(snapshot) };
    }),
  },
  "flink/NoHighAvailability": {
    level: "watch",
    consequences: ["work-ended on-failure", "work-ended on-restart"],
    find: createClusterRule(({ highAvailability, report }) =>
      highAvailability === "none" && report.kind === "value" ? {} : null,
    ),
  },
  "flink/TooFewAttempts": {
    level: "watch",
    consequences: ["clients-refused on-failure"],
    find: createClusterRule(({ deployment, configuration }) =>
      deployment.on === "yarn" && configuration?.highAvailability !== "none" && configuration?.yarnAttempts === 1
        ? {}
        : null,
    ),
  },
  // YARN starts TaskManagers when a job needs them, and an application cluster has no use for free slots.
  "flink/NoFreeSlots": {
    level: "watch",
    traits: ["run-effect"],
    consequences: ["some-clients-refused on-failure"],
    find: createClusterRule(({ deployment, slots }) =>
      deployment.on === "standalone" &&
      deployment.mode === "session" &&
      slots !== null &&
      slots.total > 0 &&
      slots.free === 0
        ? { facts: { total: slots.total } }
        : null,
    ),
  },
  // If no JobManager can be read, the jobs may have stopped, so this counts as a possible outage.
  "flink/JobsNotRead": {
    level: "critical",
    consequences: [],
    checks: [],
    find: ({ report, leadership, reportEvidence }: FlinkSnapshot) =>
      report.kind === "value" || leadership.kind === "none"
        ? []
        : [
            {
              subject: { kind: "cluster" } as const,
              facts: {},
              evidence: [reportEvidence],
              unconfirmedReason: report.reason,
            },
          ],
  },
  "flink/LeaderUnknown": {
    level: "unknown",
    consequences: [],
    find: createUnknownRule(
      ({ leadership, report }) => (leadership.kind === "unknown" && report.kind === "value" ? leadership.reason : null),
      listElectionEvidence,
    ),
  },
  "flink/ClusterPartlyRead": {
    level: "unknown",
    consequences: [],
    find: createUnknownRule(({ report, deployment }) => {
      const value = getDetailValue(report);
      if (value === null) return null;
      const details = [value.taskManagers, ...(deployment.on === "yarn" ? [value.configuration, value.version] : [])];
      const jvms = [value.jvm, ...(getDetailValue(value.taskManagers) ?? []).map(({ jvm }) => jvm)];
      return [...details, ...jvms].find((detail) => detail.kind === "missing")?.reason ?? null;
    }),
  },
  "flink/YarnNotRead": {
    level: "unknown",
    consequences: [],
    find: createUnknownRule(
      ({ yarn }) => {
        if (yarn === null || yarn.applications.kind === "value") return null;
        const { reason } = yarn.applications;
        return reason.code === "flink/resourcemanager-standby"
          ? createMessage("flink/no-active-resourcemanager")
          : reason;
      },
      ({ observers }) => observers.map(({ applications }) => applications.evidence.id),
    ),
  },
} satisfies FindingGroup<"flink", FlinkSnapshot>;
