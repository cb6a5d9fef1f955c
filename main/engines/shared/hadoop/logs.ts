import type { EngineLogs } from "../../api/logs";
import type { SettingFields } from "../../api/member";
import { listServiceLogSources } from "../control/logs";
import { createLocalTimeParser } from "../logs/log-time";

interface LogSettings extends SettingFields {
  readonly logFile: { readonly kind: "text"; readonly default: string };
  readonly control: { readonly kind: "text"; readonly default: string };
}

/**
 * The log sources and timestamp parser for Hadoop daemons. Timestamps are in the host's local time, without a time
 * zone:
 * ```
 * 2026-12-17 17:06:37,641 INFO org.apache.hadoop.ha.NodeFencer: ====== Beginning Service Fencing Process... ======
 * ```
 */
export const hadoopLogs: Pick<EngineLogs<LogSettings>, "sources" | "parseTime"> = {
  sources: ({ settings }) => [
    ...(settings.logFile === "" ? [] : [{ kind: "file", path: settings.logFile } as const]),
    ...listServiceLogSources(settings.control),
  ],
  parseTime: createLocalTimeParser(/^(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d),(\d{3})/),
};
