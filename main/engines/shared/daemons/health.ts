import { createMessage } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import type { FindingDeclaration } from "../../api/findings";
import { listMembersInUnknownState, type MemberWithProcess } from "../process/member-process";
import { createMemberHealthRuleFactory, createProbeFailureRule } from "../health/member-rule";
import type { DaemonEngine } from "./messages";
import type { BaseDaemonStatus } from "./daemon-state";

/** A daemon that belongs to the cluster and is not in the inventory. */
export interface UnmonitoredDaemon {
  readonly service: string;
  readonly name: string;
}

type AnyDaemon = BaseDaemonStatus<MemberWithProcess["memberConfig"]>;

/**
 * Declares the findings common to all daemons: hung, restarting repeatedly, and unreadable. `getServiceName`
 * returns a daemon's display name.
 */
export function declareDaemonFindings<S, D extends AnyDaemon>(
  engine: DaemonEngine,
  listDaemons: (snapshot: S) => readonly D[],
  getServiceName: (daemon: D) => string,
) {
  const each = createMemberHealthRuleFactory<"answer" | "liveness", D, S>(listDaemons, "answer");
  const hung = {
    level: "degraded",
    kind: "unresponsive",
    consequences: [],
    find: each((daemon) =>
      daemon.memberState.kind === "hung"
        ? { facts: { pid: daemon.memberState.pid, service: getServiceName(daemon) }, of: "liveness" }
        : null,
    ),
  } satisfies FindingDeclaration<S>;
  const keepsRestarting = {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    find: each((daemon) => (daemon.keepsRestarting ? { of: "liveness" } : null)),
  } satisfies FindingDeclaration<S>;
  const notRead = {
    level: "unknown",
    consequences: [],
    find: (snapshot) =>
      listMembersInUnknownState(listDaemons(snapshot)).map(({ member, answer, memberState }) => ({
        subject: { kind: "member", member },
        facts: { member },
        evidence: [answer.evidence.id],
        unconfirmedReason:
          "reason" in memberState ? memberState.reason : createMessage(`${engine}/does-not-run`, { member }),
      })),
  } satisfies FindingDeclaration<S>;
  return { each, hung, keepsRestarting, notRead };
}

/**
 * Declares `DaemonNotFound`, which reports an unknown state for each daemon that the cluster refers to but Evenkeel does not
 * monitor.
 */
export function declareUnmonitoredDaemons<S>(
  engine: DaemonEngine,
  missing: (snapshot: S) => readonly UnmonitoredDaemon[],
  listReporters: (snapshot: S) => readonly AnyDaemon[],
): FindingDeclaration<S> {
  return {
    level: "unknown",
    consequences: [],
    findsUnmonitored: true,
    find: (snapshot) =>
      missing(snapshot).map(({ service, name }) => ({
        subject: { kind: "object", object: `${service} ${name}`, member: "" },
        facts: { service, name },
        evidence: listReporters(snapshot).map(({ answer }) => answer.evidence.id),
        unconfirmedReason: createMessage(`${engine}/not-found`, { service, name }),
      })),
  };
}

/** Declares `DaemonPartlyRead`, for the active, standby and observer daemons for which some probes failed. */
export function declarePartlyReadDaemons<S, D extends AnyDaemon>(
  listDaemons: (snapshot: S) => readonly D[],
  listReadings: (daemon: D) => readonly (Reading<unknown> | null)[],
): FindingDeclaration<S> {
  const find = createProbeFailureRule<S>((snapshot) =>
    listDaemons(snapshot)
      .filter(({ memberState: { kind } }) => kind === "active" || kind === "standby" || kind === "observer")
      .map((daemon) => ({
        member: daemon.member,
        readings: [daemon.answer, daemon.liveness, ...listReadings(daemon)].filter(
          (one): one is Reading<unknown> => one !== null && !isStandbyRedirect(daemon, one),
        ),
      })),
  );
  return { level: "unknown", consequences: [], find };
}

/**
 * Returns true if a probe failed only because a standby ResourceManager redirected it to the active one. This is normal
 * before Hadoop 3.3.
 */
function isStandbyRedirect({ memberState }: AnyDaemon, reading: Reading<unknown>): boolean {
  return (
    memberState.kind === "standby" &&
    reading.kind === "not-there" &&
    /\/(?:only-active-tells|resourcemanager-standby)$/.test(reading.reason.code)
  );
}
