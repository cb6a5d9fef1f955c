import { sentence } from "../../../../contract/i18n/message";
import { candidatesOf, listedSynchronous, mayBeCandidates } from "../candidates";
import { each, evidenceOf, names, whole, wholeOrDoubt, type Rule } from "./rule";
import { answering, soleLeader } from "../snapshot";
import { isStoreGone, isWitness, storeSaid } from "../store";

const flappingChanges = 3;
const dayMs = 24 * 60 * 60_000;
/**
 * The clock difference between the host and this computer that is tolerated before a member is reported as out of
 * contact with the DCS.
 */
const clockToleranceMs = 60_000;

/** Health rules for failover readiness and cluster configuration. */
export const clusterRules: readonly Rule[] = [
  wholeOrDoubt("patroni/NoCandidate", "degraded", (snapshot) => {
    const leader = soleLeader(snapshot);
    const others = snapshot.members.filter(({ member }) => member !== leader?.member);
    if (leader === null || others.length === 0 || candidatesOf(snapshot).length > 0) return null;
    const unseen = mayBeCandidates(snapshot).join(", ");
    return unseen === ""
      ? { facts: { leader: leader.member, others: names(others) } }
      : {
          facts: { leader: leader.member, others: unseen },
          cannotTell: sentence("patroni/candidates-not-seen", { members: unseen }),
        };
  }),
  whole("patroni/Paused", "watch", (snapshot) => {
    const told = answering(snapshot).filter(({ standing }) => standing.status.isPaused);
    if (told.length === 0) return null;
    return { facts: { members: names(told) }, evidence: evidenceOf(told, "status") };
  }),
  whole("patroni/SynchronousMissing", "degraded", (snapshot) => {
    const leader = soleLeader(snapshot);
    if (leader === null || snapshot.settings?.isSynchronous !== true || listedSynchronous(snapshot).length > 0)
      return null;
    const { isStrict } = snapshot.settings;
    return {
      facts: { leader: leader.member },
      level: isStrict ? "critical" : "degraded",
      evidence: [leader.cluster.evidence.id],
    };
  }),
  whole("patroni/SynchronousTooFew", "watch", (snapshot) => {
    const leader = soleLeader(snapshot);
    if (leader === null || snapshot.settings?.isSynchronous !== true) return null;
    const has = listedSynchronous(snapshot).length;
    const wanted = snapshot.settings.synchronousCount;
    if (has === 0 || has >= wanted) return null;
    return { facts: { leader: leader.member, has, wanted }, evidence: evidenceOf([leader], "cluster", "settings") };
  }),
  whole("patroni/FailsafeActive", "degraded", (snapshot) => {
    const told = answering(snapshot).filter(({ standing }) => standing.status.isFailsafeActive);
    return told.length === 0 ? null : { facts: { members: names(told) }, evidence: evidenceOf(told, "status") };
  }),
  {
    code: "patroni/StoreUnwell",
    level: "watch",
    find: (snapshot) => {
      const { lost, isLost } = storeSaid(snapshot);
      if (lost === 0 || isLost) return [];
      return snapshot.members
        .filter((member) => isWitness(member) && isStoreGone(member.store))
        .map(({ member, site, store }) => ({
          subject: { kind: "member", member },
          facts: {
            member,
            kind: site.settings.storeKind,
            store: `${site.settings.storeHost}:${site.settings.storePort}`,
          },
          evidence: [store.evidence.id],
        }));
    },
  },
  each("patroni/StoreNotSeen", "degraded", ({ status, storeStoodStill }, { settings }) => {
    if (status.kind !== "value" || status.value.storeSeenAt === null || settings === null || !storeStoodStill)
      return null;
    const ageMs = status.evidence.takenAt - status.value.storeSeenAt;
    return ageMs > settings.ttlMs + clockToleranceMs ? { facts: { ageMs, ttlMs: settings.ttlMs } } : null;
  }),
  each("patroni/NotListed", "degraded", (member, { view }) =>
    view !== null && member.listed === null ? { of: "cluster" } : null,
  ),
  {
    code: "patroni/MemberUnknownHere",
    level: "watch",
    findsUnmonitored: true,
    find: ({ view, members }) =>
      (view?.members ?? [])
        .filter(({ name }) => !members.some((member) => member.name === name))
        .map(({ name, host }) => ({
          subject: { kind: "object", object: name, member: name },
          facts: { name, host: host ?? "?" },
          evidence: evidenceOf(members, "cluster"),
        })),
  },
  each("patroni/PendingRestart", "watch", ({ status }) =>
    status.kind === "value" && status.value.needsRestart ? {} : null,
  ),
  each("patroni/WatchdogFailed", "degraded", ({ status }) =>
    status.kind === "value" && status.value.hasWatchdogFailed ? {} : null,
  ),
  whole("patroni/SwitchoverScheduled", "watch", ({ view }) =>
    view?.scheduledSwitchover == null
      ? null
      : { facts: { at: Date.parse(view.scheduledSwitchover.at), to: view.scheduledSwitchover.to } },
  ),
  whole("patroni/LeaderChanging", "watch", (snapshot) => {
    const teller = soleLeader(snapshot) ?? answering(snapshot)[0];
    if (teller?.history.kind !== "value") return null;
    const { takenAt, id } = teller.history.evidence;
    const recent = teller.history.value.filter(({ at }) => at !== null && takenAt - at < dayMs).length;
    return recent < flappingChanges ? null : { facts: { changes: recent }, evidence: [id] };
  }),
  whole("patroni/TimesUnsafe", "watch", ({ settings, members }) => {
    if (settings === null || settings.loopWaitMs + 2 * settings.retryTimeoutMs <= settings.ttlMs) return null;
    const { ttlMs, loopWaitMs, retryTimeoutMs } = settings;
    return { facts: { ttlMs, loopWaitMs, retryTimeoutMs }, evidence: evidenceOf(members, "settings") };
  }),
  each("patroni/KeepsRestarting", "degraded", (member) => (member.keepsRestarting ? { of: "liveness" } : null)),
  whole("patroni/VersionsDiffer", "watch", (snapshot) => {
    const told = answering(snapshot);
    if (new Set(told.map(({ standing }) => standing.status.version)).size < 2) return null;
    return {
      facts: { members: told.map(({ member, standing }) => `${member}: ${standing.status.version}`).join(", ") },
    };
  }),
];
