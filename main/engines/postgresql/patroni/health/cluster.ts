import { createMessage } from "../../../../../contract/i18n/message";
import type { FindingGroup } from "../../../api/findings";
import { serverFindings } from "../../../shared/findings";
import { checkHostReachable } from "../../../shared/investigate/check-host";
import { checkLogs } from "../../../shared/investigate/check-logs";
import { listSynchronousStandbys, listCandidatesWithUnknownState } from "../model/candidates";
import { checkCandidates, synchronousChecks, storeChecks } from "./diagnostics";
import {
  createMemberRule,
  listProbeResponseIds,
  joinMemberNames,
  createClusterRule,
  createSuspectedProblemRule,
} from "./rule";
import { listRespondingMembers, findSoleLeader, type PatroniSnapshot } from "../snapshot";
import { isDcsDown, isDcsHealthCheckTrustworthy, assessDcsAvailability } from "../model/dcs";
import { listFailoverCandidates } from "../recovery/safety";

const flappingChangesPerDay = 3;
const dayMs = 24 * 60 * 60_000;
/**
 * The allowed clock skew between a member's host and the computer that runs Evenkeel. It is added to Patroni's `ttl`
 * setting when deciding whether the member's last contact with the DCS is too old.
 */
const clockToleranceMs = 60_000;

