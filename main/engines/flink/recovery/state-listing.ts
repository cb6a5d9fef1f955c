import { createMessage } from "../../../../contract/i18n/message";
import { ValueUnavailableError, type Probe, type Reading } from "../../../remote/probe/probe";
import type { FlinkMember } from "../model/types";
import { awaitReading, listReadCommands, type PlanContext } from "./lookups";
import { normalizeStatePath, toLocalPath } from "./paths";
import type { Command } from "../../../remote/ssh/access";

/** A checkpoint or savepoint that has its `_metadata` file, which Flink writes last. */
export interface StoredState {
  readonly path: string;
  /** By the clock of the storage, and for HDFS only to the minute. */
  readonly writtenAtMs: number;
}

/** Exits early if a directory cannot be searched, because that would look as if it held no checkpoint. */
const localScript = `for prefix; do
 near=\${prefix%/*}/; until [ -e "$near" ]; do near=$(dirname "$near"); done
 for one in "$near" "$prefix"*/; do [ ! -d "$one" ] || { [ -r "$one" ] && [ -x "$one" ]; } || { echo "error: $one: Permission denied"; exit; }; done
 for file in "$prefix"*/_metadata; do [ ! -s "$file" ] || stat -c 'found %Y %n' "$file"; done
done; echo listed`;

/** A login shell finds Hadoop's client where the host's administrator has set it up. */
const hadoopScript = `cd /; for tool in hdfs "$HADOOP_HOME/bin/hdfs" /opt/hadoop/bin/hdfs /usr/local/hadoop/bin/hdfs ""; do command -v "$tool" >/dev/null && break; done
[ "$tool" ] || { echo "error: hdfs: command not found"; exit; }
TZ=UTC LC_ALL=C.UTF-8 "$tool" dfs -ls -d "$@" 2>&1; echo listed`;

export function buildHadoopListingArgv(patterns: readonly string[]): Command["argv"] {
  return ["bash", "-l", "-c", hadoopScript, "bash", ...patterns];
}

/**
 * Parses the output of either script.
 * ```
 * found 1797526639 /data/checkpoints/5f1c…/chk-9/_metadata
 * -rw-r--r--   3 flink hadoop   4312 2026-12-17 16:57 hdfs://nn/checkpoints/5f1c…/chk-9/_metadata
 * ls: `hdfs://nn/savepoints/savepoint-5f1c2a-*\/_metadata': No such file or directory
 * ```
 */
export function parseStateListing(text: string): readonly StoredState[] {
  const lines = text.trim().split("\n");
  const states = lines.flatMap((line): readonly StoredState[] => {
    const [, seconds, localPath] = /^found (\d+) (.+)\/_metadata$/.exec(line) ?? [];
    if (localPath !== undefined) return [{ path: `file:${localPath}`, writtenAtMs: Number(seconds) * 1_000 }];
    const [, day, time, path] = /^-\S+ .*? [1-9]\d* (\d{4}-\d\d-\d\d) (\d\d:\d\d) (.+)\/_metadata$/.exec(line) ?? [];
    return path === undefined ? [] : [{ path, writtenAtMs: Date.parse(`${day}T${time}:00Z`) }];
  });
  const isAbsence = (line: string): boolean => /^ls: .*No such file or directory$/.test(line);
  const error = lines.find(
    (line) => /^(?:error|-?ls|stat): |^(?:ERROR|Error|Exception)\b/.test(line) && !isAbsence(line),
  );
  if (error === undefined && lines.at(-1) === "listed") return states;
  const problem = (error ?? lines.at(-1) ?? "").replace(/^error: /, "").slice(0, 300);
  throw new ValueUnavailableError(
    problem === "" ? createMessage("flink/listing-not-allowed") : createMessage("flink/listing-failed", { problem }),
  );
}

export function canListState(path: string): boolean {
  return toLocalPath(path) !== null || /^(?:hdfs|viewfs):/.test(path);
}

/** Lists the complete checkpoints and savepoints whose paths begin with one of `prefixes`, as seen from a member's host. */
export function listStoredStates(
  context: PlanContext,
  member: FlinkMember,
  prefixes: readonly string[],
): readonly Reading<readonly StoredState[]>[] {
  const local = prefixes.flatMap((prefix) => toLocalPath(prefix) ?? []);
  const patterns = prefixes
    .filter((prefix) => toLocalPath(prefix) === null)
    .map((prefix) => `${normalizeStatePath(prefix).replace(/[*?[\]{}]/g, "\\$&")}*/_metadata`);
  const scripts = [
    ...(local.length === 0 ? [] : [["/bin/sh", "-c", localScript, "sh", ...local] as const]),
    ...(patterns.length === 0 ? [] : [buildHadoopListingArgv(patterns)]),
  ];
  return scripts.flatMap((argv) => {
    const readings: Reading<readonly StoredState[]>[] = [];
    for (const command of listReadCommands(member, argv)) {
      const probe: Probe<readonly StoredState[]> = {
        ask: { kind: "run", command },
        deadlineMs: 120_000,
        parse: parseStateListing,
      };
      const reading = awaitReading(context, member.node, probe);
      if (reading.kind === "value") return [reading];
      readings.push(reading);
    }
    return readings.slice(0, 1);
  });
}
