// Asks fsck which files lack blocks. In its start-up safe mode, a NameNode names them nowhere else.
import { createMessage } from "../../../../contract/i18n/message";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { ParseError, ValueUnavailableError, type Probe } from "../../../remote/probe/probe";
import { getDaemonAccount } from "../../shared/hadoop/account";
import { buildHdfsHttpLogin, type HdfsMemberConfig } from "../settings";

export interface LostFiles {
  readonly paths: readonly string[];
  /** False if the output was cut off, so that more files may be affected. */
  readonly isComplete: boolean;
}

/** fsck reads every file, and the NameNode continues after the client has given up. */
const maxScannedFiles = 200_000;
const maxOutputBytes = 4 << 20;

/** Returns null if the file system is too large for a scan that nobody has approved. */
export function createLostFilesProbe(
  memberConfig: HdfsMemberConfig,
  fileCount: number | null,
): Probe<LostFiles> | null {
  if (fileCount === null || fileCount > maxScannedFiles) return null;
  const { settings } = memberConfig;
  const user = settings.kerberos ? "" : `&ugi=${encodeURIComponent(getDaemonAccount(settings))}`;
  const login = buildHdfsHttpLogin(memberConfig);
  return {
    ask: { kind: "http", login, method: "GET", path: `/fsck?path=%2F${user}`, firstBytes: maxOutputBytes },
    parse: parseLostFiles,
    deadlineMs: 20_000,
    maxBytes: 2 * maxOutputBytes,
  };
}

/**
 * ```
 * FSCK started by hadoop (auth:SIMPLE) from /198.18.5.77 for path / at Tue Dec 29 21:40:11 UTC 2026
 * /lost: CORRUPT blockpool BP-1671916698-198.18.5.77-1798029659402 block blk_1073741825
 * /lost: MISSING 3 blocks of total size 3145728 B.Status: CORRUPT
 * The filesystem under path '/' is CORRUPT
 * ```
 */
export function parseLostFiles(text: string): LostFiles {
  const { status, body } = parseHttpResponse("the output of fsck", text);
  if (status !== 200) throw new ValueUnavailableError(createMessage("probe/answered-status", { status }));
  const paths = [...body.matchAll(/^(\/.*): MISSING \d+ blocks of total size/gm)].map(([, path = ""]) => path);
  const isComplete = /^The filesystem under path .* is /m.test(body);
  if (!isComplete && paths.length === 0) throw new ParseError("the output of fsck", body);
  return { paths, isComplete };
}

/** Returns the parameters of a message that names the files. */
export function describeLostFiles(lost: LostFiles | null): Readonly<Record<string, string | number>> {
  if (lost === null || lost.paths.length === 0) return { affected: "hdfs/lost-files.unlisted" };
  const affected = lost.isComplete ? "hdfs/lost-files" : "hdfs/lost-files.some";
  return { affected, fileCount: lost.paths.length, files: formatNameList(lost.paths) };
}
