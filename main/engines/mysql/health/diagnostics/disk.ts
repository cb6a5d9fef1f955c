// Lists a server's files, and says how much of its binary log can go.
import type { Cause } from "../../../../../contract/model/diagnosis";
import type { Inquiry, MeasuredContent, ServerDirectory, ServerFiles } from "../../../api/investigation";
import { createCause } from "../../../shared/investigate/causes";
import { resolveLookups } from "../../../api/lookups";
import { listRestoreNeeds } from "../../model/binary-logs/backup-needs";
import { selectPurgeable } from "../../model/binary-logs/needs";
import { createStoredFilesProbe, sumBytes } from "../../model/binary-logs/stored-files";
import { getFileName, resolveHostPath } from "../../../shared/paths";
import { compareVersionToBound } from "../../../shared/versions";
import type { Dialect } from "../../recovery/sql";
import type { MysqlMemberConfig } from "../../settings";
import { findServer, isRunning, type MysqlSnapshot } from "../../snapshot";

export function listMysqlFiles({ member, settings }: MysqlMemberConfig, snapshot: MysqlSnapshot): ServerFiles {
  const server = findServer(snapshot, member);
  const boot = server?.bootOptions.kind === "value" ? server.bootOptions.value : null;
  const dataDirectory = settings.dataDirectory.replace(/(?<=.)\/$/, "");
  const resolve = (path: string | undefined): string =>
    path === undefined || path === "ON" || dataDirectory === ""
      ? ""
      : resolveHostPath(dataDirectory, path).replace(/\.log$/, "");
  const binaryLog = server?.lastState?.binaryLogBase || resolve(boot?.options["log_bin"]?.value);
  const relayLog = resolve(boot?.options["relay_log"]?.value);
  const entries: ServerDirectory["entries"] = [
    { pattern: matchSeries(relayLog, /relay.*\.\d{6,}$/), content: "mysql/content.relay-logs" },
    { pattern: matchSeries(binaryLog, /(?:^binlog|-bin)\.\d{6,}$/), content: "mysql/content.binary-logs" },
    { pattern: /^ibtmp1$|^#innodb_temp$/, content: "mysql/content.temporary" },
    { pattern: /^ib_logfile\d+$|^#innodb_redo$/, content: "mysql/content.redo-log" },
    { pattern: /\.(?:err|log)$/, content: "mysql/content.logs" },
  ];
  const logDirectories = [binaryLog, relayLog].filter((base) => base !== "").map((base) => resolveHostPath(base, ".."));
  const directories = [...new Set([dataDirectory, ...logDirectories])].map((path): ServerDirectory => ({
    path,
    content: "investigate/content.data",
    entries,
  }));
  return { directories, configuration: boot?.files ?? settings.optionFiles.split(":"), ignoresWorldWritable: true };
}

/** Matches the numbered files of a base name, or else those of the default names. */
function matchSeries(base: string, byDefault: RegExp): RegExp {
  return base === "" ? byDefault : new RegExp(`^${getFileName(base).replace(/\W/g, "\\$&")}\\.\\d{6,}$`);
}

export async function explainBinaryLogs(
  { snapshot, read }: Inquiry<MysqlSnapshot>,
  measured: MeasuredContent,
): Promise<Cause | null> {
  const server = findServer(snapshot, measured.server.member);
  if (
    measured.content !== "mysql/content.binary-logs" ||
    server === null ||
    !isRunning(server) ||
    snapshot.clustering !== null
  )
    return null;
  const stored = await read(server.node, createStoredFilesProbe(server));
  if (stored.kind !== "value") return null;
  const { member, memberState } = server;
  const backups = await resolveLookups(read, (lookUp) =>
    listRestoreNeeds(snapshot, server, stored.value.files, lookUp),
  );
  const { purgeable, need } = selectPurgeable(snapshot, server, stored.value.files, backups);
  const expiryMs = memberState.state.binaryLogExpiryMs;
  const facts = {
    ...{ member, bytes: measured.bytes, expiryMs, file: need.file, purgeableBytes: sumBytes(purgeable) },
    expiry: expiryMs === 0 ? "mysql/expiry.never" : "mysql/expiry.after",
    setting: hasExpiryInSeconds(memberState.state) ? "binlog_expire_logs_seconds" : "expire_logs_days",
  };
  if (purgeable.length === 0) return createCause("mysql/cause.binary-logs-needed", facts, { repair: need.reason });
  return createCause("mysql/cause.binary-logs", facts, {
    recoveries: [{ action: "mysql/purge-binary-logs", target: member }],
  });
}

function hasExpiryInSeconds({ flavor, version }: Dialect): boolean {
  return compareVersionToBound(version, flavor === "mysql" ? "8.0" : "10.6") !== -1;
}
