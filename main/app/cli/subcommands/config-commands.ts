import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { readFacts } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RequestOutput } from "../../../../contract/ipc/channels";
import type { ConfigChange, ConfigContent, ConfigRemark } from "../../../../contract/ipc/requests/config";
import { groupBy } from "../../../../contract/logic/lists";
import { allowsAutomaticFailover } from "../../../../contract/logic/start-check";
import type { ClusterSummary } from "../../../../contract/model/assessment";
import type { ExpectationFacts } from "../../../../contract/model/message-facts";
import { attachSocketName, defaultAttachDirectory } from "../../attach/tickets";
import type { ConfigFile } from "../../config/yaml-file";
import { isJournalInUse } from "../../../base/ipc/control-client";
import { joinSentences, parseEncoding, sendCoreRequest, type CommandContext } from "../context";
import type { CliCommandUsingBackend, CommandDefinition, ParsedCliOptions } from "../definition";
import { isKnownMessageCode, toOneLine } from "../output";
import { printRemnants, settleRemnants } from "../remnants";
import { needsStartCheckDecision, warnOfMissingStartCheck } from "../start-check";
import { suggestCorrections } from "../suggest";

type Outcome = RequestOutput<"config:apply">;

interface ShownRemark {
  readonly line: number;
  readonly code: string;
  readonly text: string;
}

const maxNamedItems = 5;

/** The YAML parser and the text encodings would slow the start of every other command. */
const loadFileFormat = () => import("../config-files");

const showCommand: CliCommandUsingBackend = {
  name: "config",
  arguments: "",
  options: [],
  examples: ["config"],
  access: "read",
  run: (context, _args, options) => exportConfig(context, options),
};

export const configCommands: readonly CommandDefinition[] = [
  showCommand,
  { ...showCommand, name: "config export", options: ["out"], examples: ["config export --out evenkeel.yaml"] },
  {
    name: "config apply",
    arguments: "<file>",
    options: ["check", "prune", "yes", "leave", "encoding"],
    examples: ["config apply evenkeel.yaml --check", "config apply evenkeel.yaml --server localhost --prune"],
    access: "read",
    createsDirectory: true,
    promptsForSecrets: true,
    run: (context, [path = ""], options) => applyConfig(context, path, options),
  },
  {
    name: "config schema",
    arguments: "",
    options: [],
    examples: ["config schema"],
    access: "none",
    run: async ({ deps }) => {
      const { buildJsonSchema } = await loadFileFormat();
      deps.write?.(Buffer.from(`${JSON.stringify(buildJsonSchema(), null, 2)}\n`));
      return 0;
    },
  },
];

/** On a team's server, `sudo evenkeel config` alone would work on root's own, unused data directory. */
function warnOfService({ deps, translate, isAttached, directory }: CommandContext, options: ParsedCliOptions): void {
  if (isAttached === true || options.data !== undefined || isJournalInUse(directory)) return;
  if (existsSync(join(defaultAttachDirectory, attachSocketName)))
    deps.err(translate(createMessage("config/not-the-service")));
}

async function exportConfig(context: CommandContext, options: ParsedCliOptions): Promise<number> {
  const { deps, translate } = context;
  const { formatConfigFile, writeConfigFiles } = await loadFileFormat();
  const { out = "-" } = options;
  warnOfService(context, options);
  const { notes, ...content } = await sendCoreRequest(context, "config:export", undefined);
  if (out !== "-") {
    writeConfigFiles(resolve(out), content);
    deps.out(translate(createMessage("config/written", { path: out })));
  } else if (!context.isJson) deps.write?.(Buffer.from(formatConfigFile(content.document)));
  context.data({ config: content.document });
  if (Object.keys(content.commands).length > 0)
    notes.push(
      createMessage(out === "-" ? "config/commands-not-written" : "config/commands-written", {
        path: join(dirname(out), "commands"),
      }),
    );
  for (const note of notes) deps.err(translate(note));
  return 0;
}

async function applyConfig(context: CommandContext, path: string, options: ParsedCliOptions): Promise<number> {
  const { deps, translate } = context;
  const { readConfigFiles } = await loadFileFormat();
  const file = await readConfigFiles(path, await parseEncoding(options.encoding));
  if ("message" in file) {
    const { line, message } = file;
    return reportProblems(context, { changes: [], isValid: false }, [
      { line, code: message.code, text: `${path}:${line}: ${translate(message)}` },
    ]);
  }
  warnOfService(context, options);
  const onlyCompares = options.check === true;
  const { document, commands } = file;
  const mustAsk = options.prune === true && !onlyCompares && !options.yes && deps.input?.isTerminal === true;
  const unlisted = options.prune ? await listUnlistedClusters(context, { document, commands }) : [];
  if (mustAsk && !(await confirmRemovals(context, unlisted))) {
    context.data({ changed: false, changes: [], kept: [], notes: [] });
    deps.out(translate(createMessage("config/prune-declined")));
    return 1;
  }
  // A file changes no host, so here --yes approves no plan.
  const { yes: _yes, ...unapproved } = options;
  const asking = mustAsk ? context : { ...context, deps: { ...deps, input: undefined } };
  for (const cluster of unlisted)
    await (onlyCompares ? printRemnants(context, cluster) : settleRemnants(asking, cluster, unapproved));
  const outcome = await sendCoreRequest(context, "config:apply", {
    document,
    commands,
    onlyCompares,
    prunes: options.prune === true,
  });
  const { changes, kept } = outcome;
  const notes = showRemarks(context, { path, ...file }, outcome.notes);
  for (const { text } of notes) printLines(deps.err, text);
  if (outcome.problems.length > 0)
    return reportProblems(
      context,
      { ...outcome, changes: onlyCompares ? [] : changes },
      showRemarks(context, { path, ...file }, outcome.problems),
    );

  context.data({ changed: changes.length > 0, changes, kept, notes });
  for (const change of changes) deps.out(formatChange(change));
  for (const message of summarize(outcome, onlyCompares)) deps.out(translate(message));
  if (onlyCompares) return changes.length > 0 ? 1 : 0;
  if (changes.length > 0) await warnOfMissingStartChecks(context);
  return 0;
}

