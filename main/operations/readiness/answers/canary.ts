import { createMessage } from "../../../../contract/i18n/message";
import type { ReadinessFacts } from "../facts";
import { formatCommand, type Verdict } from "./parts";

/** Offers a canary beside the answer about clients. It is no risk, because a cluster is as safe without one. */
export function offerCanary({ cluster, assessment }: ReadinessFacts, verdict: Verdict): Verdict {
  if (cluster.canary !== undefined || cluster.clientCheck?.wantsCanary === false) return verdict;
  if (assessment.clientCheck?.depths.includes("canary") !== true) return verdict;
  const command = formatCommand("clients", "install-canary", cluster.name);
  return { ...verdict, details: [...(verdict.details ?? []), createMessage("access/canary.offer", { command })] };
}
