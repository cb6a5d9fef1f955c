import { findSuccessCaveat } from "../../../../contract/logic/run-caveat";
import { setTimeout as pause } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import type { ClusterSummary } from "../../../../contract/model/assessment";
import type { EventPayload } from "../../../../contract/ipc/channels";
import type { CorruptFile } from "../../../../contract/model/corrupt-file";
import { getFindingMessage } from "../../../../contract/logic/findings";
import { describeOwnFault, listHiddenKinds } from "../../../../contract/logic/own-faults";
import type { HealthLevel } from "../../../../contract/model/health";
import type { RunRecord } from "../../../../contract/model/recovery";
import { createMessage } from "../../../../contract/i18n/message";
import { readPasswordFile } from "../../../fleet/credentials/password-file";
import { describeChannelFailure } from "./alert-commands";
import { printUnmatchedPasswords } from "../password-notes";
import { publishMetrics } from "../publish-metrics";
import { requireWritableJournal } from "../approve-plan";
import { sendCoreRequest, failCommand, type CommandContext } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { nameLevel, isKnownMessageCode } from "../output";
import { formatOwnFault } from "../own-fault-text";
import { describePatchRun } from "../../../../contract/logic/patch";
import { isHostScope } from "../../../recovery/runner/host-scope";
import { readAllRuns } from "../read-runs";
import {
  describeAction,
  formatRunNotes,
  formatRunHeadline,
  formatRunFollowUpHints,
  formatStep,
  doesRunNeedAttention,
  toRunSummaryJson,
} from "../run-text";
import { startHeartbeats } from "./watch-heartbeat";
import { isActive, isUnfinished } from "../../../../contract/logic/operation";

/**
 * How often `evenkeel watch` checks for newly added clusters while it has none to monitor. Once there is a cluster,
 * regular polling also detects new clusters.
 */
const inventoryIntervalMs = 2_000;

/**
 * Polls all clusters until a signal arrives, prints a line for each change, and starts the enabled automatic
 * recoveries.
 */
export const watchCommand: CliCommandUsingBackend = {
  name: "watch",
  arguments: "",
  options: ["metrics-listen", "metrics-file", "heartbeat-url"],
  examples: ["watch", "watch --metrics-listen 9464", "watch --json"],
  access: "watch",
  createsDirectory: true,
  run: async (context, _args, options) => {
    const { deps, translate } = context;
    const ended = (deps.untilEnded?.() ?? Promise.resolve()).then(() => true);
    // On a machine with much memory, V8 otherwise lets the heap reach four times its live size before collecting.
    setFlagsFromString("--heap-growing-percent=30");
    await requireWritableJournal(context);
    const names = new Map<string, string>();
    const readFleet = async (): Promise<void> => {
      for (const { clusterId, name } of await sendCoreRequest(context, "fleet:read", undefined))
        names.set(clusterId, name);
    };
    const passwords = await readPasswordFile(process.env);
    if ("problem" in passwords) failCommand(context, passwords.problem);
    else await printUnmatchedPasswords(context, passwords.entries);
    const stopHeartbeats = await startHeartbeats(
      context,
      options["heartbeat-url"] ?? process.env.EVENKEEL_HEARTBEAT_URL,
    );
    const stopMetrics = await publishMetrics(context, options);
    try {
      const printFaults = createFaultPrinter(context);
      context.core.onEvent((name, payload) => {
        if (name === "damage:changed") printFaults(payload as CorruptFile[]);
      });
      printChanges(context, names);
      await readFleet();
      printEvent(context, "started", translate(createMessage("cli/watching", { count: names.size })), {
        clusters: names.size,
      });
      printFaults(await sendCoreRequest(context, "damage:read", undefined));
      await printUnfinishedWork(context);
      while (names.size === 0 && !(await Promise.race([ended, pause(inventoryIntervalMs, false)]))) await readFleet();
      await ended;
    } finally {
      stopMetrics();
      stopHeartbeats();
    }
    return 0;
  },
};

/** A patch settles its own runs on single hosts. */
async function printUnfinishedWork(context: CommandContext): Promise<void> {
  const runs = (await readAllRuns(context)).filter(({ clusterId }) => !isHostScope(clusterId));
  for (const run of runs.filter(doesRunNeedAttention)) printUnfinishedRun(context, run);
  const patches = await sendCoreRequest(context, "patch:list", {});
  for (const patch of patches.filter((one) => isActive(one) || isUnfinished(one)))
    printEvent(context, "patch", context.translate(describePatchRun(patch)), { patchId: patch.patchId });
}

function printEvent({ deps, data }: CommandContext, event: string, text: string, details: object = {}): void {
  data({ event, at: Date.now(), text, ...details });
  deps.out(text);
}

/** Returns a function that takes the current faults of Evenkeel itself, and prints those that have begun or ended. */
function createFaultPrinter(context: CommandContext): (notices: readonly CorruptFile[]) => void {
  let known: readonly CorruptFile[] = [];
  const subtract = (all: readonly CorruptFile[], others: readonly CorruptFile[]): readonly CorruptFile[] =>
    all.filter(({ damageId }) => !others.some((one) => one.damageId === damageId));
  return (notices) => {
    const hiddenKinds = notices.flatMap((one) => listHiddenKinds(describeOwnFault(one).kind));
    const unlisted = subtract(known, notices);
    const ended = unlisted.filter((one) => !hiddenKinds.includes(describeOwnFault(one).kind));
    for (const { kind, title } of ended.map(describeOwnFault))
      printEvent(context, "fault-ended", `[ended] ${context.translate(title)}`, { fault: kind });
    for (const notice of subtract(notices, known))
      printEvent(context, "urgent", `[urgent] ${formatOwnFault(context, notice)}`, {
        fault: describeOwnFault(notice).kind,
      });
    known = [...notices, ...subtract(unlisted, ended)];
  };
}

