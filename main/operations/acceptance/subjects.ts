// Lists what can be accepted in a cluster now.
import type { Message } from "../../../contract/i18n/message";
import { canBeAccepted, describeDifference, listAllFindings } from "../../../contract/logic/acceptance";
import { getDismissalCode, getFindingMessage } from "../../../contract/logic/findings";
import type { Assessment } from "../../../contract/model/assessment";
import type { Readiness } from "../../../contract/model/readiness";
import type { DriftReport } from "../../../contract/model/verification";
import {
  getDifferenceSubject,
  getFindingSubject,
  getRiskSubject,
  type AcceptanceSubject,
} from "../../monitor/assess/acceptance";
import { catalogues } from "../../catalogue";

export interface NamedSubject extends AcceptanceSubject {
  readonly code: string;
  readonly title: Message;
}

export function listFindingSubjects(assessment: Assessment | null): NamedSubject[] {
  if (assessment === null) return [];
  return listAllFindings(assessment)
    .filter(canBeAccepted)
    .map((finding) => ({
      ...getFindingSubject(finding),
      code: getDismissalCode(finding) ?? finding.code,
      title: getFindingMessage(finding, (code) => Object.hasOwn(catalogues.en, code)),
    }));
}

export function listRiskSubjects({ clusters }: Readiness): NamedSubject[] {
  return clusters
    .flatMap(({ risks }) => risks)
    .map((risk) => ({ ...getRiskSubject(risk), code: risk.code, title: risk.problem }));
}

export function listDifferenceSubjects({ entries }: DriftReport): NamedSubject[] {
  return entries.map((entry) => ({
    ...getDifferenceSubject(entry),
    code: entry.code,
    title: describeDifference(entry),
  }));
}
