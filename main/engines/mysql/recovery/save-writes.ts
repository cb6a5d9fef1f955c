import { createMessage } from "../../../../contract/i18n/message";
import type { PlanLookup } from "../../api/recovery";
import type { WritesCopy } from "../../api/safety";
import { resolveHostPath } from "../../shared/paths";
import { defineSaveWritesAction } from "../../shared/plans/save-writes";
import { createBootOptionsProbe } from "../reading/option-files";
import { describeStrandedWrites } from "./safety/stranded-writes";
import { findSolePrimary, type MysqlServer, type MysqlSnapshot } from "../snapshot";
import { conditions } from "./conditions";
import { findExtraGtids, getHeldGtids, hasSource } from "./history";
import { findHostPath, getDataAccount } from "./host-files";
import { buildHeaderScanArguments, parsePrecedingGtids } from "./stored-logs";

export const saveLostCommits = defineSaveWritesAction<MysqlSnapshot, MysqlServer>({
  engine: "mysql",
  listReplaced: (snapshot) =>
    findSolePrimary(snapshot) === null
      ? []
      : snapshot.servers.filter((one) => one.memberState.kind === "stopped" && hasSource(one) !== true),
  compare: describeStrandedWrites,
  listCopies: locateBinaryLogs,
  isStopped: conditions.stopped,
});

/** Every boot begins a new file, so the list goes back to the last one before which the successor lacks nothing. */
function locateBinaryLogs(snapshot: MysqlSnapshot, server: MysqlServer, lookUp: PlanLookup): readonly WritesCopy[] {
  const { node, storedLogs, memberConfig } = server;
  const [successor, directory] = [findSolePrimary(snapshot), findLogDirectory(server, lookUp)];
  if (successor === null || directory === null || storedLogs.kind !== "value") return [];
  const account = getDataAccount(memberConfig.settings);
  const files = storedLogs.value.files.map(({ file }) => file);
  const headers = files.map((file) => {
    const command = { argv: buildHeaderScanArguments(`${directory}/${file}`), runAs: account };
    return lookUp(node, { ask: { kind: "run", command }, parse: parsePrecedingGtids });
  });
  const firstAt = headers.findLastIndex(
    (one) => one?.kind === "value" && one.value !== null && findExtraGtids(one.value, getHeldGtids(successor)) === "",
  );
  const dataDirectory = findHostPath(memberConfig.settings, memberConfig.settings.dataDirectory) ?? directory;
  const form = createMessage("mysql/warning.saved-form", { member: server.member });
  const place = { account, directory, dataDirectory, form };
  if (firstAt >= 0) return [{ ...place, files: files.slice(firstAt) }];
  return [{ ...place, files, doubt: createMessage("mysql/warning.saved-from", { file: files[0] ?? "" }) }];
}

function findLogDirectory({ node, memberConfig: { settings } }: MysqlServer, lookUp: PlanLookup): string | null {
  const saved = lookUp(node, createBootOptionsProbe({ ...settings, optionNames: ["log_bin"] }));
  if (saved?.kind !== "value") return null;
  const base = resolveHostPath(settings.dataDirectory, saved.value.options["log_bin"]?.value || "binlog");
  return findHostPath(settings, resolveHostPath(base, ".."));
}
