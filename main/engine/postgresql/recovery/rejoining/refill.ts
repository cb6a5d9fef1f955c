// Tests a rebuild's copy before the server is stopped.
import { createMessage } from "../../../../../contract/i18n/message";
import { loadScript } from "../../../../ssh/script";
import { mergePartialRecoveryPlans } from "../../../api/plan-parts";
import type { HostPrerequisite, RecoveryAction } from "../../../api/recovery";
import { addPrerequisites } from "../../../shared/control/prerequisites";
import { listRefillBlockers } from "../../../shared/postgresql-server/refill";
import type { PostgresClusterSnapshot } from "../../snapshot";
import { buildStandbySetupParameters, type StandbySetupParameters } from "./join-context";
import { buildWriteStandbySettingsCommand } from "./upstream";

const script = loadScript(new URL("./test-login.sh", import.meta.url));

export function requireRefill(
  rebuild: RecoveryAction<PostgresClusterSnapshot>,
): RecoveryAction<PostgresClusterSnapshot> {
  return {
    ...rebuild,
    plan: (snapshot, member, options, lookUp) => {
      const plan = rebuild.plan(snapshot, member, options, lookUp);
      const setup = buildStandbySetupParameters(snapshot, member);
      if (setup === null) return plan;
      const { primary: source, target } = setup;
      const senderCount = source.replication.kind === "value" ? source.replication.value.length : 0;
      const hasOwnSender = target.memberState.kind === "standby" && target.memberState.state.receiver !== null;
      const otherSenderCount = senderCount - Number(hasOwnSender);
      const refill = { engine: "postgresql", source, target, deletesFirst: false, otherSenderCount } as const;
      const first = plan.steps.find(({ node }) => node === target.node);
      const steps = plan.steps.map((step) => (step === first ? addPrerequisites(step, listLoginTests(setup)) : step));
      const blockers = lookUp === undefined ? [] : listRefillBlockers(refill, lookUp);
      return mergePartialRecoveryPlans({ ...plan, steps }, { blockers });
    },
  };
}

function listLoginTests({ primary, target, upstream }: StandbySetupParameters): readonly HostPrerequisite[] {
  const state = target.memberState.kind === "stopped" ? "stopped" : "running";
  const test = buildWriteStandbySettingsCommand(target, upstream, { script, args: [upstream.connection], state });
  if (test.kind !== "run") return [];
  const { command, secretInput } = test;
  const { member } = target;
  const blocker = createMessage("postgresql/refill.login-fails", { member, source: primary.member, problem: "" });
  if (secretInput === undefined) return [{ kind: "logs-in", command, blocker }];
  const withoutSecret = createMessage("postgresql/refill.login-not-read", { member, node: secretInput.node });
  return [{ kind: "logs-in", command, secretInput, blocker, withoutSecret }];
}
