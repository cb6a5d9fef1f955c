import { useCallback } from "react";
import { useTranslator } from "../i18n/translator";
import { navigate } from "../state/store";

/** The horizontal margins of every time plot, shared so that the health strip and the charts below it line up. */
export const plotMargin = { left: 68, right: 14 } as const;

export const axisTextStyle = { fill: "var(--dim)" } as const;

export function useMetricLabel(): (metric: { readonly labels: readonly string[] }) => string {
  const { t } = useTranslator();
  return ({ labels }) => labels.map((code) => t(code)).join(t("ui/colon"));
}

export function useOpenLogs(clusterId: string): (atMs: number) => void {
  return useCallback((atMs) => navigate({ kind: "cluster", clusterId, page: "logs", atMs }), [clusterId]);
}
