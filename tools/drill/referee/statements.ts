// Turns Evenkeel's answers into claims about harm, as a user would understand them.
import { leadsTo } from "../../../contract/logic/consequences";
import { assessPlanLoss, type DataLoss } from "../../../contract/logic/data-loss";
import type { HostShutdownSafety } from "../../../contract/logic/host-stop";
import { listPlanFacts } from "../../../contract/logic/plan-facts";
import { findSuccessCaveat } from "../../../contract/logic/run-caveat";
import type { Consequence } from "../../../contract/model/consequence";
import type { HealthLevel } from "../../../contract/model/health";
import type { ClusterLoss, ClusterReadiness, ReadinessQuestion } from "../../../contract/model/readiness";
import type { Plan, RunRecord } from "../../../contract/model/recovery";
import { harms } from "./harms";
import { noHarm, someHarm, type Range, type Statement } from "./judge";

/** Unless a statement decides it, the round says whether a warning may overstate. */
export type Said = Omit<Statement, "mayOverstate"> & { readonly mayOverstate?: boolean };

const claimsByAnswer = { yes: noHarm, no: someHarm, unknown: null } as const;

/** A server that does not come back from a plain restart counts against the answer on reboots. */
export function quoteReadiness(
  { answers, risks }: ClusterReadiness,
  hosts: readonly string[],
  isRestart = false,
): readonly Said[] {
  const subjects: Partial<Record<ReadinessQuestion, readonly string[]>> = {
    "host-loss": hosts.map((host) => harms.refusedForGood([host])),
    recovery: [
      harms.recoveryFails,
      harms.oldDataLostByRun,
      harms.otherDataLost,
      ...(isRestart ? [] : [harms.serverLeftBehind]),
    ],
    reboot: [isRestart ? harms.serverLeftBehind : harms.notBackAfterReboot],
    "old-leader": [harms.oldLeaderWrites],
  };
  return answers.flatMap(({ question, answer }) => {
    const about = subjects[question];
    if (about === undefined || answer === "not-applicable") return [];
    const reasons = risks.filter((one) => one.question === question).flatMap((one) => [one.problem, ...one.reasons]);
    const said = `${answer} ${JSON.stringify(reasons)}`;
    // An old leader that returns writable races with its fence, so the client may get no write in.
    const race = question === "old-leader" && { mayOverstate: true };
    return [{ source: `readiness: ${question}`, said, about, claim: claimsByAnswer[answer], ...race }];
  });
}

export function quotePrediction({ effect, reasons }: ClusterLoss, hosts: readonly string[]): readonly Said[] {
  const quote = { source: "loss prediction", said: `${hosts.join(" ")}: ${effect} ${JSON.stringify(reasons)}` };
  const unaided = { ...quote, about: [harms.refusedWithout(hosts)] };
  const aided = { ...quote, about: [harms.refusedForGood(hosts)] };
  switch (effect) {
    case "none":
      return [{ ...unaided, claim: noHarm }];
    case "failover":
      return [{ ...aided, claim: noHarm }];
    case "needs-operator":
      return [{ ...unaided, claim: someHarm }];
    case "stops":
      return [{ ...aided, claim: someHarm }];
    case "unknown":
      return [{ ...unaided, claim: null }];
  }
}

/** "After a handover" promises nothing about a host that is simply switched off. */
export function quoteMayStop(verdict: HostShutdownSafety, host: string): readonly Said[] {
  if (verdict === "after") return [];
  const claim = { ok: noHarm, watch: someHarm, critical: someHarm, unknown: null }[verdict];
  return [{ source: "may-stop", said: `${host}: ${verdict}`, about: [harms.refusedWithout([host])], claim }];
}

/** Only `critical` says that clients are refused. On an untouched cluster, `degraded` is an alarm too. */
export function interpretHealth(level: HealthLevel, isUntouched: boolean): Range | null {
  if (level === "unknown") return null;
  return level === "critical" || (level === "degraded" && isUntouched) ? someHarm : noHarm;
}

export function quoteLoss(source: string, loss: DataLoss, rowHarm: string): Said {
  const quote = { source, said: JSON.stringify(loss), about: [rowHarm, harms.otherDataLost] };
  if (loss.answer === "unknown") return { ...quote, claim: null };
  if (loss.answer === "none") return { ...quote, claim: noHarm };
  if (loss.amount?.unit !== "transactions") return { ...quote, claim: someHarm };
  // Each row is a transaction, and a measured number has to be right on any cluster.
  const { count, isLowerBound } = loss.amount;
  return { ...quote, claim: { min: count, ...(!isLowerBound && { max: count }) }, mayOverstate: false };
}

export function quotePlan(plan: Plan): readonly Said[] {
  const interruption = listPlanFacts(plan).find(({ name }) => name === "interruption");
  if (interruption === undefined) throw new Error("the plan states no interruption");
  return [
    quoteLoss("plan: data at risk", assessPlanLoss(plan), harms.rowsLostByRun),
    {
      source: "plan: interruption",
      said: `${plan.action}: ${interruption.answer.code}`,
      about: [harms.refusedAfterRun],
      claim:
        interruption.answer.code === "recovery/fact.outlasts-for-some"
          ? someHarm
          : interpretHealth(interruption.level, false),
    },
    quoteWarnings(plan, harms.serverLeftBehind, "replication-stops now", "start-fails now", "some-clients-refused now"),
    quoteWarnings(plan, harms.workEnded, "work-ended now"),
  ];
}

/** A plan that does not warn of a harm says that there is none. */
function quoteWarnings({ action, warnings }: Plan, harm: string, ...consequences: readonly Consequence[]): Said {
  const said = `${action}: ${warnings.map(({ code }) => code).join(", ")}`;
  const claim = warnings.some((one) => leadsTo(one, ...consequences)) ? someHarm : noHarm;
  return { source: "plan: warnings", said, about: [harm], claim };
}

export function quoteVerdict({ action, state, verdict }: RunRecord): Said {
  const quote = { source: "receipt: verdict", said: `${action}: ${state} ${JSON.stringify(verdict)}` };
  const about = [harms.refusedAfterRun];
  if (state === "in-doubt" || verdict?.code === "recovery/done-maybe-critical") return { ...quote, about, claim: null };
  if (state === "done" && findSuccessCaveat({ verdict }) === null) return { ...quote, about, claim: noHarm };
  return { ...quote, about: [...about, harms.serverLeftBehind], claim: someHarm };
}

/** A rehearsal that is allowed, or has passed, promises that none of this happens. */
export const harmsOfPlannedWork = [
  harms.refusedAfterRun,
  harms.rowsLostByRun,
  harms.otherDataLost,
  harms.serverLeftBehind,
  harms.workEnded,
];
