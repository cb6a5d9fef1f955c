import { createMessage, messageSchema } from "../../../../contract/i18n/message";
import { getMostSevereLevel } from "../../../../contract/logic/level";
import {
  describeReadiness,
  getReadinessLevel,
  listDomainLosses,
  rankFixes,
  summarizeAnswer,
  summarizeLosses,
} from "../../../../contract/logic/readiness";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { hostLabelKinds } from "../../../../contract/model/choices";
import type { HealthLevel } from "../../../../contract/model/health";
import { readinessProgressSchema, type ClusterReadiness, type Readiness } from "../../../../contract/model/readiness";
import { failCommand, resolveClusterId, sendCoreRequest, UsageError, type CommandContext } from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { addTranslatedText, printTable } from "../output";
import { printReadiness } from "../readiness-text";
import { suggestCorrections } from "../suggest";
import { parseReadinessReportOptions, writeReadinessReport, type ExportContext } from "./report-command";
import { nagiosStatusNames } from "./status-commands";
import { rateLosses } from "../../../../contract/logic/host-stop";

const exitCodes: Readonly<Record<HealthLevel, number>> = { ok: 0, watch: 1, degraded: 1, critical: 2, unknown: 3 };

export const readinessCommands: readonly CliCommandUsingBackend[] = [
  {
    name: "readiness",
    arguments: "[cluster...]",
    options: ["verbose", "last", "out", "format", "time-zone", "anonymous"],
    examples: ["readiness", "readiness orders --verbose", "readiness --json", "readiness --out readiness.pdf"],
    access: "inspect",
    promptsForSecrets: true,
    run: showReadiness,
  },
  {
    name: "readiness lose",
    arguments: "<host...>",
    options: [],
    examples: ["readiness lose db-1 db-2", "readiness lose rack-a"],
    access: "inspect",
    promptsForSecrets: true,
    run: predictLoss,
  },
  {
    name: "readiness label",
    arguments: "[host...]",
    options: hostLabelKinds,
    examples: ["readiness label z1 z2 --rack rack-a", "readiness label z1 --rack ''", "readiness label"],
    access: "read",
    run: labelHosts,
  },
];

async function checkWithProgress(
  context: CommandContext,
  clusterIds: string[] | undefined,
  maxAgeMs: number,
): Promise<Readiness> {
  const { core, deps, translate } = context;
  const unsubscribe = core.onEvent((name, payload) => {
    if (name !== "readiness:progress") return;
    deps.showProgress?.(translate(createMessage("readiness/progress", readinessProgressSchema.parse(payload))));
  });
  try {
    return await sendCoreRequest(context, "readiness:check", { ...(clusterIds && { clusterIds }), maxAgeMs });
  } finally {
    unsubscribe();
    deps.showProgress?.(null);
  }
}

async function showReadiness(
  context: ExportContext,
  names: readonly string[],
  options: ParsedCliOptions,
): Promise<number> {
  const { deps, translate } = context;
  const report = parseReadinessReportOptions(options);
  const clusterIds: string[] = [];
  for (const name of names) clusterIds.push(await resolveClusterId(context, name));
  const isWanted = ({ clusterId }: { clusterId: string }): boolean =>
    names.length === 0 || clusterIds.includes(clusterId);
  const readiness = options.last
    ? await sendCoreRequest(context, "readiness:read", undefined)
    : await checkWithProgress(context, names.length === 0 ? undefined : clusterIds, 0);
  const [clusters, unchecked] = [readiness.clusters.filter(isWanted), readiness.unchecked.filter(isWanted)];
  const missing = createMessage("cli/readiness.unchecked", {
    names: formatNameList(unchecked.map(({ name }) => name)),
  });
  if (clusters.length === 0)
    return failCommand(context, unchecked.length > 0 ? missing : createMessage("cli/readiness.no-clusters"));
  const level = getMostSevereLevel([
    { level: getReadinessLevel(clusters) },
    ...unchecked.map(() => ({ level: "unknown" as const })),
  ]);
  if (report !== null) await writeReadinessReport(context, report, names.length === 0 ? undefined : clusterIds);
  if (report?.path === null) return exitCodes[level];
  const status = nagiosStatusNames[exitCodes[level]] ?? "";
  const { headline, others } = describeReadiness(clusters);
  context.data(addTexts(context, { status, headline, ...buildDocument(clusters), unchecked }));
  deps.out(`EVENKEEL ${status} - ${[headline, ...others].map(translate).join("; ")}`);
  if (unchecked.length > 0) deps.out(translate(missing));
  if (options.last) {
    const at = Math.min(...clusters.map(({ checkedAt }) => checkedAt));
    deps.err(translate(createMessage("cli/readiness.checked-at", { at })));
  }
  if (report === null) printReadiness(context, clusters, options.verbose === true);
  else deps.out(translate(createMessage("cli/written", { path: report.path })));
  return exitCodes[level];
}

