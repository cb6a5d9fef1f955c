// Assessments without problems. They need no engine, whose loading would take most of a short test's time.
import type { Assessment } from "../../../../contract/model/assessment";
import type { ObservedMetric } from "../../../../contract/model/metric";
import type { Finding } from "../../../../contract/model/health";
import { buildSeriesId } from "../../../../contract/model/history/metric-history";
import { createMessage } from "../../../../contract/i18n/message";

export const lagSeriesId = buildSeriesId({ kind: "member", name: "db-2", figure: "postgresql/figure.lagBytes" });
export const cpuSeriesId = buildSeriesId({ kind: "node", name: "db-2", figure: "linux/figure.cpu" });

/**
 * Builds an assessment with one member's lag, which is missing if null, and one node's CPU metric, which is always
 * present.
 */
export function buildLagAssessment(takenAt: number, lagBytes: number | null, clusterId = "one"): Assessment {
  const known = (value: number, unit: "bytes" | "ratio"): ObservedMetric => ({
    state: "known",
    value,
    unit,
    evidence: "e",
  });
  return {
    clusterId,
    name: "db",
    engine: "postgresql",
    cycle: 1,
    takenAt,
    tookMs: 5,
    staleAfterMs: 10_000,
    level: lagBytes === null ? "unknown" : "ok",
    unknowns: 0,
    nodes: [
      {
        node: "db-2",
        address: "db-2",
        level: "ok",
        reachability: { state: "reachable", roundTripMs: 1, certifiedUntil: null },
        transport: null,
        figures: [{ name: "linux/figure.cpu", figure: known(0.5, "ratio") }],
      },
    ],
    members: [
      {
        member: "db-2",
        node: "db-2",
        level: "ok",
        role: { state: "known", value: "postgresql/role.standby", unit: "text", evidence: "e" },
        figures: [
          {
            name: "postgresql/figure.lagBytes",
            figure:
              lagBytes === null
                ? { state: "missing", reason: createMessage("postgresql/no-receiver"), evidence: "e" }
                : known(lagBytes, "bytes"),
          },
        ],
      },
    ],
    findings: [],
    setAside: [],
    balances: [],
    consistency: { witnesses: [], tables: [], maps: [] },
    tolerances: [],
    ifGone: [],
    ifHostGone: [],
    recoveries: [],
    evidence: [],
  };
}

/**
 * Builds an assessment with one finding, whose level is also the cluster's level. A null level means a healthy cluster.
 */
export function buildBareFindingAssessment(
  takenAt: number,
  level: Finding["level"] | null,
  given: Partial<Assessment> = {},
): Assessment {
  const findings: readonly Finding[] =
    level === null
      ? []
      : [
          {
            code: "postgresql/NoPrimary",
            level,
            subject: { kind: "cluster" },
            facts: {},
            evidence: ["e"],
            firstSeenAt: takenAt,
            explainedBy: null,
          },
        ];
  return { ...buildLagAssessment(takenAt, 1), level: level ?? "ok", findings: [...findings], ...given };
}
