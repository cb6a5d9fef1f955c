import type { ReactElement, ReactNode } from "react";
import { listChecklistSteps } from "../../../contract/logic/checklist";
import { isServed, judgeService } from "../../../contract/logic/service";
import { formatNameList } from "../../../contract/logic/verdicts";
import { HealthLevelIcon } from "../../components/level-icon";
import { useTranslator } from "../../i18n/translator";
import { navigate } from "../../state/store";
import { ChecklistSteps } from "../recovery/checklist-steps";
import { useChecklist, type LeaderChange } from "../recovery/use-checklist";

interface FailoverProgressProps {
  readonly leaderChange: LeaderChange;
  readonly away: readonly string[];
  /** The name of the region. */
  readonly label: string;
  /** The findings that the steps stand for. */
  readonly children: ReactNode;
}

/** Leads Health from a failover until the old leader is back. */
export function FailoverProgress({ leaderChange, away, label, children }: FailoverProgressProps): ReactElement {
  const { t } = useTranslator();
  const checklist = useChecklist(leaderChange);
  const { assessment, change, incidentId } = checklist;
  const steps = listChecklistSteps(checklist);
  const level = assessment.level === "critical" ? "critical" : "degraded";
  const mayMissLeader = steps.some(({ name, state }) => name === "redirect" && state === "open");
  const areClientsServed = !mayMissLeader && isServed(judgeService(assessment));
  return (
    <section className="incident work" data-level={level} aria-label={label}>
      <HealthLevelIcon level={level} size={22} />
      <div>
        <h2>{t("ui/checklist.replaced", { successor: change.target, members: formatNameList(away) })}</h2>
        {areClientsServed && <p>{t("ui/checklist.served")}</p>}
      </div>
      {incidentId !== null && (
        <button type="button" className="plain-button link" onClick={() => navigate({ kind: "incident", incidentId })}>
          {t("ui/incident.open")}
        </button>
      )}
      <section className="below card" aria-label={t("ui/left-to-do")}>
        <ChecklistSteps checklist={checklist} />
      </section>
      {children}
    </section>
  );
}
