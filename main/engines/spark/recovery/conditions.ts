import { type Message, createMessage } from "../../../../contract/i18n/message";
import { checkOnlyActive, listActiveMasters } from "../../shared/daemons/masters";
import { type MemberConditionParams, defineRecoveryConditions } from "../../shared/plans/conditions";
import { createProcessStateConditionChecks, createStopStartStepBuilders } from "../../shared/process/member-process";
import { listSuccessors } from "../../shared/safety/takeover";
import { getValue } from "../reading/probes";
import { getMasterGroup } from "./safety";
import { type SparkSnapshot, findMember, findRegistration, listDriversOn } from "../snapshot";

/** The property names are stored in journals, so never rename one. */
export const {
  conditions,
  checks,
  evaluators: sparkEvaluators,
} = defineRecoveryConditions<SparkSnapshot>("spark")({
  ...createProcessStateConditionChecks("spark", findMember),
  runs: (now, { member }: MemberConditionParams) =>
    findMember(now, member)?.answer.kind === "value" ? null : createMessage("spark/does-not-run", { member }),
  serves: (now) => (now.leader === null ? createMessage("spark/no-leader") : null),
  active: (now, { member }: MemberConditionParams) => checkOnlyActive("spark", now.masters, member),
  handedOver: ({ leader }, { member }: MemberConditionParams) =>
    leader !== null && leader.member !== member ? null : createMessage("spark/no-other-leader", { member }),
  hasSuccessor: (now) => (listSuccessors(getMasterGroup(now)).length > 0 ? null : createMessage("spark/no-successor")),
  severalActive: ({ masters }) =>
    listActiveMasters(masters).length > 1 ? null : createMessage("spark/no-second-leader"),
  noApplications: (now, { member }: MemberConditionParams) => {
    const status = getValue(findMember(now, member)?.readings.master);
    return status?.applications.length === 0 && status.drivers.length === 0
      ? null
      : createMessage("spark/has-applications", { member });
  },
  noDriver: (now, { member }: MemberConditionParams) =>
    now.workers !== null && listDriversOn(now, member).length === 0
      ? null
      : createMessage("spark/has-driver", { member }),
  registered: (now, { member }: MemberConditionParams) => {
    const listed = findRegistration(now, member);
    return listed?.isServing && listed.daemon?.answer.kind === "value"
      ? null
      : createMessage("spark/not-registered", { member });
  },
  decommissioned: (now, { member }: MemberConditionParams) =>
    findRegistration(now, member)?.state === "DECOMMISSIONED"
      ? null
      : createMessage("spark/not-decommissioned", { member }),
  otherHostServes: ({ workers }, { host }: { readonly host: string }) =>
    workers?.some((one) => one.isServing && one.host !== host) ? null : createMessage("spark/last-worker", { host }),
  applicationEnded: (now, { id }: { readonly id: string }) =>
    now.leader !== null && !now.applications.some((one) => one.id === id)
      ? null
      : createMessage("spark/still-listed", { id }),
  allServe: (now): Message | null =>
    [
      checks.serves(now),
      ...now.daemons.map(
        (one) => checks.runs(now, one) ?? (one.kind === "worker" ? checks.registered(now, one) : null),
      ),
      now.masters.length > 1 ? checks.hasSuccessor(now) : null,
    ].find((one) => one !== null) ?? null,
});

/** A new master waits a minute for the old one's ZooKeeper session to expire, and another for workers that are gone. */
export const takeoverMs = 240_000;

export const daemonSteps = createStopStartStepBuilders("spark", conditions, {
  stopMs: takeoverMs,
  startMs: takeoverMs,
});