async function listUnlistedClusters(context: CommandContext, content: ConfigContent): Promise<ClusterSummary[]> {
  const { changes } = await sendCoreRequest(context, "config:apply", { ...content, onlyCompares: true, prunes: true });
  return (await sendCoreRequest(context, "fleet:read", undefined)).filter(({ name }) =>
    changes.some(({ item, after }) => item === `clusters.${name}` && after === null),
  );
}

/** A cluster's history cannot be restored from the file, unlike all else that `--prune` removes. */
async function confirmRemovals(context: CommandContext, unlisted: readonly ClusterSummary[]): Promise<boolean> {
  const names = unlisted.map(({ name }) => name);
  if (names.length === 0) return true;
  const prompt = toOneLine(`${context.translate(createMessage("config/prune-prompt", { names: names.join(", ") }))} `);
  const answer = await context.deps.input?.read(prompt, { isSecret: false, signal: new AbortController().signal });
  return answer?.trim() === "yes";
}

function formatChange({ item, before, after }: ConfigChange): string {
  if (before === null) return `+ ${item}: ${after}`;
  return after === null ? `- ${item}: ${before}` : `~ ${item}: ${before} -> ${after}`;
}

function summarize({ changes, kept }: Outcome, onlyCompares: boolean): Message[] {
  const items = [...kept.slice(0, maxNamedItems), ...(kept.length > maxNamedItems ? ["…"] : [])].join(", ");
  const changedCode = onlyCompares ? "config/would-change" : "config/changed";
  return [
    createMessage(changes.length === 0 ? "config/unchanged" : changedCode, { count: changes.length }),
    ...(kept.length > 0 ? [createMessage("config/kept", { items })] : []),
  ];
}

/** A setting for all members is checked for each, so its mistake comes several times. */
function showRemarks(
  { translate }: CommandContext,
  file: ConfigFile & { readonly path: string },
  remarks: readonly ConfigRemark[],
): ShownRemark[] {
  const shown = remarks.map((remark) => {
    const line = file.findLine(remark.path);
    const keys = remark.path.filter((key) => typeof key === "string").join(".");
    const place = keys === "" ? "" : `${file.path}:${line}: ${keys}: `;
    return { line, code: remark.message.code, text: place + advise(remark).map(translate).reduce(joinSentences) };
  });
  return groupBy(shown, ({ text }) => text)
    .map(([first]) => first)
    .sort((one, other) => one.line - other.line);
}

/** The general text of a problem may refer to the window or to an option. `config/advice.NAME` names the file's key. */
function advise({ path, message }: ConfigRemark): readonly Message[] {
  const { code, facts } = message;
  const ownCode = `config/advice.${code.replace("/", ".")}`;
  if (isKnownMessageCode(ownCode)) return [{ code: ownCode, facts }];
  if (code !== "config/unknown-key") return [message];
  const corrections = suggestCorrections(
    String(path.at(-1)),
    (readFacts<ExpectationFacts>(facts).expected ?? "").split(", "),
  );
  return corrections.length > 0 ? [createMessage("config/mistyped-key"), ...corrections] : [message];
}

/** Keeps the sudoers lines of a problem apart. */
function printLines(print: (line: string) => void, text: string): void {
  for (const line of text.split("\n")) print(line);
}

function reportProblems(
  context: CommandContext,
  { changes, isValid }: Pick<Outcome, "changes" | "isValid">,
  problems: readonly ShownRemark[],
): number {
  const { deps, translate } = context;
  const partCode = isValid ? "config/applied-in-part" : "config/only-keys-applied";
  const verdict = createMessage(changes.length === 0 ? "config/not-applied" : partCode);
  const message = [translate(verdict), ...problems.map(({ text }) => text)].join("\n");
  context.data({ error: { code: verdict.code, message }, changed: changes.length > 0, changes, problems });
  printLines(deps.out, `EVENKEEL UNKNOWN - ${message}`);
  for (const change of changes) deps.out(formatChange(change));
  return 3;
}

/** Automatic failover that was on already stays on without the check. */
async function warnOfMissingStartChecks(context: CommandContext): Promise<void> {
  for (const { clusterId, name } of await sendCoreRequest(context, "fleet:read", undefined)) {
    const { allowed } = await sendCoreRequest(context, "automatic:read", { clusterId });
    if (allowsAutomaticFailover(allowed) && (await needsStartCheckDecision(context, clusterId)))
      warnOfMissingStartCheck(context, name);
  }
}