/** Health rules for failover readiness and cluster configuration. */
export const clusterFindings = {
  "patroni/NoCandidate": {
    level: "degraded",
    traits: ["blocks-takeover", "absence-effect"],
    consequences: ["clients-refused on-failure"],
    checks: [checkCandidates],
    find: createSuspectedProblemRule((snapshot) => {
      const leader = findSoleLeader(snapshot);
      const others = snapshot.members.filter(({ member }) => member !== leader?.member);
      if (leader === null || others.length === 0 || listFailoverCandidates(snapshot).length > 0) return null;
      const possibleCandidates = listCandidatesWithUnknownState(snapshot).join(", ");
      return possibleCandidates === ""
        ? { facts: { leader: leader.member, others: joinMemberNames(others) } }
        : {
            facts: { leader: leader.member, others: possibleCandidates },
            unconfirmedReason: createMessage("patroni/candidates-not-seen", { members: possibleCandidates }),
          };
    }),
  },
  "patroni/Paused": {
    level: "watch",
    traits: ["blocks-takeover"],
    consequences: ["clients-refused on-failure"],
    find: createClusterRule((snapshot) => {
      const reporting = listRespondingMembers(snapshot).filter(({ memberState }) => memberState.status.isPaused);
      if (reporting.length === 0) return null;
      return { facts: { members: joinMemberNames(reporting) }, evidence: listProbeResponseIds(reporting, "status") };
    }),
  },
  "patroni/SynchronousMissing": {
    level: "degraded",
    kind: "data",
    traits: ["interruption"],
    consequences: { usually: ["data-lost on-failure"], ifCritical: ["clients-refused now"] },
    checks: synchronousChecks,
    find: createClusterRule((snapshot) => {
      const leader = findSoleLeader(snapshot);
      if (leader === null || snapshot.settings?.isSynchronous !== true || listSynchronousStandbys(snapshot).length > 0)
        return null;
      const { isStrict } = snapshot.settings;
      return {
        facts: { leader: leader.member },
        level: isStrict ? "critical" : "degraded",
        evidence: [leader.cluster.evidence.id],
      };
    }),
  },
  "patroni/SynchronousTooFew": {
    level: "watch",
    kind: "data",
    consequences: [],
    find: createClusterRule((snapshot) => {
      const leader = findSoleLeader(snapshot);
      if (leader === null || snapshot.settings?.isSynchronous !== true) return null;
      const has = listSynchronousStandbys(snapshot).length;
      const configured = snapshot.settings.synchronousCount;
      if (has === 0 || has >= configured) return null;
      return {
        facts: { leader: leader.member, has, wanted: configured },
        evidence: listProbeResponseIds([leader], "cluster", "settings"),
      };
    }),
  },
  "patroni/FailsafeActive": {
    level: "degraded",
    consequences: ["clients-refused on-failure"],
    checks: storeChecks,
    find: createClusterRule((snapshot) => {
      const reporting = listRespondingMembers(snapshot).filter(
        ({ memberState }) => memberState.status.isFailsafeActive,
      );
      return reporting.length === 0
        ? null
        : { facts: { members: joinMemberNames(reporting) }, evidence: listProbeResponseIds(reporting, "status") };
    }),
  },
  "patroni/StoreUnwell": {
    level: "watch",
    consequences: [],
    checks: storeChecks,
    find: (snapshot) => {
      const { lost, isLost } = assessDcsAvailability(snapshot);
      if (lost === 0 || isLost) return [];
      return snapshot.members
        .filter((member) => isDcsHealthCheckTrustworthy(member) && isDcsDown(member.store))
        .map(({ member, memberConfig, store }) => ({
          subject: { kind: "member", member },
          facts: {
            member,
            kind: memberConfig.settings.storeKind,
            store: `${memberConfig.settings.storeHost}:${memberConfig.settings.storePort}`,
          },
          evidence: [store.evidence.id],
        }));
    },
  },
  "patroni/StoreNotSeen": {
    level: "degraded",
    consequences: ["clients-refused eventually"],
    checks: storeChecks,
    find: createMemberRule(({ status, isDcsStalled }, { settings }) => {
      if (status.kind !== "value" || status.value.storeSeenAt === null || settings === null || !isDcsStalled)
        return null;
      const ageMs = status.evidence.takenAt - status.value.storeSeenAt;
      return ageMs > settings.ttlMs + clockToleranceMs ? { facts: { ageMs, ttlMs: settings.ttlMs } } : null;
    }),
  },
  "patroni/NotListed": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: [],
    checks: [checkHostReachable, ...storeChecks],
    find: createMemberRule((member, { view }) => (view !== null && member.listed === null ? { of: "cluster" } : null)),
  },
  "patroni/MemberUnknownHere": {
    level: "watch",
    consequences: [],
    findsUnmonitored: true,
    find: ({ view, members }) =>
      (view?.members ?? [])
        .filter(({ name }) => !members.some((member) => member.name === name))
        .map(({ name, host }) => ({
          subject: { kind: "object", object: name, member: name },
          facts: { name, host: host ?? "?" },
          evidence: listProbeResponseIds(members, "cluster"),
        })),
  },
  "patroni/PendingRestart": {
    level: "watch",
    consequences: [],
    find: createClusterRule(({ members }) => {
      const waiting = members.filter(({ status }) => status.kind === "value" && status.value.needsRestart);
      // Patroni names the settings only from 3.2.2 on, so the servers are asked.
      const names = waiting.flatMap(({ parameters }) =>
        parameters.kind === "value" ? (parameters.value["pending_restart"]?.split(" ") ?? []) : [],
      );
      const settings = [...new Set(names)].sort().join(", ") || "patroni/changed-settings";
      return waiting.length === 0 ? null : { facts: { members: joinMemberNames(waiting), settings } };
    }),
  },
  "patroni/WatchdogFailed": {
    level: "degraded",
    consequences: ["data-lost on-failure"],
    checks: [checkLogs({ failure: /watchdog/i, isLoggedOnce: true })],
    find: createMemberRule(({ status }) => (status.kind === "value" && status.value.hasWatchdogFailed ? {} : null)),
  },
  "patroni/SwitchoverScheduled": {
    level: "watch",
    consequences: [],
    find: createClusterRule(({ view }) =>
      view?.scheduledSwitchover == null
        ? null
        : { facts: { at: Date.parse(view.scheduledSwitchover.at), to: view.scheduledSwitchover.to } },
    ),
  },
  "patroni/LeaderChanging": {
    level: "watch",
    consequences: [],
    checks: [],
    find: createClusterRule((snapshot) => {
      const sourceMember = findSoleLeader(snapshot) ?? listRespondingMembers(snapshot)[0];
      if (sourceMember?.history.kind !== "value") return null;
      const { takenAt, id } = sourceMember.history.evidence;
      const recent = sourceMember.history.value.filter(({ at }) => at !== null && takenAt - at < dayMs).length;
      return recent < flappingChangesPerDay ? null : { facts: { changes: recent }, evidence: [id] };
    }),
  },
  "patroni/TimesUnsafe": {
    level: "watch",
    consequences: ["clients-refused eventually"],
    find: createClusterRule(({ settings, members }) => {
      if (settings === null || settings.loopWaitMs + 2 * settings.retryTimeoutMs <= settings.ttlMs) return null;
      const { ttlMs, loopWaitMs, retryTimeoutMs } = settings;
      return { facts: { ttlMs, loopWaitMs, retryTimeoutMs }, evidence: listProbeResponseIds(members, "settings") };
    }),
  },
  "patroni/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    find: createMemberRule((member) => (member.keepsRestarting ? { of: "liveness" } : null)),
  },
  "patroni/VersionsDiffer": {
    ...serverFindings.VersionsDiffer,
    find: createClusterRule((snapshot) => {
      const reporting = listRespondingMembers(snapshot);
      if (new Set(reporting.map(({ memberState }) => memberState.status.version)).size < 2) return null;
      return {
        facts: {
          members: reporting.map(({ member, memberState }) => `${member}: ${memberState.status.version}`).join(", "),
        },
      };
    }),
  },
} satisfies FindingGroup<"patroni", PatroniSnapshot>;
