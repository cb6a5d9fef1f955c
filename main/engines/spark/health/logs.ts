import type { EngineLogs } from "../../api/logs";
import { hadoopLogs } from "../../shared/hadoop/logs";
import { createStartFailurePatterns } from "../../shared/logs/log-patterns";
import type { sparkSettings } from "../settings";
import { sparkLogMarks } from "./log-marks";

export const sparkLogs: EngineLogs<typeof sparkSettings> = {
  ...hadoopLogs,
  // `26/12/28 11:31:07 INFO Master: …`, or with structured logging `{"ts":"2026-12-28T11:31:07.412Z",…`.
  parseTime: (line) => {
    const [, year, month, day, time, fraction = "000"] =
      /^(?:20)?(\d\d)[/-](\d\d)[/-](\d\d) (\d\d:\d\d:\d\d)(?:[.,](\d{3}))?/.exec(line) ?? [];
    return time === undefined
      ? (/^\{"ts":"([^"]+)"/.exec(line)?.[1] ?? null)
      : `20${year}-${month}-${day}T${time}.${fraction}`;
  },
  clientErrors: /Command exited with code|with ID \S+ failed \d+ times/,
  clientText: null,
  marks: sparkLogMarks,
  patterns: [
    { code: "spark/log.leadership-revoked", level: "critical", pattern: /Leadership has been revoked/ },
    { code: "spark/log.gave-up", level: "critical", pattern: /All masters are unresponsive/ },
    { code: "spark/log.registration-failed", level: "critical", pattern: /Worker registration failed: / },
    { code: "spark/log.no-event-logs", level: "critical", pattern: /Log directory specified does not exist/ },
    { code: "spark/log.other-version", level: "degraded", pattern: /InvalidClassException/ },
    {
      code: "spark/log.launch-failed",
      level: "degraded",
      pattern: /Failed to launch executor|Error running executor|failed \d+ times; removing it/,
    },
    { code: "spark/log.executor-memory", level: "degraded", pattern: /Command exited with code (?:52|137)\b/ },
    { code: "spark/log.no-heartbeat", level: "degraded", pattern: /because we got no heartbeat/ },
    { code: "spark/log.no-fit", level: "degraded", pattern: /requires more resource than any of Workers/ },
    {
      code: "spark/log.master-unreached",
      level: "watch",
      pattern: /Failed to connect to master|Connection to master failed/,
    },
    {
      code: "spark/log.became-active",
      changesRole: true,
      level: "watch",
      noticesLoss: true,
      pattern: /I have been elected leader/,
    },
    ...createStartFailurePatterns("spark", {
      configuration: /spark\.[\w.]+ should be \w+, but was|INVALID_CONF_VALUE|Invalid master URL/,
      locked: /lock \S+LOCK/,
    }),
  ],
};
