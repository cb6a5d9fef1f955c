import { type Message, createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { checkMastersRead } from "../../shared/daemons/masters";
import { defineMemberAction } from "../../shared/plans/member-action";
import { compareVersionToBound } from "../../shared/versions";
import { formatLabels } from "../model/application-state";
import { buildWebLogin } from "../settings";
import { type RegisteredWorker, type SparkMember, type SparkSnapshot, listDriversOn } from "../snapshot";
import { checks, conditions } from "./conditions";

/** Before Spark 4, a master accepts the request even if the feature is off, and the worker ignores it. */
function checkEnabled({ member, version, configuration }: SparkMember): Message | null {
  if (version === null || configuration === null) return createMessage("spark/not-read", { member });
  if (compareVersionToBound(version, "3.1") === -1) return createMessage("spark/decommission-too-old", { version });
  const { current } = configuration;
  const isEnabled =
    /^true$/i.test(current["spark.decommission.enabled"] ?? "") &&
    !/^deny$/i.test(current["spark.master.ui.decommission.allow.mode"] ?? "");
  return isEnabled ? null : createMessage("spark/decommission-disabled", { member });
}

export const decommissionWorker = defineMemberAction<SparkSnapshot, RegisteredWorker>({
  action: "spark/decommission-worker",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,
  listMembers: ({ workers }) => (workers ?? []).filter(({ isServing, daemon }) => isServing && daemon !== undefined),
  listMemberBlockers: (snapshot, { daemon, host }) => [
    checkMastersRead("spark", snapshot.masters),
    (snapshot.leader && checkEnabled(snapshot.leader)) ?? (daemon && checkEnabled(daemon)) ?? null,
    checks.otherHostServes(snapshot, { host }),
  ],
  plan: (snapshot, { host }) => {
    const { leader, workers } = snapshot;
    if (leader === null || workers === null) return {};
    // The master takes a host, not a worker.
    const members = workers.filter((one) => one.host === host && one.isServing).map(({ member }) => member);
    const goal = members.map((member) => conditions.decommissioned(member));
    const drivers = members.flatMap((member) => listDriversOn(snapshot, member));
    return {
      goal,
      warnings: [
        createWarning("spark/warning.decommission", []),
        ...(drivers.length > 0
          ? [createWarning("spark/warning.drivers-stay", ["work-ended eventually"], { drivers: formatLabels(drivers) })]
          : []),
      ],
      steps: [
        {
          title: createMessage("spark/step.decommission", { members: members.join(", ") }),
          node: leader.node,
          effect: {
            kind: "http",
            login: buildWebLogin(leader.memberConfig),
            method: "POST",
            path: `/workers/kill/?host=${encodeURIComponent(host)}`,
          },
          changes: true,
          deadlineMs: 30_000,
          preconditions: [conditions.active(leader.member), conditions.otherHostServes({ host })],
          postconditions: goal,
          undo: { kind: "none", reason: createMessage("spark/no-undo.decommissioned"), isReversible: true },
        },
      ],
    };
  },
});
