import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import {
  listMemberStopStartBlockers,
  buildRolesUnchangedConditions,
  createStopStartStepBuilders,
} from "../../shared/process/member-process";
import {
  type ResourceManager,
  findActiveResourceManager,
  getActiveResourceManagerStatus,
  type YarnSnapshot,
} from "../snapshot";
import { checks, conditions } from "./conditions";
import { isApplicationRecoveryEnabled } from "./restart";
import { mergePartialRecoveryPlans } from "../../api/plan-parts";
import { areAllFilesRead } from "../../shared/hadoop/start-files/probes";
import { assessElection } from "../../shared/safety/takeover";
import { getResourceManagerGroup } from "./safety/candidates";
import { yarnFileChecks } from "./safety/start-files";
import { defineMemberAction } from "../../shared/plans/member-action";

const { stop, start } = createStopStartStepBuilders("yarn", conditions, { stopMs: 120_000, startMs: 120_000 });

/**
 * The recovery action that fails over by restarting the active ResourceManager, which is the only safe method if
 * automatic failover is enabled. YARN then refuses `yarn rmadmin -transitionToStandby`. Forcing that command leaves no
 * ResourceManager active, because the old one keeps the ZooKeeper lock.
 */
export const failover = defineMemberAction<YarnSnapshot, ResourceManager>({
  action: "yarn/failover",
  traits: ["failover", "switchover"],
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 90_000,

  blockers: (snapshot) => (findActiveResourceManager(snapshot) === null ? [createMessage("yarn/no-one-active")] : []),
  listMembers: (snapshot) => [findActiveResourceManager(snapshot) ?? []].flat(),
  listMemberBlockers: (snapshot, active) => [
    ...listMemberStopStartBlockers("yarn", active),
    checks.active(snapshot, active),
    checks.succeeded(snapshot, active),
    ...(assessElection(getResourceManagerGroup(snapshot)).blockers ?? []),
    isApplicationRecoveryEnabled(active)
      ? null
      : createMessage("yarn/applications-not-kept", { member: active.member }),
  ],
  describeTarget: (_snapshot, { member }) => ({ replacesByElection: member, replacedLeader: member }),

  plan: (snapshot, active, _options, lookUp) => {
    const target = active.member;
    const decommissioning = (getActiveResourceManagerStatus(snapshot)?.nodeManagers ?? []).filter(
      ({ state }) => state === "DECOMMISSIONING",
    );
    const hosts = decommissioning
      .map(({ host }) => host)
      .toSorted()
      .join(", ");
    const handedOver = conditions.handedOver(target);
    const resourceManagers = snapshot.resourceManagers.map((one) => yarnFileChecks.completeFiles(one, lookUp));
    const unchecked =
      lookUp === undefined ? [] : resourceManagers.filter(({ startFiles }) => !areAllFilesRead(startFiles));
    return mergePartialRecoveryPlans(assessElection(getResourceManagerGroup({ resourceManagers })), {
      steps: [
        {
          ...stop(active, [conditions.active(target), conditions.succeeded(target)], [handedOver]),
          replacesByElection: target,
        },
        start(active, [conditions.runs(target)]),
      ],
      warnings: [
        createWarning("yarn/warning.clients-wait", ["clients-refused during-run"]),
        ...unchecked.map(({ member }) => createWarning("yarn/file.unchecked", ["start-fails unchecked"], { member })),
        ...(hosts === "" ? [] : [createWarning("yarn/warning.grace-ends", ["work-ended now"], { hosts })]),
      ],
      assumptions: buildRolesUnchangedConditions("yarn", snapshot.resourceManagers),
      goal: [handedOver, conditions.runs(target)],
    });
  },
});
