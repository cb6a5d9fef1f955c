import { findChecklistRun, type ChecklistInput } from "../../../contract/logic/checklist";
import { isRedirectConfirmed } from "../../../contract/logic/statements/client-redirect";
import type { Assessment } from "../../../contract/model/assessment";
import type { RunRecord } from "../../../contract/model/recovery";
import { useTranslator } from "../../i18n/translator";
import { useStore } from "../../state/store";
import { useIncident, useIncidentList } from "../incidents/use-incidents";
import { maxAftermathMs } from "../../../contract/logic/history/outages";

export type LeaderChange = Pick<ChecklistInput, "assessment" | "change" | "runs">;

export interface Checklist extends ChecklistInput {
  /** The incident that records the redirect as done; null if there is none. */
  readonly incidentId: string | null;
  readonly reload: () => void;
}

export function useClusterRuns(clusterId: string): readonly RunRecord[] {
  return Object.values(useStore((state) => state.runs)).filter((one) => one.clusterId === clusterId);
}

export function useLeaderChange(assessment: Assessment): LeaderChange | null {
  const runs = useClusterRuns(assessment.clusterId);
  const change = findChecklistRun(assessment, runs);
  return change && { assessment, change, runs };
}

/** Adds what the change's incident has recorded. */
export function useChecklist(leaderChange: LeaderChange): Checklist {
  const { has } = useTranslator();
  const { clusterId, runId } = leaderChange.change;
  const listed = useIncidentList(clusterId, maxAftermathMs);
  const incident = listed?.ok ? listed.value.incidents.find(({ runIds }) => runIds.includes(runId)) : undefined;
  const incidentId = incident?.incidentId ?? null;
  const { details, reload } = useIncident(incidentId, false);
  const isRedirected = isRedirectConfirmed(details?.notes ?? [], leaderChange.change);
  return { ...leaderChange, isRedirected, has, incidentId, reload };
}
