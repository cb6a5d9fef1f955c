import type { FindingGroup } from "../../api/findings";
import type { DetectedProblem } from "../../api/rules";
import { declarePartlyReadDaemons, declareUnmonitoredDaemons } from "../../shared/daemons/health";
import { serverFindings } from "../../shared/findings";
import { splitCommaList } from "../../shared/hadoop/configuration";
import { createDisagreementRule } from "../../shared/health/member-rule";
import { findSpaceOfPath } from "../../shared/storage/space";
import { formatLabels } from "../model/application-state";
import { checkFillingDirectory } from "./diagnostics";
import { getValue } from "../reading/probes";
import { toLocalDirectory } from "../reading/configuration";
import { listRejectedOptions } from "../recovery/safety";
import { serviceNames } from "../settings";
import { type SparkMember, type SparkSnapshot, getUptimeMs, listUnmonitoredMasters } from "../snapshot";
import { each, hung, keepsRestarting, notRead } from "./common";
import type { DirectoryFacts } from "./facts";
import { masterFindings } from "./masters";
import { workerFindings } from "./workers";

/** Returns the fullest of a daemon's work, shuffle, event log and recovery directories. */
export function findFullestDirectory({ kind, readings, store, memberConfig: { settings } }: SparkMember) {
  const recovery = kind === "master" && store?.zooKeepers === "" ? store.directory : "";
  return [...splitCommaList(settings.workDirectories), kind === "worker" ? "" : settings.eventLogDirectory, recovery]
    .flatMap((url) => {
      const directory = toLocalDirectory(url);
      const space =
        directory === null ? null : findSpaceOfPath(getValue(readings.space) ?? [], settings.control, directory);
      return directory === null || space === null
        ? []
        : [{ directory, freeBytes: space.freeBytes, ratio: space.usedBytes / (space.usedBytes + space.freeBytes) }];
    })
    .sort((one, other) => other.ratio - one.ratio)[0];
}

export const clusterFindings = {
  ...masterFindings,
  ...workerFindings,
  "spark/DaemonStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: [],
    find: each(({ kind, memberState }) =>
      memberState.kind === "stopped" && kind !== "yarn" ? { facts: { kind }, of: "liveness" } : null,
    ),
  },
  "spark/DaemonHung": hung,
  "spark/KeepsRestarting": keepsRestarting,
  "spark/DaemonNotRead": notRead,
  "spark/DirectoryFilling": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkFillingDirectory],
    find: ({ daemons }: SparkSnapshot) =>
      daemons.flatMap((one): readonly DetectedProblem[] => {
        const {
          member,
          kind,
          readings: { space },
        } = one;
        const fullest = findFullestDirectory(one);
        if (!space || !fullest || fullest.ratio < 0.9) return [];
        return [
          {
            subject: { kind: "member", member },
            facts: { member, kind, ...fullest } satisfies DirectoryFacts,
            evidence: [space.evidence.id],
            level: fullest.ratio >= 0.98 ? "degraded" : "watch",
          },
        ];
      }),
  },
  "spark/HistoryEmpty": {
    level: "watch",
    consequences: [],
    find: each((one, { applications }) =>
      getValue(one.readings.hasHistory) === false &&
      getUptimeMs(one) > 300_000 &&
      applications.some(({ state, elapsedMs }) => state === "RUNNING" && elapsedMs > 300_000)
        ? { facts: { directory: one.memberConfig.settings.eventLogDirectory } satisfies DirectoryFacts }
        : null,
    ),
  },
  "spark/HistoryIncomplete": {
    level: "watch",
    consequences: [],
    find: each(({ readings, memberConfig }, { applications }) => {
      if (getValue(readings.hasHistory) !== true) return null;
      const unlisted = applications.filter(({ withoutLogMs }) => withoutLogMs >= 600_000);
      return unlisted.length === 0
        ? null
        : {
            facts: {
              applications: formatLabels(unlisted),
              directory: memberConfig.settings.eventLogDirectory,
            } satisfies DirectoryFacts,
          };
    }),
  },
  "spark/ConfigurationInvalid": {
    level: "watch",
    consequences: ["start-fails on-restart"],
    find: each((one) => {
      const [setting] = listRejectedOptions(one);
      return setting === undefined ? null : { facts: { setting } };
    }),
  },
  "spark/DaemonPartlyRead": declarePartlyReadDaemons<SparkSnapshot, SparkMember>(
    ({ members }) => members,
    ({ configuration, store, readings, answer }) =>
      [
        configuration === null && readings.configuration,
        store?.mode === "ZOOKEEPER" && readings.store,
        answer.kind === "value" && readings.failed,
      ].map((one) => one || null),
  ),
  "spark/DaemonNotFound": declareUnmonitoredDaemons<SparkSnapshot>(
    "spark",
    (snapshot) => [
      ...listUnmonitoredMasters(snapshot).map((name) => ({ service: serviceNames.master, name })),
      ...(snapshot.workers ?? [])
        .filter(({ daemon }) => daemon === undefined)
        .map(({ host, webPort }) => ({ service: serviceNames.worker, name: `${host}:${webPort}` })),
    ],
    ({ daemons }) => daemons,
  ),
  // A history server reads the logs of older versions, and is often upgraded first.
  "spark/VersionsDiffer": {
    ...serverFindings.VersionsDiffer,
    find: createDisagreementRule(({ daemons }) =>
      daemons.flatMap(({ member, kind, version, answer }) =>
        version === null || kind === "history" ? [] : [{ member, says: version, evidence: answer.evidence.id }],
      ),
    ),
  },
} satisfies FindingGroup<"spark", SparkSnapshot>;