/**
 * Prints an unfinished recovery run and the state of each step. The operator needs the steps to see whether a server is
 * still fenced or a replica was not repointed.
 */
function printUnfinishedRun(context: CommandContext, run: RunRecord): void {
  const { deps, translate } = context;
  const details = { cluster: run.clusterName, run: toRunSummaryJson(context, run) };
  printEvent(context, "unfinished-run", `[urgent] ${formatRunHeadline(translate, run)}`, details);
  const steps = run.steps.map((step, index) => formatStep(translate, step, index));
  for (const line of [...steps, ...formatRunFollowUpHints(translate, run).map((next) => `  ${next}`)]) deps.out(line);
}

/** Prints a line for each change that the core reports. Also updates `names`, which maps cluster IDs to names. */
function printChanges(context: CommandContext, names: Map<string, string>): void {
  const { core, translate } = context;
  const levels = new Map<string, `${HealthLevel} ${boolean}`>();
  const printLevel = ({ clusterId, name, level, worstFinding, memberCount }: ClusterSummary): void => {
    const isExpected = worstFinding?.expected !== undefined;
    if (levels.get(clusterId) === `${level} ${isExpected}`) return;
    levels.set(clusterId, `${level} ${isExpected}`);
    const allWell = level === "ok" ? translate(createMessage("cli/all-well", { count: memberCount })) : "";
    const why = worstFinding === null ? allWell : translate(getFindingMessage(worstFinding, isKnownMessageCode));
    const note = isExpected ? ` ${translate(getFindingMessage(worstFinding, isKnownMessageCode, "remedy"))}` : "";
    printEvent(context, "level", `[${nameLevel(level)}] ${name}: ${why}${note}`, {
      cluster: name,
      level,
      finding: worstFinding?.code ?? null,
    });
  };
  const printUpcoming = ({ clusterId, upcoming }: EventPayload<"automatic:changed">): void => {
    if (upcoming === null) return;
    const { action, target, heldBy, mode, startsAt } = upcoming;
    const afterMs = Math.max(0, Math.round((startsAt - Date.now()) / 1_000)) * 1_000;
    const cluster = names.get(clusterId) ?? "";
    const print = (event: string, text: string): void => printEvent(context, event, text, { cluster, action, target });
    const suggestion = describeAction(translate, upcoming);
    if (heldBy !== null) print("waits", `[waits] ${cluster}: ${suggestion}: ${translate(heldBy)}`);
    else if (mode === "dry-run") print("dry-run", `[dry run] ${cluster}: ${suggestion}`);
    else
      print(
        "upcoming",
        `${cluster}: ${translate(createMessage("request/by-itself-soon", { act: `${action}.on`, target, afterMs }))}`,
      );
  };
  const printedHalves = new Set<string>();
  /** A rehearsal amends its runs after their end. Each is printed with its measurement, and the last again with the result. */
  const isNewsOfRehearsal = ({ runId, state, handover, rehearsal }: RunRecord): boolean => {
    const key = `${runId} ${state} ${rehearsal?.result?.outcome}`;
    if (printedHalves.has(key) || (handover?.interruption ?? rehearsal?.result) === undefined) return false;
    printedHalves.add(key);
    return true;
  };
  /** A run in doubt is examined again whenever a host returns, mostly with the same result. */
  const printedDoubts = new Map<string, string>();
  const printRun = (run: RunRecord): void => {
    const { clusterName: cluster, state, endedAt, verdict, acts, rehearsal } = run;
    if (endedAt === null) return;
    // A measurement is added to a run after its end has been printed.
    const isRepeated = acts.at(-1)?.kind === "acknowledged" || run.handover?.interruption !== undefined;
    if (rehearsal === undefined ? isRepeated : !isNewsOfRehearsal(run)) return;
    const shown = state === "done" ? findSuccessCaveat(run) : verdict;
    const sentences = [...(shown === null ? [] : [translate(shown)]), ...formatRunNotes(translate, run)];
    const why = sentences.length === 0 ? "" : `: ${sentences.join(" ")}`;
    if (state === "in-doubt" && printedDoubts.get(run.runId) === why) return;
    if (state === "in-doubt") printedDoubts.set(run.runId, why);
    const details = { cluster, run: toRunSummaryJson(context, run) };
    printEvent(context, "run", `[${state}] ${cluster}: ${describeAction(translate, run)}${why}`, details);
  };
  const printUrgent = ({ isUrgent, title, body }: EventPayload<"alarm:raised">): void => {
    if (isUrgent === true) printEvent(context, "urgent", `[urgent] ${title}: ${body}`, { cluster: title });
  };
  const printChannel = (status: EventPayload<"alerts:changed">): void => {
    const text = `[alerts] ${describeChannelFailure(translate, status, status.queuedCount)}`;
    printEvent(context, "alerts", text, { channel: status.channel.name, isFailing: status.failure !== null });
  };
  core.onEvent((name, payload) => {
    if (name === "alerts:changed") printChannel(payload as EventPayload<"alerts:changed">);
    if (name === "fleet:changed") (payload as ClusterSummary[]).forEach((row) => names.set(row.clusterId, row.name));
    if (name === "cluster:changed") printLevel(payload as ClusterSummary);
    if (name === "automatic:changed") printUpcoming(payload as EventPayload<"automatic:changed">);
    if (name === "run:changed") printRun(payload as RunRecord);
    if (name === "alarm:raised") printUrgent(payload as EventPayload<"alarm:raised">);
  });
}