function buildDocument(clusters: readonly ClusterReadiness[]): object {
  return {
    clusters: clusters.map(({ losses: _losses, ...cluster }) => ({
      ...cluster,
      answers: cluster.answers.map((answer) => ({ ...answer, summary: summarizeAnswer(answer, cluster.checkedAt) })),
    })),
    fixes: rankFixes(clusters).map(({ fix, level, risks }) => ({
      ...fix,
      level,
      risks: risks.map(({ cluster, risk }) => ({ cluster: cluster.name, code: risk.code })),
    })),
    losses: listDomainLosses(clusters),
  };
}

/** Adds its text to every message in a value. */
function addTexts(context: CommandContext, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((one) => addTexts(context, one));
  if (typeof value !== "object" || value === null) return value;
  if ("facts" in value) return addTranslatedText(context, messageSchema.parse(value));
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, addTexts(context, one)]));
}

async function predictLoss(context: CommandContext, names: readonly string[]): Promise<number> {
  const { deps, translate } = context;
  const nodes = await resolveHosts(context, names);
  const losses = await sendCoreRequest(context, "readiness:predict", { nodes });
  const level = rateLosses(losses);
  const status = nagiosStatusNames[exitCodes[level]] ?? "";
  context.data(addTexts(context, { status, hosts: nodes, clusters: losses }));
  const effects = summarizeLosses(losses).map(translate).join("; ");
  deps.out(
    `EVENKEEL ${status} - ${translate(createMessage("cli/readiness.without", { nodes: formatNameList(nodes), effects }))}`,
  );
  for (const { name, reasons } of losses) for (const reason of reasons) deps.out(`${name}: ${translate(reason)}`);
  return exitCodes[level];
}

/** Takes the names of hosts, and of the machines, racks and zones in the labels. Any other name takes a check, which finds those that the hosts report. */
async function resolveHosts(context: CommandContext, names: readonly string[]): Promise<string[]> {
  const hosts = (await sendCoreRequest(context, "fleet:read", undefined)).flatMap(({ nodes }) => nodes);
  const { labels } = await sendCoreRequest(context, "readiness:read", undefined);
  const areKnown = names.every((name) => hosts.includes(name) || labels.some((label) => label.name === name));
  const clusters = areKnown ? [] : (await sendCoreRequest(context, "readiness:check", { maxAgeMs: 0 })).clusters;
  const places = [
    ...labels.map(({ name, node }) => ({ name, nodes: [node] })),
    ...listDomainLosses(clusters).map(({ domain }) => domain),
  ];
  const nodes = names.flatMap((name) => {
    if (hosts.includes(name)) return name;
    const inside = places.filter((one) => one.name === name).flatMap((one) => one.nodes);
    const known = inside.filter((node) => hosts.includes(node));
    if (known.length > 0) return known;
    const hints = suggestCorrections(name, [...new Set([...hosts, ...places.map((one) => one.name)])]);
    return failCommand(context, createMessage("cli/readiness.place-unknown", { name }), ...hints);
  });
  return [...new Set(nodes)];
}

async function labelHosts(
  context: CommandContext,
  nodes: readonly string[],
  options: ParsedCliOptions,
): Promise<number> {
  const changes = hostLabelKinds.flatMap((kind) =>
    options[kind] === undefined ? [] : { kind, name: options[kind].trim() || null },
  );
  if (changes.length > 0 && nodes.length === 0)
    throw new UsageError([createMessage("cli/missing-argument", { name: "HOST" })]);
  for (const change of changes) await sendCoreRequest(context, "readiness:label", { nodes: [...nodes], ...change });
  const { labels } = await sendCoreRequest(context, "readiness:read", undefined);
  const shown = labels.filter(({ node }) => nodes.length === 0 || nodes.includes(node));
  context.data({ labels: shown });
  if (shown.length === 0) {
    context.deps.out(context.translate(createMessage("cli/readiness.no-labels")));
    return 0;
  }
  const findName = (node: string, kind: string): string =>
    shown.find((one) => one.node === node && one.kind === kind)?.name ?? "-";
  const hosts = [...new Set(shown.map(({ node }) => node))].sort();
  printTable(context, [
    ["HOST", ...hostLabelKinds.map((kind) => kind.toUpperCase())],
    ...hosts.map((node) => [node, ...hostLabelKinds.map((kind) => findName(node, kind))]),
  ]);
  return 0;
}
