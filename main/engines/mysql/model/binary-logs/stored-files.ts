// Lists the binary logs from the disk. SHOW BINARY LOGS has no times, and hangs while a commit waits for space.
import { ParseError, type Probe } from "../../../../remote/probe/probe";
import { loadScript } from "../../../../remote/ssh/script";
import type { BinaryLogFile } from "../../reading/probes";
import { compareBinlogPositions } from "../../reading/channels";
import { findHostPath, getDataAccount } from "../../recovery/host-files";
import type { RunningServer } from "../../snapshot";
import { resolveHostPath } from "../../../shared/paths";
import type { Gtids } from "../gtid";
import { buildHeaderScanArguments, parsePrecedingGtids } from "../../recovery/stored-logs";

export interface StoredFile extends BinaryLogFile {
  readonly modifiedAtMs: number;
}

export interface StoredFiles {
  readonly freeBytes: number;
  readonly usedBytes: number;
  /** By the host's clock, like the files' times. */
  readonly nowMs: number;
  /** Oldest first. */
  readonly files: readonly StoredFile[];
}

const script = loadScript(new URL("./list-files.sh", import.meta.url));

export function getHostLogBase({ memberConfig, memberState }: RunningServer): string {
  return findHostPath(memberConfig.settings, memberState.state.binaryLogBase) || "/nonexistent/binlog";
}

export function createStoredFilesProbe(server: RunningServer): Probe<StoredFiles> {
  const argv = ["/bin/sh", "-c", script, "sh", getHostLogBase(server)] as const;
  const command = { argv, runAs: getDataAccount(server.memberConfig.settings) };
  return { ask: { kind: "run", command }, parse: parseStoredFiles, maxBytes: 4 << 20 };
}

/** Reads the GTIDs that precede a file from its header. The value is null if it does not show them, as when it is encrypted. */
export function createPrecedingGtidsProbe(server: RunningServer, file: string): Probe<Gtids | null> {
  const argv = buildHeaderScanArguments(resolveHostPath(getHostLogBase(server), `../${file}`));
  const command = { argv, runAs: getDataAccount(server.memberConfig.settings) };
  return { ask: { kind: "run", command }, parse: parsePrecedingGtids };
}

export function compareFiles(one: string, other: string): number {
  return compareBinlogPositions({ file: one, offsetBytes: 0 }, { file: other, offsetBytes: 0 });
}

export function sumBytes(files: readonly BinaryLogFile[]): number {
  return files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}

/** Parses `free 9540 used 88120` and `now 1795522090`, followed by lines such as `file 16781432 1795522030 binlog.000004`. */
export function parseStoredFiles(text: string): StoredFiles {
  const [, free, used, now] = /^free (\d+) used (\d+)\nnow (\d+)$/m.exec(text) ?? [];
  const files = [...text.matchAll(/^file (\d+) (\d+) (.+\.\d+)$/gm)].map(([, size, time, file = ""]) => ({
    file,
    sizeBytes: Number(size),
    modifiedAtMs: Number(time) * 1_000,
  }));
  if (free === undefined || files.length === 0) throw new ParseError("the binary logs on disk", text);
  return {
    freeBytes: Number(free) * 1024,
    usedBytes: Number(used) * 1024,
    nowMs: Number(now) * 1_000,
    files: files.toSorted((one, other) => compareFiles(one.file, other.file)),
  };
}
