import { readFacts } from "../../../../contract/i18n/facts";
import { createMessage } from "../../../../contract/i18n/message";
import { describeBackupSource, findLastSuccess, listBackupFacts } from "../../../../contract/logic/backups";
import { getFindingCause, getFindingMessage } from "../../../../contract/logic/findings";
import { formatValueWithUnit } from "../../../../contract/i18n/format";
import {
  backupTools,
  maxBackupIntervalDays,
  type BackupSourceSettings,
  type BackupStatus,
} from "../../../../contract/model/backups";
import { describeAcceptance, getAcceptanceTerms } from "../../../../contract/logic/acceptance";
import type { BackupFacts } from "../../../../contract/model/finding-facts";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import {
  failCommand,
  parseChoice,
  readAssessment,
  resolveClusterId,
  sendCoreRequest,
  type CommandContext,
} from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { parseDurationMs } from "../duration";
import { nameLevel, isKnownMessageCode, printTable } from "../output";

const maxPrintedBackups = 10;

export const backupCommands: readonly CliCommandUsingBackend[] = [
  {
    name: "backups",
    arguments: "[cluster]",
    assumesOnlyCluster: true,
    options: [],
    examples: ["backups orders"],
    access: "inspect",
    run: (context, [name = ""]) => showBackups(context, name),
  },
  {
    name: "backups discover",
    arguments: "<cluster> [host...]",
    options: ["yes"],
    examples: ["backups discover orders", "backups discover orders backup-1 --yes"],
    access: "read",
    promptsForSecrets: true,
    run: async (context, [name = "", ...otherNodes], { yes }) => {
      const { deps, translate } = context;
      const clusterId = await resolveClusterId(context, name);
      const { candidates, problems } = await sendCoreRequest(context, "backups:discover", { clusterId, otherNodes });
      const listed = candidates.map((one) => ({ ...one, isSaved: yes === true && one.source.location !== "" }));
      for (const { source, foundIn, isSaved } of listed) {
        if (isSaved) await sendCoreRequest(context, "backups:save", { clusterId, source });
        deps.out(translate(describeBackupSource(source)));
        deps.out(`  ${translate(createMessage("backup/found-in", { places: foundIn.join(", ") }))}`);
        deps.out(`  ${isSaved ? translate(createMessage("backup/saved")) : formatAddCommand(name, source)}`);
      }
      if (candidates.length === 0) deps.out(translate(createMessage("backup/nothing-found")));
      else if (!yes) deps.out(translate(createMessage("backup/confirm-in-cli")));
      for (const problem of problems) deps.err(translate(problem));
      context.data({ candidates: listed, problems: problems.map(translate) });
      return 0;
    },
  },
  {
    name: "backups add",
    arguments: "<cluster> <tool> <host> <location>",
    options: ["every", "account", "tool-config", "base-backups", "binary-logs"],
    examples: [
      "backups add orders pgbackrest db-1 main --account postgres",
      'backups add shop dump db-2 "/srv/dumps/shop-*.sql.gz" --every 6h',
    ],
    access: "read",
    promptsForSecrets: true,
    run: async (context, [name = "", ...words], options) => {
      const source = parseBackupSource(words, options);
      await sendCoreRequest(context, "backups:save", { clusterId: await resolveClusterId(context, name), source });
      await showBackups(context, name);
      return 0;
    },
  },
  {
    name: "backups remove",
    arguments: "<cluster> <source>",
    options: [],
    examples: ["backups remove orders pgbackrest"],
    access: "read",
    run: async (context, [cluster = "", name = ""]) => {
      await sendCoreRequest(context, "backups:remove", { clusterId: await resolveClusterId(context, cluster), name });
      context.data({ removed: name });
      context.deps.out(context.translate(createMessage("backup/removed", { name })));
      return 0;
    },
  },
];

export function parseBackupSource(
  [tool = "", node = "", location = ""]: readonly string[],
  options: ParsedCliOptions,
): BackupSourceSettings {
  return {
    tool: parseChoice("TOOL", tool, backupTools),
    node,
    location,
    account: options.account ?? "",
    everyMs: parseDurationMs("--every", options.every ?? "1d", maxBackupIntervalDays, "backup/expected.interval"),
    ...(options["tool-config"] !== undefined && { configFile: options["tool-config"] }),
    ...(options["base-backups"] !== undefined && { baseBackups: options["base-backups"] }),
    ...(options["binary-logs"] !== undefined && { binaryLogs: options["binary-logs"] }),
  };
}

