import { formatValueWithUnit } from "../../../contract/i18n/format";
import { useTranslator } from "../../i18n/translator";
import { useStore } from "../../state/store";

/**
 * Describes how long this recovery last took on this cluster, or else on any other cluster. Returns null if it has
 * never completed.
 */
export function useLastRunDuration(clusterId: string, action: string): string | null {
  const { t, language } = useTranslator();
  const done = Object.values(useStore((state) => state.runs))
    .filter((run) => run.action === action && run.state === "done")
    .toSorted((one, other) => other.approvedAt - one.approvedAt);
  const before = done.find((run) => run.clusterId === clusterId) ?? done[0];
  if (before?.endedAt == null) return null;
  const took = formatValueWithUnit(before.endedAt - before.approvedAt, "duration", language);
  return t("ui/took-last-time", { took, cluster: before.clusterName });
}
