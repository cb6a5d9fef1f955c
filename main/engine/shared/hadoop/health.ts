import { sentence } from "../../../../contract/i18n/message";
import type { HealthRule } from "../../engine";
import { unknownAmong, type ProcessMember } from "../member-process";
import { ofEachMember, wherePartlyRead } from "../member-rule";
import type { Reading } from "../../../probe/probe";
import { markUnmonitoredRule } from "../unmonitored";
import type { HadoopEngine } from "./messages";
import type { Daemon } from "./standing";

/** A daemon that belongs to the cluster and is not in the inventory. */
export interface NotFound {
  readonly service: string;
  readonly name: string;
}

type AnyDaemon = Daemon<ProcessMember["site"]>;

/** Creates the health rules common to all Hadoop daemons. `serviceOf` returns a daemon's display name. */
export function daemonRules<S, D extends AnyDaemon>(
  engine: HadoopEngine,
  daemonsOf: (snapshot: S) => readonly D[],
  serviceOf: (daemon: D) => string,
) {
  const each = ofEachMember<"answer" | "liveness", D, S>(daemonsOf, "answer");
  const rule = {
    hung: each(`${engine}/DaemonHung`, "degraded", (daemon) =>
      daemon.standing.kind === "hung"
        ? { facts: { pid: daemon.standing.pid, service: serviceOf(daemon) }, of: "liveness" }
        : null,
    ),
    keepsRestarting: each(`${engine}/KeepsRestarting`, "degraded", (daemon) =>
      daemon.keepsRestarting ? { of: "liveness" } : null,
    ),
  };
  const notRead: HealthRule<S> = {
    code: `${engine}/DaemonNotRead`,
    level: "unknown",
    find: (snapshot) =>
      unknownAmong(daemonsOf(snapshot)).map(({ member, answer, standing }) => ({
        subject: { kind: "member", member },
        facts: { member },
        evidence: [answer.evidence.id],
        cannotTell: "reason" in standing ? standing.reason : sentence(`${engine}/does-not-run`, { member }),
      })),
  };
  return { ...rule, each, notRead };
}

/**
 * Creates a rule that reports an unknown state for each daemon that the cluster refers to but Evenkeel does not
 * monitor.
 */
export function whereNotFound<S>(
  engine: HadoopEngine,
  missing: (snapshot: S) => readonly NotFound[],
  tellers: (snapshot: S) => readonly AnyDaemon[],
): HealthRule<S> {
  return markUnmonitoredRule({
    code: `${engine}/DaemonNotFound`,
    level: "unknown",
    find: (snapshot) =>
      missing(snapshot).map(({ service, name }) => ({
        subject: { kind: "object", object: `${service} ${name}`, member: "" },
        facts: { service, name },
        evidence: tellers(snapshot).map(({ answer }) => answer.evidence.id),
        cannotTell: sentence(`${engine}/not-found`, { service, name }),
      })),
  });
}

/** Creates a rule that reports active, standby and observer daemons for which some probes failed. */
export function whereDaemonPartlyRead<S, D extends AnyDaemon>(
  engine: HadoopEngine,
  daemonsOf: (snapshot: S) => readonly D[],
  asked: (daemon: D) => readonly (Reading<unknown> | null)[],
): HealthRule<S> {
  return wherePartlyRead(`${engine}/DaemonPartlyRead`, (snapshot) =>
    daemonsOf(snapshot)
      .filter(({ standing: { kind } }) => kind === "active" || kind === "standby" || kind === "observer")
      .map((daemon) => ({
        member: daemon.member,
        readings: [daemon.answer, daemon.liveness, ...asked(daemon)].filter(
          (one): one is Reading<unknown> => one !== null && !isLeftToActive(daemon, one),
        ),
      })),
  );
}

/** Before Hadoop 3.3, a standby ResourceManager redirects requests for its metrics. This is not an error. */
function isLeftToActive({ standing }: AnyDaemon, reading: Reading<unknown>): boolean {
  return (
    standing.kind === "standby" && reading.kind === "not-there" && reading.reason.code === "yarn/only-active-tells"
  );
}
