// Decides whether a checked copy may become a cluster's data, and puts the first run of that rebuild together.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { toWarnings } from "../../../../contract/model/warning";
import {
  mergePartialRecoveryPlans,
  stateEffect,
  stateEffectUnlessOff,
  type PartialRecoveryPlan,
} from "../../../engines/api/plan-parts";
import type { EngineRebuild, RebuildMember, RestoredServer } from "../../../engines/api/rebuild";
import type { PlanLookup, PlannedSteps } from "../../../engines/api/recovery";
import { isOutOfReach, listTotalLossBlockers } from "../../../engines/shared/safety/total-loss";
import type { Reading } from "../../../remote/probe/probe";
import {
  buildInstallStep,
  buildSetAsideStep,
  createFileSurveyProbe,
  type FileSite,
  type FileSurvey,
} from "./member-files";

export interface SurveyedMember extends RebuildMember {
  /** Null for a member that is not down, and until the lookup has been made. */
  readonly survey: Reading<FileSurvey> | null;
}

export interface CheckedCopy extends FileSite {
  readonly leader: string;
  readonly pointAt: number;
  readonly dataBytes: number;
  readonly restored: RestoredServer;
  /** What its checks have found missing. */
  readonly doubts: readonly Message[];
}

export interface Attestation {
  readonly areOthersGone: boolean;
  readonly replicationUser?: string | undefined;
}

export function surveyMembers(
  members: readonly RebuildMember[],
  site: FileSite,
  lookUp: PlanLookup,
): readonly SurveyedMember[] {
  return members.map((one) => ({
    ...one,
    survey: one.isDown ? lookUp(one.node, createFileSurveyProbe(one, site)) : null,
  }));
}

export function listLossBlockers(members: readonly SurveyedMember[], areOthersGone: boolean): readonly Message[] {
  const lost = members.map(({ survey, ...one }) => ({
    ...one,
    data: survey === null || survey.kind === "value" ? one.data : ({ kind: "unread", reason: survey.reason } as const),
    isStartable: survey?.kind === "value" && survey.value.isStartable,
  }));
  return listTotalLossBlockers(lost, areOthersGone);
}

/** A rename takes no space. A move to another file system frees that of the data directory. */
function listSpaceBlockers({ member, node, survey, files }: SurveyedMember, copy: CheckedCopy): readonly Message[] {
  if (survey?.kind !== "value") return [];
  const { oldBytes, dataDisk, parentDisk, copyDisk } = survey.value;
  const isRenamed = dataDisk.device === parentDisk.device;
  const isLinked = member === copy.leader && dataDisk.device === copyDisk.device;
  const freeBytes = dataDisk.freeBytes + (isRenamed ? 0 : oldBytes);
  const facts = { node, directory: files.dataDirectory };
  if (!isRenamed && oldBytes > parentDisk.freeBytes)
    return [createMessage("restore/rebuild.no-space-aside", { ...facts, oldBytes, freeBytes: parentDisk.freeBytes })];
  if (!isLinked && copy.dataBytes > freeBytes)
    return [createMessage("restore/rebuild.no-space", { ...facts, neededBytes: copy.dataBytes, freeBytes })];
  return [];
}

export function composeRebuild<S>(
  rebuild: EngineRebuild<S>,
  snapshot: S,
  { copy, areOthersGone, replicationUser }: Attestation & { readonly copy: CheckedCopy },
  lookUp: PlanLookup,
): PlannedSteps {
  const members = surveyMembers(rebuild.listMembers(snapshot, lookUp), copy, lookUp);
  const listObstacles = (one: SurveyedMember): readonly Message[] => [...one.blockers, ...listSpaceBlockers(one, copy)];
  const leader = members.find(({ member, isDown }) => member === copy.leader && isDown);
  const blockers = [...listLossBlockers(members, areOthersGone), ...rebuild.listBlockers(snapshot)];
  if (blockers.length > 0) return mergePartialRecoveryPlans({ blockers });
  if (leader === undefined)
    return mergePartialRecoveryPlans({ blockers: [createMessage("recovery/target-unknown", { target: copy.leader })] });

  const others = members.filter((one) => one !== leader && one.isDown);
  const followers = others.filter((one) => listObstacles(one).length === 0);
  const gone = members.filter(isOutOfReach);
  const { restored } = copy;
  const order = {
    leader: leader.member,
    followers: listNames(followers),
    gone: listNames(gone),
    version: restored.version,
  };
  const emptied = [...followers, leader];
  return mergePartialRecoveryPlans(
    { blockers: listObstacles(leader) },
    describeOutcome(copy, order.followers),
    ...others.filter((one) => !followers.includes(one)).map((one) => leaveOut(one, listObstacles(one))),
    planForGoneMembers(gone, rebuild.fenceAction),
    { steps: [...emptied.flatMap(({ stops }) => stops), ...emptied.map((one) => buildSetAsideStep(one, copy))] },
    rebuild.prepareCopy(snapshot, { ...order, restored, replicationUser }, lookUp),
    { steps: [buildInstallStep(leader, copy, restored.version)] },
    rebuild.planLeader(snapshot, order),
  );
}

function listNames(members: readonly RebuildMember[]): readonly string[] {
  return members.map(({ member }) => member);
}

function describeOutcome({ leader, pointAt, doubts }: CheckedCopy, followers: readonly string[]): PartialRecoveryPlan {
  const next = createMessage("restore/rebuild.then-others", { leader, members: followers.join(", ") });
  return mergePartialRecoveryPlans(
    stateEffect("possible-loss", createMessage("restore/rebuild.point", { pointAt }), ...doubts),
    { warnings: toWarnings([], followers.length > 0 ? next : null, createMessage("restore/rebuild.jobs-run")) },
  );
}

/** A replica that cannot be rebuilt must not keep the cluster down. */
function leaveOut({ member }: RebuildMember, reasons: readonly Message[]): PartialRecoveryPlan {
  return {
    warnings: toWarnings(["start-fails now"], createMessage("restore/rebuild.left-out", { member }), ...reasons),
  };
}

export function planForGoneMembers(gone: readonly RebuildMember[], action: string | undefined): PartialRecoveryPlan {
  return {
    ...stateEffectUnlessOff("second-leader", "restore/rebuild.attested", gone),
    deferredFences: action === undefined ? [] : gone.map(({ member, node }) => ({ action, member, node })),
  };
}
