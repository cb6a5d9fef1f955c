// What an operation has changed for its work, and must put back.
import { z } from "zod";
import { createMessage } from "../../../contract/i18n/message";
import { hasRoleTrait, isLeaderChange } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { Note } from "../../../contract/model/operation";
import type { RunRecord } from "../../../contract/model/recovery";
import { wasStepSent } from "../../recovery/runner/journal/run-state";

export const debtSchema = z.object({
  /** A server to start, a role to return, or a setting of the cluster to reset for a server. */
  kind: z.enum(["server", "role", "setting"]),
  clusterId: z.string(),
  member: z.string(),
});
export type Debt = z.infer<typeof debtSchema>;

export interface DebtEvidence {
  /** The operation's last change. Only what came later can settle a debt. */
  readonly sinceMs: number;
  readonly assessment: Assessment | null;
  readonly runs: readonly RunRecord[];
}

/** Whoever has changed the leader since has decided where the role belongs. No reading shows that a setting is as it was. */
export function isSettled({ kind, clusterId, member }: Debt, { sinceMs, assessment, runs }: DebtEvidence): boolean {
  if (kind === "setting") return false;
  const isLaterChange = (run: RunRecord): boolean =>
    run.clusterId === clusterId && run.approvedAt > sinceMs && isLeaderChange(run) && run.steps.some(wasStepSent);
  if (kind === "role" && runs.some(isLaterChange)) return true;
  if (assessment === null || assessment.takenAt - assessment.tookMs <= sinceMs) return false;
  const server = assessment.members.find((one) => one.member === member);
  if (server === undefined) return true;
  if (kind === "role") return hasRoleTrait(server, "leads");
  return server.role.state === "known" && !hasRoleTrait(server, "stopped") && !hasRoleTrait(server, "hung");
}

export function describeDebt(name: string, { kind, member }: Debt): Note {
  return { name, message: createMessage(`operation/owes.${kind}`, { member }) };
}
