import { compareVersionToBound } from "../../shared/versions";
import type { CheckpointConfiguration } from "../model/memory";

export function isVersionAtLeast(version: string | null, oldest: string): boolean {
  return (compareVersionToBound(version ?? "", oldest) ?? -1) >= 0;
}

const stateBackendTypes: Readonly<Record<string, string>> = {
  HashMapStateBackend: "hashmap",
  EmbeddedRocksDBStateBackend: "rocksdb",
  ForStStateBackend: "forst",
};

function listCheckpointOptions(settings: CheckpointConfiguration): Readonly<Record<string, string>> {
  const retention = settings.isRetainedOnFailure ? "DELETE_ON_CANCELLATION" : "NO_EXTERNALIZED_CHECKPOINTS";
  return {
    ...(settings.intervalMs !== null && { interval: `${settings.intervalMs} ms` }),
    mode: settings.mode.toUpperCase(),
    timeout: `${settings.timeoutMs} ms`,
    "min-pause": `${settings.minPauseMs} ms`,
    "max-concurrent-checkpoints": String(settings.maxConcurrent),
    "tolerable-failed-checkpoints": String(settings.tolerableFailures),
    "unaligned.enabled": String(settings.isUnaligned),
    "externalized-checkpoint-retention": settings.isRetainedOnCancellation ? "RETAIN_ON_CANCELLATION" : retention,
  };
}

/** Returns the Flink options that give a new job these checkpoint settings. */
export function buildCheckpointOptions(
  settings: CheckpointConfiguration,
  directory: string | null,
  version: string | null,
): Readonly<Record<string, string>> {
  const backend = stateBackendTypes[settings.stateBackend ?? ""];
  const directoryOption = isVersionAtLeast(version, "1.20") ? "execution.checkpointing.dir" : "state.checkpoints.dir";
  return {
    ...Object.fromEntries(
      Object.entries(listCheckpointOptions(settings)).map(([name, value]) => [
        `execution.checkpointing.${name}`,
        value,
      ]),
    ),
    ...(directory !== null && { [directoryOption]: directory }),
    ...(backend !== undefined && {
      [isVersionAtLeast(version, "1.17") ? "state.backend.type" : "state.backend"]: backend,
    }),
    ...(settings.isUnaligned &&
      settings.alignmentTimeoutMs !== undefined && {
        "execution.checkpointing.aligned-checkpoint-timeout": `${settings.alignmentTimeoutMs} ms`,
      }),
    ...(settings.hasChangelog === true && {
      [isVersionAtLeast(version, "1.19") ? "state.changelog.enabled" : "state.backend.changelog.enabled"]: "true",
    }),
  };
}

/** Formats the settings as `interval=3000 ms, mode=EXACTLY_ONCE, …`, so that a condition can store and compare them. */
export function formatCheckpointSettings(settings: CheckpointConfiguration | null): string {
  if (settings?.intervalMs == null) return "interval=off";
  const { stateBackend, storage } = settings;
  return Object.entries({ ...listCheckpointOptions(settings), backend: stateBackend, storage })
    .map(([name, value]) => `${name}=${value}`)
    .join(", ");
}

/** Returns the parts of the formatted settings `these` that `others` lacks. */
export function subtractSettings(these: string, others: string): string {
  const known = new Set(others.split(", "));
  return these
    .split(", ")
    .filter((one) => !known.has(one))
    .join(", ");
}
