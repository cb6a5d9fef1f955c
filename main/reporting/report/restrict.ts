// Keeps settings from readers who are not administrators, and custom commands from every report.
import {
  hideCommandValue,
  hideQuotedCommands,
  listSavedCommands,
  removedMarker,
} from "../../../contract/logic/custom-commands";
import { restrictRun } from "../../../contract/logic/restrict-runs";
import type { Report } from "../../../contract/model/history/report";
import type { Member, SettingValue } from "../../../contract/model/inventory";

/** Whom a report is for: an administrator, anyone with whom an administrator shares it, or another role. */
export type ReportReader = "admin" | "anonymous" | "team";

/** The text settings that an anonymous report keeps. They are addresses, accounts and paths, and never a command line. */
const plainTextSettings: ReadonlySet<string> = new Set([
  ...["kind", "name", "scope", "masterName", "clustering", "configuredBy", "storeKind", "processName"],
  ...["host", "peerHost", "postgresHost", "adminHost", "controllerHost", "address", "socket", "socketDirectory"],
  ...["user", "database", "account", "peerAccount", "fileAccount"],
  ...["dataDirectory", "binDirectory", "programDirectory", "configurationDirectory", "configFile", "logFile"],
]);

function restrictSetting<V extends SettingValue | null>(reader: ReportReader, name: string, value: V): V | string {
  if (reader === "admin") return hideCommandValue(name, value);
  const isPlain = typeof value !== "string" || value === "" || plainTextSettings.has(name);
  return reader === "anonymous" && isPlain ? value : removedMarker;
}

function restrictMember({ member, node, settings, found }: Member, reader: ReportReader): Member {
  const restrict = <V extends SettingValue | null>(values: Readonly<Record<string, V>>) =>
    Object.fromEntries(Object.entries(values).map(([name, value]) => [name, restrictSetting(reader, name, value)]));
  return { member, node, settings: restrict(settings), ...(found !== undefined && { found: restrict(found) }) };
}

/** Every key stays, so that scripts can read the report. */
export function restrictReport(report: Report, reader: ReportReader): Report {
  const { cluster, period } = report;
  const savedCommands = listSavedCommands(cluster);
  const restriction = reader === "admin" ? { savedCommands } : { hidesAll: true };
  const restrictRuns = <T extends Pick<Report, "runs">>(holder: T): T => ({
    ...holder,
    runs: holder.runs.map((run) => restrictRun(run, restriction)),
  });
  const restricted = {
    ...restrictRuns(report),
    ...(reader === "anonymous" && { evidence: report.evidence.map((one) => ({ ...one, raw: removedMarker })) }),
    ...(reader === "anonymous" && report.jobs && { jobs: { ...report.jobs, jobs: [] } }),
    cluster: { ...cluster, members: cluster.members.map((one) => restrictMember(one, reader)) },
    period: {
      ...period,
      incidents: period.incidents.map(restrictRuns),
      planned: period.planned.map(restrictRuns),
      between: restrictRuns(period.between),
    },
  };
  return hideQuotedCommands(restricted, savedCommands);
}