function formatAddCommand(cluster: string, { tool, node, location, ...rest }: BackupSourceSettings): string {
  const options = {
    every: `${rest.everyMs / 3_600_000}h`,
    account: rest.account,
    "tool-config": rest.configFile,
    "base-backups": rest.baseBackups,
  };
  const flags = Object.entries(options).flatMap(([name, value]) => (value ? [`--${name}`, value] : []));
  return quoteShellArgs(["evenkeel", "backups", "add", cluster, tool, node, location || "LOCATION", ...flags]);
}

/** Reads and prints all sources. Returns 1 if there is a finding, and 3 if no source is known or one cannot be read. */
async function showBackups(context: CommandContext, name: string): Promise<number> {
  const { deps, translate } = context;
  const clusterId = await resolveClusterId(context, name);
  await sendCoreRequest(context, "backups:refresh", { clusterId });
  const assessment = await readAssessment(context, { clusterId, name });
  const { sources } = assessment.backups ?? failCommand(context, createMessage("backup/not-supported"));
  const findings = assessment.findings
    .filter(({ code }) => code.startsWith("backup/"))
    .map((finding) => {
      const cause = getFindingCause(finding, isKnownMessageCode);
      return {
        code: finding.code,
        level: finding.level,
        source: readFacts<BackupFacts>(finding.facts).name,
        text: translate(getFindingMessage(finding, isKnownMessageCode)),
        cause: cause && translate(cause),
        remedy: translate(getFindingMessage(finding, isKnownMessageCode, "remedy")),
      };
    });
  const accepted = (assessment.accepted ?? [])
    .filter(({ finding }) => finding.code.startsWith("backup/"))
    .map(({ finding, acceptance }) => ({
      code: finding.code,
      source: readFacts<BackupFacts>(finding.facts).name,
      text: translate(getFindingMessage(finding, isKnownMessageCode)),
      acceptance: getAcceptanceTerms(acceptance),
    }));
  context.data({
    findings,
    accepted,
    sources: sources.map(({ source, reading, problem, tests }) => ({
      ...source,
      ...reading,
      lastSuccessAt: findLastSuccess(reading)?.at ?? null,
      lastAttemptAt: reading?.backups[0]?.at ?? null,
      problem: problem && translate(problem),
      tests: tests ?? null,
    })),
  });
  if (sources.length === 0)
    deps.out(translate(createMessage("backup/none-known.cli", { cluster: quoteShellArgs([name]) })));
  for (const status of sources) printSource(context, status);
  for (const { level, text, cause, remedy } of findings) {
    deps.out(`[${nameLevel(level)}] ${text}`);
    for (const line of [cause ?? [], remedy].flat()) deps.out(`  ${line}`);
  }
  for (const { text, acceptance } of accepted) {
    deps.out(`[accepted] ${text}`);
    deps.out(`  ${translate(describeAcceptance(acceptance))}`);
  }
  return sources.length === 0 || sources.some(({ problem }) => problem !== null) ? 3 : Math.min(1, findings.length);
}

function printSource(context: CommandContext, status: BackupStatus): void {
  const { deps, translate, language } = context;
  deps.out(`[${status.source.name}] ${translate(describeBackupSource(status.source))}`);
  printTable(
    context,
    listBackupFacts(status).map((fact) => ["", ...fact.map(translate)]),
  );
  deps.out("");
  const rows = (status.reading?.backups ?? [])
    .slice(0, maxPrintedBackups)
    .map(({ at, state, sizeBytes, label }) => [
      "",
      formatValueWithUnit(at, "instant", language),
      translate(createMessage(`backup/state.${state}`)),
      sizeBytes === null ? "—" : formatValueWithUnit(sizeBytes, "bytes", language),
      label,
    ]);
  if (rows.length === 0) return;
  printTable(context, rows);
  deps.out("");
}
