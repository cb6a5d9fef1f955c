import { createMessage } from "../../../../../contract/i18n/message";
import type { EngineRebuild } from "../../../api/rebuild";
import type { PlanLookup, Step } from "../../../api/recovery";
import { listContainerBlockers, warnOfLostSlots } from "../../../shared/plans/rebuild-member";
import { buildDataFilesScript, describeDataFiles, parseDataFiles } from "../../server/reading/data-files";
import { listMemberStopStartBlockers } from "../../../shared/process/member-process";
import { findMember, isPaused, type PatroniMember, type PatroniSnapshot } from "../snapshot";
import { conditions, listDcsOutageBlockers, listRestApiBlockers } from "./conditions";
import { buildFailoverStep, patroniStartStopStepBuilders } from "./steps";

const startMs = 300_000;

export const patroniRebuild: EngineRebuild<PatroniSnapshot> = {
  refillAction: "patroni/restart-patroni",
  listBlockers: (snapshot) => [
    ...listDcsOutageBlockers(snapshot),
    ...(isPaused(snapshot) ? [createMessage("patroni/paused-starts-nothing")] : []),
  ],
  listMembers: ({ members }, lookUp) =>
    members.map((target) => {
      const { member, node, reachability, memberState, memberConfig, postmaster } = target;
      const { dataDirectory, account } = memberConfig.settings;
      const isPatroniStopped = memberState.kind === "stopped";
      const isServerDown = postmaster.kind === "value" && postmaster.value.kind === "not-running";
      return {
        member,
        node,
        reachability,
        isDown: isServerDown && (isPatroniStopped || memberState.kind === "serverless"),
        data: describeDataFiles(readDataFiles(target, lookUp)),
        blockers: [
          ...listContainerBlockers(target),
          ...listMemberStopStartBlockers("patroni", target),
          ...(isPatroniStopped ? [] : listRestApiBlockers(target)),
        ],
        files: { dataDirectory, account },
        stops: isPatroniStopped ? [] : [patroniStartStopStepBuilders.stop(target, [conditions.takesNoWrites(member)])],
        conditions: {
          stopped: conditions.stopped(member),
          empty: conditions.dataAbsent(member),
          filled: conditions.dataPresent(member),
        },
      };
    }),
  prepareCopy: (_snapshot, order) => warnOfLostSlots(order),
  planLeader: (snapshot, { leader: member }) => {
    const leader = findMember(snapshot, member);
    if (leader === null) return {};
    const start = patroniStartStopStepBuilders.start(leader, [conditions.serverRuns(member)]);
    return { steps: [{ ...start, deadlineMs: startMs }, buildElectionStep(leader)], goal: [conditions.leads(member)] };
  },
};

/** A poll reads the data directory only while Patroni is stopped, and Patroni outlives the loss of its data. */
function readDataFiles(target: PatroniMember, lookUp: PlanLookup): PatroniMember["dataFiles"] {
  const { node, memberState, memberConfig, dataFiles } = target;
  if (memberState.kind !== "serverless") return dataFiles;
  const { dataDirectory, account } = memberConfig.settings;
  const ask = { kind: "read", script: buildDataFilesScript(dataDirectory), runAs: account } as const;
  return lookUp(node, { ask, parse: (text) => parseDataFiles("patroni", text) }) ?? dataFiles;
}

/** Patroni starts the data as a replica, and does not promote one that is behind the lost leader or was not synchronous. */
function buildElectionStep(leader: PatroniMember): Step {
  const { promotes: _member, ...step } = buildFailoverStep(leader);
  const effect = { ...step.effect, isSkippedIfDone: true } as const;
  return { ...step, effect, preconditions: [conditions.serverRuns(leader.member)] };
}
