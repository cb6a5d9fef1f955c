import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { formatHostAndPort } from "../../../remote/probe/parse/connection-outcomes";
import { mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";
import type { RecoveryAction, RecoveryStepCommand } from "../../api/recovery";
import { buildRolesUnchangedConditions, emptyRecoveryPlan } from "../../shared/process/member-process";
import { applicationsPath } from "../../shared/yarn-applications/applications";
import type { Application } from "../model/application-state";
import { buildWebLogin } from "../settings";
import type { SparkMember, SparkSnapshot } from "../snapshot";
import { conditions } from "./conditions";

/** Submits the master's kill form. Recent versions put a token into it, which therefore stays on the host. */
const submitFormScript = String.raw`send() { curl -q -fgsSk --noproxy '*' -m 20 "$@"; }
page=$(send "$1/") || exit
case $page in *"$2/kill/"*) ;; *) echo "The master offers no kill form. Check spark.ui.killEnabled." >&2; exit 1 ;; esac
field=$(printf '%s\n' "$page" | sed -n '/name="csrfToken"/s/.*value="\([^"]*\)".*/\1/p' | head -n 1)
printf %s "$field" | send -o /dev/null --data-urlencode csrfToken@- --data-urlencode "id=$3" -d terminate=true "$1/$2/kill/"`;

function buildKillCommand(
  { kind, node, memberConfig }: SparkMember,
  { id, user, workerId }: Application,
): RecoveryStepCommand {
  if (kind === "yarn") {
    const path = `${applicationsPath}/${encodeURIComponent(id)}/state?user.name=${encodeURIComponent(user)}`;
    return { kind: "http", login: buildWebLogin(memberConfig), method: "PUT", path, body: '{"state":"KILLED"}' };
  }
  const { settings } = memberConfig;
  const url = `${settings.tls ? "https" : "http"}://${formatHostAndPort(settings)}`;
  return {
    kind: "run",
    command: { argv: ["/bin/sh", "-c", submitFormScript, "sh", url, workerId === undefined ? "app" : "driver", id] },
    essence: `curl -d id=${id} -d terminate=true ${url}/${workerId === undefined ? "app" : "driver"}/kill/`,
    prerequisites: [
      {
        kind: "finds-nothing",
        command: { argv: ["/bin/sh", "-c", "! command -v curl"] },
        blocker: createMessage("spark/no-curl", { node }),
      },
    ],
  };
}

export const killApplication: RecoveryAction<SparkSnapshot> = {
  action: "spark/kill-application",
  traits: ["acts-on-row"],
  baseEffect: "known-loss",
  answers: ["spark/ApplicationDoesNotFit"],
  verifyWithinMs: 60_000,
  blockers: ({ leader }) => {
    if (leader === null) return [createMessage("spark/no-leader")];
    if (leader.kind === "yarn" && leader.memberConfig.settings.kerberos)
      return [createMessage("spark/kill-needs-ticket")];
    return /^false$/i.test(leader.configuration?.current["spark.ui.killEnabled"] ?? "")
      ? [createMessage("spark/kill-disabled", { member: leader.member })]
      : [];
  },
  targets: ({ applications }) => applications.map(({ id, label }) => ({ target: label, objectId: id, blockers: [] })),
  plan: ({ leader, applications }, target) => {
    const application = applications.find(({ label }) => label === target);
    if (leader === null || application === undefined) return emptyRecoveryPlan;
    const goal = [conditions.applicationEnded({ id: application.id })];
    const mayBeSupervised =
      application.workerId === undefined && applications.some(({ workerId }) => workerId !== undefined);
    return mergePartialRecoveryPlans(stateEffect("known-loss", createMessage("spark/warning.work-lost", { target })), {
      goal,
      warnings: mayBeSupervised ? [createWarning("spark/warning.supervised", [])] : [],
      steps: [
        {
          title: createMessage("spark/kill-application.on", { target }),
          node: leader.node,
          effect: buildKillCommand(leader, application),
          changes: true,
          deadlineMs: 60_000,
          preconditions: buildRolesUnchangedConditions("spark", [leader]),
          postconditions: goal,
          undo: { kind: "none", reason: createMessage("spark/no-undo.application") },
        },
      ],
    });
  },
};
