import type { Assessment, ClusterSummary } from "../../contract/model/assessment";
import { saidOf, worstFirst } from "../../contract/logic/findings";
import type { Finding, Level } from "../../contract/model/health";
import { bySeverity, levelOf } from "../../contract/logic/level";
import type { RunRecord } from "../../contract/model/recovery";
import { sentence } from "../../contract/i18n/message";
import { aspects } from "../../contract/model/status";
import { assessStatus, judgeBalance, judgeConsistency, wordVerdict } from "../../contract/logic/verdicts";
import { ask, clusterNamed, fail, joined, type Context } from "./context";
import type { CoreCommand } from "./definition";
import { hasMessage, printTable, toMessage, type Cell } from "./output";
import { readRuns } from "./read-runs";
import { formatHeadline, needsAttention, shortenId, toRunSummary } from "./run-text";

/** The monitoring-plugin exit code for each health level. `pluginWords` lists the status name for each code. */
export const pluginCodes: Readonly<Record<Level, number>> = { ok: 0, watch: 1, degraded: 1, critical: 2, unknown: 3 };
export const pluginWords: readonly string[] = ["OK", "WARNING", "CRITICAL", "UNKNOWN"];

interface Polled {
  readonly row: ClusterSummary;
  readonly assessment: Assessment;
  /** Runs that are in progress or need an operator's attention. */
  readonly openRuns: readonly RunRecord[];
}

/** Polls one cluster, or all clusters in parallel, and returns them ordered from most to least severe. */
async function pollClusters(context: Context, name: string | undefined): Promise<readonly Polled[]> {
  const wanted = name === undefined ? null : await clusterNamed(context, name);
  const readRows = async (): Promise<readonly ClusterSummary[]> =>
    (await ask(context, "fleet:read", undefined)).filter(({ clusterId }) => wanted === null || clusterId === wanted);
  const ids = new Set((await readRows()).map(({ clusterId }) => clusterId));
  await Promise.all([...ids].map((clusterId) => ask(context, "cluster:refresh", { clusterId })));
  const polled = (await readRows())
    .filter(({ clusterId }) => ids.has(clusterId))
    .map(async (row) => ({
      row,
      assessment:
        (await ask(context, "cluster:read", { clusterId: row.clusterId })) ??
        fail(context, sentence("request/nothing-read-yet", { cluster: row.name })),
      openRuns: (await readRuns(context, row.clusterId)).filter(needsAttention),
    }));
  return (await Promise.all(polled)).toSorted((one, other) => bySeverity(one.row.level, other.row.level));
}

/**
 * Describes a finding, followed by its remedy or, if it is unconfirmed, by the reason why it could not be confirmed.
 */
function describeFinding({ tell }: Context, finding: Finding): string {
  return joined(tell(saidOf(finding, hasMessage)), tell(finding.reason ?? saidOf(finding, hasMessage, "remedy")));
}

function summarise(context: Context, { name, findings, members, unknowns }: Assessment): string {
  const { tell } = context;
  const [worst] = worstFirst(findings);
  const text = worst
    ? describeFinding(context, worst)
    : tell(sentence("cli/all-well", { name, count: members.length }));
  return unknowns === 0 ? text : `${text} (${tell(sentence("assess/unknowns", { count: unknowns }))})`;
}

/**
 * Lists open runs. They are shown with the findings because an interrupted run may have stopped or fenced a server,
 * which a finding's remedy does not account for.
 */
function formatOpenRuns({ tell }: Context, { openRuns }: Polled): readonly string[] {
  return openRuns.map((run) => {
    const hint = tell(sentence("cli/next.show", { id: shortenId(run.runId) }));
    return `[${run.state}] ${joined(formatHeadline(tell, run), hint)}`;
  });
}

function formatDetails(context: Context, polled: Polled): readonly string[] {
  const findings = worstFirst(polled.assessment.findings);
  return [
    ...findings.map((one) => `[${one.level}] ${describeFinding(context, one)}`),
    ...formatOpenRuns(context, polled),
  ];
}

function toClusterData(context: Context, { row, assessment, openRuns }: Polled): object {
  const { clusterId, name, engine, environment, tolerates, takenAt } = row;
  return {
    ...{ clusterId, name, engine, environment, ...assessStatus(assessment), tolerates, takenAt },
    hosts: row.nodes.length,
    hostsReachable: row.reachableNodeCount,
    members: assessment.members.map(({ member, node, level, role }) => ({
      ...{ member, node, level },
      role: role.state === "known" ? String(role.value).replace(/^.*\/role\./, "") : null,
    })),
    findings: worstFirst(assessment.findings).map((finding) => ({
      ...toMessage(context, saidOf(finding, hasMessage)),
      ...{ code: finding.code, level: finding.level, subject: finding.subject },
      remedy: context.tell(finding.reason ?? saidOf(finding, hasMessage, "remedy")),
    })),
    openRuns: openRuns.map((run) => toRunSummary(context, run)),
  };
}

/**
 * Formats performance data as `label=value;warn;crit;min;max`, following the Monitoring Plugins guidelines. `U` means
 * that the value is unknown.
 */
