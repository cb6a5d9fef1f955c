import type { FindingCode } from "../../../../contract/model/health";
import { sentence } from "../../../../contract/i18n/message";
import { each, evidenceOf, names, whole, wholeOrDoubt, type Rule } from "./rule";
import {
  answering,
  leaderIn,
  memberNamed,
  namedLeaders,
  receivesFromElsewhere,
  standbyLeader,
  timelineOf,
  undetermined,
  writers,
} from "../snapshot";
import { identifiersIn } from "../candidates";
import { storeSaid } from "../store";
import { toldByMajority } from "../../shared/told-by-most";

const withoutLeader: readonly FindingCode[] = [
  "patroni/PatroniStopped",
  "patroni/PatroniHung",
  "patroni/ServerNotRunning",
  "patroni/NotStreaming",
  "patroni/NotListed",
  "patroni/LeaderViewsDiffer",
];

/** Health rules for the writable primary, the leader key and the DCS. */
export const leadershipRules: readonly Rule[] = [
  whole(
    "patroni/StoreLost",
    "critical",
    (snapshot) => {
      const { asked, isLost } = storeSaid(snapshot);
      if (!isLost) return null;
      const isFailsafe = snapshot.settings?.isFailsafe === true;
      const kind = snapshot.members.find(({ site }) => site.settings.storeKind !== "")?.site.settings.storeKind ?? "";
      return {
        facts: {
          kind,
          asked,
          named: namedLeaders(snapshot)
            .filter((name) => name !== null)
            .join(", "),
          writing: names(writers(snapshot)),
        },
        ...(isFailsafe && writers(snapshot).length === 1 && { level: "degraded" as const }),
        evidence: evidenceOf(snapshot.members, "store", "status"),
      };
    },
    ["patroni/NoLeader", "patroni/StoreUnwell", "patroni/StoreNotSeen", ...withoutLeader],
  ),
  whole(
    "patroni/TwoPrimaries",
    "critical",
    (snapshot) => {
      const taking = writers(snapshot);
      if (taking.length < 2) return null;
      // A member whose Patroni uses a different DCS can be the leader there, so trust the leader key that most members
      // see.
      const most = toldByMajority(
        snapshot.members.flatMap(({ cluster: view }) => (view.kind === "value" ? [leaderIn(view.value) ?? ""] : [])),
      );
      const named = most === null || most === "" ? namedLeaders(snapshot).filter((name) => name !== null) : [most];
      return {
        facts: {
          members: taking.map((member) => `${member.member} (${timelineOf(member) ?? "?"})`).join(", "),
          named: named.map((name) => memberNamed(snapshot, name)).join(", "),
          others: names(taking.filter(({ name }) => !named.includes(name))),
        },
        evidence: evidenceOf(taking, "status", "postmaster", "server"),
      };
    },
    [
      "patroni/PrimaryUnguarded",
      "patroni/PatroniHung",
      "patroni/PatroniStopped",
      "patroni/LeaderViewsDiffer",
      "patroni/TimelineBehind",
      "patroni/NotStreaming",
      "patroni/NotListed",
    ],
  ),
  wholeOrDoubt(
    "patroni/NoLeader",
    "critical",
    (snapshot) => {
      if (
        writers(snapshot).length > 0 ||
        answering(snapshot).some(({ standing }) => standing.kind === "standby-leader")
      )
        return null;
      const named = namedLeaders(snapshot).filter((name) => name !== null);
      const missing = undetermined(snapshot);
      const strangers = named.filter((name) => !snapshot.members.some((member) => member.name === name));
      const facts = { named: named.map((name) => memberNamed(snapshot, name)).join(", ") };
      const evidence = evidenceOf(snapshot.members, "status", "cluster", "postmaster");
      if (strangers.length > 0)
        return {
          facts,
          evidence,
          cannotTell: sentence("patroni/leader-not-kept-here", { leader: strangers.join(", ") }),
        };
      // An unreachable member may be the leader, and is the leader if the other members report it as such.
      return missing.length === 0 && snapshot.members.length > 0
        ? { facts, evidence }
        : { facts, evidence, cannotTell: sentence("patroni/not-all-seen", { members: names(missing) }) };
    },
    withoutLeader,
  ),
  wholeOrDoubt("patroni/StandbyClusterUnfed", "degraded", (snapshot) => {
    const leader = standbyLeader(snapshot);
    const receives = leader === null ? true : receivesFromElsewhere(leader);
    if (leader === null || receives === true) return null;
    const { replayedAt, replicationState } = leader.standing.status;
    const facts = {
      leader: leader.member,
      since: replayedAt === null ? "patroni/unfed.no-change" : "patroni/unfed.since",
      replayedAt: replayedAt ?? 0,
    };
    const evidence = evidenceOf([leader], "status", "postmaster", "server", "settings");
    if (receives === null)
      return { facts, evidence, cannotTell: sentence("patroni/receiver-not-seen", { member: leader.member }) };
    return snapshot.settings?.mayFollowArchive === true || replicationState !== null
      ? { facts, evidence, cannotTell: sentence("patroni/may-follow-archive", { member: leader.member }) }
      : { facts, evidence };
  }),
  each(
    "patroni/PrimaryUnguarded",
    "critical",
    ({ takesWrites, standing, postmaster }) =>
      takesWrites === true && (standing.kind === "stopped" || standing.kind === "hung")
        ? {
            facts: {
              pid: postmaster.kind === "value" && postmaster.value.kind === "running" ? postmaster.value.pid : 0,
            },
            of: "postmaster",
          }
        : null,
    ["patroni/PatroniHung", "patroni/PatroniStopped"],
  ),
  whole("patroni/LeaderViewsDiffer", "degraded", (snapshot) => {
    if (namedLeaders(snapshot).length < 2) return null;
    const told = snapshot.members.flatMap(({ member, cluster: view }) =>
      view.kind === "value" ? [`${member}: ${leaderIn(view.value) ?? "-"}`] : [],
    );
    return { facts: { views: told.join(", ") }, evidence: evidenceOf(snapshot.members, "cluster") };
  }),
  whole("patroni/SystemIdentifierDiffers", "critical", (snapshot) => {
    const told = identifiersIn(snapshot);
    if (new Set(told.map(({ id }) => id)).size < 2) return null;
    const most = toldByMajority(told.map(({ id }) => id));
    return {
      facts: {
        who: `patroni/strangers.${most === null ? "undecided" : "odd"}`,
        odd: told.flatMap(({ member, id }) => (id === most ? [] : [member])).join(", "),
        members: told.map(({ member, id }) => `${member}: ${id}`).join(", "),
      },
    };
  }),
];
