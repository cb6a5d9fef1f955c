import type { EngineLogs, SettingFields } from "../../engine";
import { controlLogSources } from "../control/logs";
import { hostTimeBy } from "../log-time";

interface Logging extends SettingFields {
  readonly logFile: { readonly kind: "text"; readonly default: string };
  readonly control: { readonly kind: "text"; readonly default: string };
}

/**
 * Hadoop logs use the host's local time, without a time zone:
 * ```
 * 2026-12-17 17:06:37,641 INFO org.apache.hadoop.ha.NodeFencer: ====== Beginning Service Fencing Process... ======
 * ```
 */
export const hadoopLogs: Pick<EngineLogs<Logging>, "sources" | "timeOf"> = {
  sources: ({ settings }) => [
    ...(settings.logFile === "" ? [] : [{ kind: "file", path: settings.logFile } as const]),
    ...controlLogSources(settings.control),
  ],
  timeOf: hostTimeBy(/^(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d),(\d{3})/),
};
