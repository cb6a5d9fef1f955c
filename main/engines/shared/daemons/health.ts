import { createMessage } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import type { FindingRule } from "../../api/rules";
import { listMembersInUnknownState, type MemberWithProcess } from "../process/member-process";
import { createMemberHealthRuleFactory, createProbeFailureRule } from "../health/member-rule";
import { markAsUnmonitoredMemberRule } from "../health/unmonitored";
import type { DaemonEngine } from "./messages";
import type { BaseDaemonStatus } from "./daemon-state";

/** A daemon that belongs to the cluster and is not in the inventory. */
export interface UnmonitoredDaemon {
  readonly service: string;
  readonly name: string;
}

type AnyDaemon = BaseDaemonStatus<MemberWithProcess["memberConfig"]>;

/**
 * Creates the health rules common to all daemons: hung, restarting repeatedly, and unreadable. `getServiceName`
 * returns a daemon's display name.
 */
export function createDaemonHealthRules<S, D extends AnyDaemon>(
  engine: DaemonEngine,
  listDaemons: (snapshot: S) => readonly D[],
  getServiceName: (daemon: D) => string,
) {
  const each = createMemberHealthRuleFactory<"answer" | "liveness", D, S>(listDaemons, "answer");
  const rule = {
    hung: each(`${engine}/DaemonHung`, (daemon) =>
      daemon.memberState.kind === "hung"
        ? { facts: { pid: daemon.memberState.pid, service: getServiceName(daemon) }, of: "liveness" }
        : null,
    ),
    keepsRestarting: each(`${engine}/KeepsRestarting`, (daemon) =>
      daemon.keepsRestarting ? { of: "liveness" } : null,
    ),
  };
  const notRead: FindingRule<S> = {
    code: `${engine}/DaemonNotRead`,
    find: (snapshot) =>
      listMembersInUnknownState(listDaemons(snapshot)).map(({ member, answer, memberState }) => ({
        subject: { kind: "member", member },
        facts: { member },
        evidence: [answer.evidence.id],
        unconfirmedReason:
          "reason" in memberState ? memberState.reason : createMessage(`${engine}/does-not-run`, { member }),
      })),
  };
  return { ...rule, each, notRead };
}

/**
 * Creates a rule that reports an unknown state for each daemon that the cluster refers to but Evenkeel does not
 * monitor.
 */
export function createUnmonitoredDaemonRule<S>(
  engine: DaemonEngine,
  missing: (snapshot: S) => readonly UnmonitoredDaemon[],
  listReporters: (snapshot: S) => readonly AnyDaemon[],
): FindingRule<S> {
  return markAsUnmonitoredMemberRule({
    code: `${engine}/DaemonNotFound`,
    find: (snapshot) =>
      missing(snapshot).map(({ service, name }) => ({
        subject: { kind: "object", object: `${service} ${name}`, member: "" },
        facts: { service, name },
        evidence: listReporters(snapshot).map(({ answer }) => answer.evidence.id),
        unconfirmedReason: createMessage(`${engine}/not-found`, { service, name }),
      })),
  });
}

/** Creates a rule that reports active, standby and observer daemons for which some probes failed. */
export function createIncompleteStatusRule<S, D extends AnyDaemon>(
  engine: DaemonEngine,
  listDaemons: (snapshot: S) => readonly D[],
  listReadings: (daemon: D) => readonly (Reading<unknown> | null)[],
): FindingRule<S> {
  return createProbeFailureRule(`${engine}/DaemonPartlyRead`, (snapshot) =>
    listDaemons(snapshot)
      .filter(({ memberState: { kind } }) => kind === "active" || kind === "standby" || kind === "observer")
      .map((daemon) => ({
        member: daemon.member,
        readings: [daemon.answer, daemon.liveness, ...listReadings(daemon)].filter(
          (one): one is Reading<unknown> => one !== null && !isStandbyRedirect(daemon, one),
        ),
      })),
  );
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
