// A new leader loads every job's graph from the high availability storage, and exits if one is missing.
import { createMessage } from "../../../../../contract/i18n/message";
import { ValueUnavailableError, type Probe, type Readings } from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import { findContainer, mapPathToHost } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import { absenceCheckScript } from "../../../shared/hadoop/site-syntax";
import type { ProcessRunningState } from "../../../shared/process/process-liveness";
import type { JobManagerConfiguration, RecoveryFiles } from "../../model/types";
import { normalizeStatePath, toLocalPath } from "../paths";
import type { FlinkMemberConfig } from "../../settings";

export const jobGraphNamePattern = /submitted(?:JobGraph|ExecutionPlan)[0-9a-f]+/;

function formatClusterId({ clusterId }: JobManagerConfiguration): string {
  return clusterId.replace(/^\/+/, "");
}

/** Returns null without ZooKeeper high availability. */
export function findRecoveryDirectory(configuration: JobManagerConfiguration | null): string | null {
  if (configuration?.highAvailability !== "zookeeper" || configuration.highAvailabilityDirectory === null) return null;
  return `${normalizeStatePath(configuration.highAvailabilityDirectory)}/${formatClusterId(configuration)}`;
}

/** Lists the storage that is at the local path in `$storage`, with shell builtins. */
export function buildListingScript(configuration: JobManagerConfiguration): string {
  return `${absenceCheckScript}
cluster=${quoteShellArgs([formatClusterId(configuration)])}
if hx_absent "$storage/$cluster"; then echo absent; echo listed
elif [ -r "$storage/$cluster" ] && [ -x "$storage/$cluster" ]; then
  for file in "$storage/$cluster"/submitted*; do [ ! -s "$file" ] || echo "graph \${file##*/}"; done
  for file in "$storage/job-result-store/$cluster"/*_DIRTY.json; do [ ! -e "$file" ] || [ -s "$file" ] || echo "empty \${file##*/}"; done
  echo listed
fi`;
}

/**
 * Parses the output of that script, or of `hdfs dfs -ls`.
 * ```
 * graph submittedJobGraph0c1f6e2a9b3d
 * -rw-r--r--   3 flink hadoop   43120 2026-12-17 16:57 hdfs://nn/ha/default/submittedJobGraph0c1f6e2a9b3d
 * listed
 * ```
 */
export function parseRecoveryFiles(text: string): RecoveryFiles {
  if (
    !text.endsWith("listed\n") ||
    /^(?:error|-?ls): (?!.*No such file or directory$)|^(?:ERROR|Error|Exception)\b/m.test(text)
  )
    throw new ValueUnavailableError(createMessage("flink/listing-not-allowed"));
  const files = text.match(/^(?:graph|-\S+ .*? [1-9]\d* \d{4}-\d\d-\d\d) .*/gm) ?? [];
  return {
    exists: !/^absent$/m.test(text),
    jobGraphs: files.flatMap((line) => jobGraphNamePattern.exec(line)?.[0] ?? []),
    emptyResults: [...text.matchAll(/^empty (.+)$/gm)].map(([, name = ""]) => name),
  };
}

type Inputs = Partial<
  Readings<{ configuration: Probe<JobManagerConfiguration>; liveness: Probe<ProcessRunningState> }>
>;

/**
 * A network file system that hangs would block the shell. The probe therefore runs after the member's others, and not
 * while a thread of the JobManager waits for I/O.
 */
export function createRecoveryFilesProbe({ settings }: FlinkMemberConfig): Probe<RecoveryFiles> {
  const control = parseServiceControl(settings.control);
  const buildScript = ({ configuration, liveness }: Inputs): string => {
    if (configuration?.kind !== "value" || liveness?.kind !== "value" || liveness.value.kind !== "running") return "";
    const path = toLocalPath(configuration.value.highAvailabilityDirectory ?? "");
    if (path === null || findRecoveryDirectory(configuration.value) === null) return "";
    // A systemd unit can have its own /tmp.
    const mayBePrivate = findContainer(control) === null && /^(?:\/var)?\/tmp\b/.test(path);
    const process = `/proc/${liveness.value.pid}`;
    return `storage=${quoteShellArgs([mayBePrivate ? "" : (mapPathToHost(control, path) ?? "")])}
[ ! -x ${process}/root/ ] || storage=${quoteShellArgs([`${process}/root${path}`])}
for file in ${process}/task/*/stat; do read -r line <"$file" && case $line in *") D "*) storage=;; esac; done 2>/dev/null
if [ "$storage" ]; then ${buildListingScript(configuration.value)}; fi`;
  };
  return {
    ask: { kind: "read", script: ":" },
    isNeeded: (others) => buildScript(others) !== "",
    buildQuery: (others) => ({ kind: "read", script: buildScript(others) }),
    parse: parseRecoveryFiles,
    everyMs: 60_000,
    cachesFailure: true,
    isChangedByRecoveries: true,
  };
}
