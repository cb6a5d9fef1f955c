import type { ReactElement } from "react";
import type { Assessment } from "../../contract/model/assessment";
import { useTranslator } from "../i18n/translator";
import type { RecoveryChoice } from "../state/route";
import { navigate } from "../state/store";
import { useViewedTime } from "../state/clock";
import { useIsStale } from "./level-icon";
import { TargetPicker } from "./target-picker";

interface PlanButtonProps {
  readonly wanted: RecoveryChoice;
  readonly assessment: Assessment;
}

/**
 * Opens a recovery's plan for a selected target (such as a balancer's bandwidth), or shows why the recovery is blocked.
 * Hidden for historical or stale data.
 */
export function PlanButton({ wanted: { action, target }, assessment }: PlanButtonProps): ReactElement | null {
  const { t, said } = useTranslator();
  const isStale = useIsStale(assessment);
  if (useViewedTime().atMs !== undefined || isStale) return null;
  const { clusterId, recoveries } = assessment;
  const offer = recoveries.find((one) => one.action === action);
  const blocker = offer?.objections[0] ?? offer?.targets.find((one) => one.target === target)?.objections[0];
  if (blocker !== undefined) return <p className="dim small">{t("ui/not-now-because", { reason: said(blocker) })}</p>;
  const plan = (wanted: RecoveryChoice): void => navigate({ kind: "cluster", clusterId, page: "recovery", wanted });
  return offer === undefined ? null : (
    <div className="row wraps" style={{ maxWidth: "100%" }}>
      <span className="dim small">{t(action)}</span>
      <TargetPicker key={action} offer={offer} suggested={target} plan={plan} />
    </div>
  );
}
