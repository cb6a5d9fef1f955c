// Imports the clusters and the preferences, with what earlier releases kept about them in other places.
import { createHash } from "node:crypto";
import { z } from "zod";
import { buildSubjectKey } from "../../../../contract/logic/acceptance";
import { acceptedWarningSchema, type Acceptance } from "../../../../contract/model/accepted-warnings";
import { clusterSchema, type Cluster, type Member } from "../../../../contract/model/inventory";
import { preferencesSchema } from "../../../../contract/model/preferences";
import type { ImportedRecord, JsonFiles } from "./json-files";

const readinessSchema = z.object({
  labels: z.array(z.unknown()),
  acceptances: z.array(acceptedWarningSchema.omit({ key: true }).extend({ clusterId: z.string() })),
});

const acceptedDifferenceSchema = acceptedWarningSchema
  .omit({ key: true, untilMs: true })
  .extend({ findings: z.array(z.string()) });
const comparisonsSchema = z.array(
  z.looseObject({ clusterId: z.string(), accepted: z.array(acceptedDifferenceSchema) }),
);

/** The member setting in which each engine kept the codes of its dismissed events. */
const dismissalSettings: Readonly<Partial<Record<string, string>>> = {
  flink: "dismissedJobs",
  elasticsearch: "dismissedFindings",
  hive: "dismissedFindings",
};

export function importSettings(files: JsonFiles): { clusters: readonly Cluster[]; records: readonly ImportedRecord[] } {
  const inventory = files.read("inventory.json", z.array(clusterSchema));
  const readiness = files.read("readiness.json", readinessSchema);
  const comparisons = files.read("comparisons.json", comparisonsSchema);
  const clusters = (inventory?.value ?? []).map((cluster) => {
    const isOwn = ({ clusterId }: { readonly clusterId: string }): boolean => clusterId === cluster.clusterId;
    return upgradeCluster(cluster, [
      ...(readiness?.value.acceptances.filter(isOwn) ?? []).map(toAcceptedRisk),
      ...(comparisons?.value.find(isOwn)?.accepted ?? []).map(toAcceptedDifference),
      ...listDismissals(cluster),
    ]);
  });
  const records = [
    inventory && { ...inventory, kind: "inventory", key: "", value: clusters },
    readiness && { ...readiness, kind: "host-labels", key: "", value: readiness.value.labels },
    importPreferences(files),
    ...(comparisons?.value ?? []).map(
      ({ accepted: _moved, ...value }) =>
        comparisons && { ...comparisons, kind: "comparison", key: value.clusterId, value },
    ),
  ];
  return { clusters, records: records.filter((one) => one !== null) };
}

/** While a single cluster was read-only, the global switch was stored as on, and `readOnlyOfAll` had its real state. */
function importPreferences(files: JsonFiles): ImportedRecord | null {
  const file = files.read("preferences.json", preferencesSchema.extend({ readOnlyOfAll: z.boolean().optional() }));
  if (file === null) return null;
  const { readOnlyOfAll = true, ...preferences } = file.value;
  const value = { ...preferences, readOnly: preferences.readOnly && readOnlyOfAll };
  return { ...file, kind: "preferences", key: "", value };
}

function toAcceptedRisk({
  clusterId: _id,
  ...risk
}: z.infer<typeof readinessSchema>["acceptances"][number]): Acceptance {
  return { ...risk, key: buildSubjectKey("risk", risk.code) };
}

function toAcceptedDifference({ findings, ...terms }: z.infer<typeof acceptedDifferenceSchema>): Acceptance {
  const covers = findings.map((key) => createHash("sha256").update(key).digest("hex").slice(0, 16));
  return { ...terms, key: buildSubjectKey("difference", terms.code), untilMs: null, covers };
}

/** A dismissal had no operator and no time. */
function listDismissals({ engine, members }: Cluster): Acceptance[] {
  const setting = dismissalSettings[engine];
  if (setting === undefined) return [];
  const codes = members.flatMap(({ settings }) => String(settings[setting] ?? "").match(/[^\s,]+/g) ?? []);
  const terms = { reason: "", operator: "", at: 0, untilMs: null };
  return [...new Set(codes)].map((code) => ({ key: buildSubjectKey("event", code), code, ...terms }));
}

function upgradeCluster(cluster: Cluster, moved: readonly Acceptance[]): Cluster {
  const members = cluster.members.map((one) => ({ ...one, settings: upgradeSettings(cluster.engine, one.settings) }));
  if (moved.length === 0) return { ...cluster, members };
  return { ...cluster, members, acceptedWarnings: [...moved, ...(cluster.acceptedWarnings ?? [])] };
}

function upgradeSettings(engine: string, settings: Member["settings"]): Member["settings"] {
  const dismissals = dismissalSettings[engine];
  if (dismissals !== undefined && dismissals in settings) return { ...settings, [dismissals]: "" };
  const { control } = settings;
  if (typeof control !== "string") return settings;
  if (engine === "postgresql") return { ...settings, control: upgradePostgresqlControl(control) };
  return engine.startsWith("redis-") ? { ...settings, control: upgradeRedisControl(control, settings) } : settings;
}

/** Format 1 stored a systemd unit by its bare name. */
function upgradePostgresqlControl(control: string): string {
  return control === "" || control === "pg_ctl" || /^[a-z]+:./.test(control) ? control : `systemd:${control}`;
}

/** A server that was started by hand was saved with `/` as its directory, where `dir ./` would not find its data. */
function upgradeRedisControl(control: string, { kind, dataDirectory }: Member["settings"]): string {
  const stored = /^plain:(\[".*"\]) \/$/s.exec(control)?.[1];
  if (stored === undefined || typeof dataDirectory !== "string") return control;
  const argv = z.array(z.string()).parse(JSON.parse(stored));
  const needsMode = kind === "sentinel" && argv[0]?.endsWith("-sentinel") !== true;
  return `plain:${JSON.stringify(needsMode ? [...argv, "--sentinel"] : argv)} ${dataDirectory}`;
}