function formatMetric(label: string, value: number | null, max?: number): string {
  return `${label}=${value ?? "U"};;;0${max === undefined ? "" : `;${max}`}`;
}

function measureCluster({ row, assessment: { members, findings } }: Polled): readonly string[] {
  const count = (items: readonly { level: Level }[], level: Level): number =>
    items.filter((one) => one.level === level).length;
  return [
    formatMetric("members", members.length),
    formatMetric("members_ok", count(members, "ok"), members.length),
    formatMetric("hosts_reachable", row.reachableNodeCount, row.nodes.length),
    `failures_tolerated=${row.tolerates ?? "U"}`,
    ...(["critical", "degraded", "watch", "unknown"] as const).map((level) =>
      formatMetric(`findings_${level}`, count(findings, level)),
    ),
  ];
}

export const checkCommand: CoreCommand = {
  name: "check",
  arguments: "[cluster]",
  options: [],
  examples: ["check orders", "check"],
  access: "read",
  run: async (context, [name]) => {
    const { parts, tell } = context;
    const all = await pollClusters(context, name);
    const [worst] = all;
    if (worst === undefined) return fail(context, sentence("cli/no-clusters"));
    const exitCode = pluginCodes[levelOf(all.map(({ row }) => row))];
    const status = pluginWords[exitCode] ?? "";
    context.data({ status, clusters: all.map((one) => toClusterData(context, one)) });
    const counts = pluginWords.map((_word, code) => all.filter(({ row }) => pluginCodes[row.level] === code).length);
    const summariseCluster = ({ row, assessment }: Polled): string => `${row.name}: ${summarise(context, assessment)}`;
    const fleetText = tell(sentence("cli/check.fleet", { ok: counts[0] ?? 0, count: all.length }));
    const { text, metrics, details } =
      name === undefined
        ? {
            text: exitCode === 0 ? fleetText : joined(fleetText, summariseCluster(worst)),
            metrics: [
              formatMetric("clusters", all.length),
              ...pluginWords.map((word, code) =>
                formatMetric(`clusters_${word.toLowerCase()}`, counts[code] ?? 0, all.length),
              ),
            ],
            details: all.flatMap((one) => [
              `[${one.row.level}] ${summariseCluster(one)}`,
              ...formatOpenRuns(context, one),
            ]),
          }
        : {
            text: `${name}: ${summarise(context, worst.assessment)}`,
            metrics: measureCluster(worst),
            details: formatDetails(context, worst),
          };
    // Replace `|` in the text, because monitoring systems treat the first `|` as the start of the performance data.
    const escape = (line: string): string => line.replaceAll("|", "\u00a6");
    parts.out(`EVENKEEL ${status} - ${escape(text)} | ${metrics.join(" ")}`);
    for (const line of details) parts.out(escape(line));
    return exitCode;
  },
};

function printMembers(context: Context, { assessment }: Polled): void {
  const { parts, tell } = context;
  const columns = ["member", "host", "role", "health"] as const;
  const rows = assessment.members.map(({ member, node, role, level }): readonly Cell[] => {
    const code = role.state === "known" ? String(role.value) : "?";
    return [member, node, hasMessage(code) ? tell({ code, facts: {} }) : code, { text: level, level }];
  });
  parts.out("");
  printTable(context, [columns.map((one) => tell(sentence(`cli/column.${one}`))), ...rows]);
  parts.out("");
  const verdicts = [
    ["balance", judgeBalance(assessment)] as const,
    ["consistency", judgeConsistency(assessment)] as const,
  ];
  for (const [aspect, verdict] of verdicts) {
    parts.out(tell(sentence(`cli/status.${aspect}`, { text: tell(wordVerdict(verdict, hasMessage)) })));
    for (const detail of verdict.details) parts.out(`  ${tell(detail)}`);
  }
}

export const statusCommand: CoreCommand = {
  name: "status",
  arguments: "[cluster]",
  options: [],
  examples: ["status", "status orders --json"],
  access: "read",
  asksForSecrets: true,
  run: async (context, [name]) => {
    const { parts, tell } = context;
    const all = await pollClusters(context, name);
    context.data({ clusters: all.map((one) => toClusterData(context, one)) });
    const [first] = all;
    if (first === undefined) {
      parts.out(tell(sentence("cli/no-clusters")));
      return 0;
    }
    const columns = ["cluster", "engine", ...aspects, "members", "tolerates", "finding"] as const;
    const rows = all.map(({ row, assessment }): readonly Cell[] => {
      const status = assessStatus(assessment);
      return [
        row.name,
        row.engine,
        ...aspects.map((aspect) => ({ text: status[aspect], level: status[aspect] })),
        String(row.memberCount),
        String(row.tolerates ?? "?"),
        row.worstFinding === null ? "-" : tell(saidOf(row.worstFinding, hasMessage)),
      ];
    });
    printTable(context, [columns.map((one) => tell(sentence(`cli/column.${one}`))), ...rows]);
    if (name !== undefined) printMembers(context, first);
    const details =
      name === undefined ? all.flatMap((one) => formatOpenRuns(context, one)) : formatDetails(context, first);
    for (const line of details) parts.out(line);
    return 0;
  },
};
