// Where `status` and `check` get their readings: from a running Evenkeel, or from a poll of their own.
import { createMessage, type Catalogue, type Message } from "../../../../contract/i18n/message";
import type { RequestInput, RequestOutput } from "../../../../contract/ipc/channels";
import { compareSeverity, downgradeStaleHealthLevel, isStale } from "../../../../contract/logic/level";
import { getCurrentClusterStatus, getStatusAtLastPoll } from "../../../../contract/logic/verdicts";
import type { Assessment, ClusterSummary } from "../../../../contract/model/assessment";
import type { RunRecord } from "../../../../contract/model/recovery";
import type { ClusterStatus } from "../../../../contract/model/status";
import { failCommand, resolveClusterId, sendCoreRequest, type CommandContext } from "../context";
import type { CliCommandUsingBackend } from "../definition";
import { addMessages } from "../output";
import { formatOwnFault } from "../own-fault-text";
import { readRuns } from "../read-runs";
import { connectToRunningCore, isUnknownWithoutDelay, mayReachMore } from "../remote-core";
import { doesRunNeedAttention } from "../run-text";

export interface PolledCluster {
  readonly row: ClusterSummary;
  readonly assessment: Assessment;
  readonly status: ClusterStatus;
  /** The age of readings that come from a running Evenkeel, or null if this command polled. */
  readonly ageMs: number | null;
  /** Set if the running Evenkeel polls this cluster too late. */
  readonly lateness: Message | null;
  /** Runs that are in progress or need an operator's attention. */
  readonly openRuns: readonly RunRecord[];
}

type Status = RequestOutput<"status:read">;
type StatusPrinter = (
  context: CommandContext,
  all: readonly PolledCluster[],
  name: string | undefined,
) => Promise<number> | number;

/** Returns the two ways to run a command that prints clusters. They arrive ordered from most to least severe. */
export function withClusterStatus(
  print: StatusPrinter,
): Required<Pick<CliCommandUsingBackend, "isBrief" | "run" | "runWithoutCore">> {
  return {
    isBrief: true,
    run: async (context, [name], { fresh }) => {
      const clusterId = name === undefined ? undefined : await resolveClusterId(context, name);
      const status = await sendCoreRequest(context, "status:read", buildRequest(clusterId, fresh));
      if (context.isAttached !== true) addMessages(context.language, await fetchMessages(context, status));
      return print(context, await describeClusters(context, status), name);
    },
    runWithoutCore: async (output, directory, [name], options) => {
      if (options.fresh || options["accept-host-key"] !== undefined) return null;
      const core = await connectToRunningCore(directory);
      if (core === null || "code" in core) return null;
      try {
        const reply = await core.handle("status:read", buildRequest(name));
        if (!reply.ok || shouldPollHere(reply.value)) return null;
        const context = { ...output, core, directory };
        addMessages(output.language, await fetchMessages(context, reply.value));
        for (const notice of await sendCoreRequest(context, "damage:read", undefined))
          output.deps.err(formatOwnFault(output, notice));
        return await print(context, await describeClusters(context, reply.value), name);
      } finally {
        await core.close();
      }
    },
  };
}

function buildRequest(cluster: string | undefined, isFresh = false): RequestInput<"status:read"> {
  return { cluster, polls: isFresh ? "always" : "if-outdated" };
}

/** Asks the core for the messages of the engines in a status, which is much faster than loading all engines. */
async function fetchMessages(context: CommandContext, { clusters }: Status): Promise<Catalogue> {
  // A cluster's findings may also use the codes of another engine: "code":"linux/DiskFull"
  const mentioned = JSON.stringify(clusters).match(/(?<=")[a-z][a-z0-9-]*(?=\/)/g) ?? [];
  const prefixes = [...new Set([...clusters.map(({ summary }) => summary.engine), ...mentioned])];
  return sendCoreRequest(context, "catalogue:read", { language: context.language, prefixes });
}

/** A server that fell silent under load was readable until then, and a new poll would lack its last samples. */
function shouldPollHere({ clusters }: Status): boolean {
  const overloaded = clusters.filter(({ assessment }) =>
    assessment?.findings.some(({ code }) => code === "assess/LostUnderLoad"),
  );
  return mayReachMore(
    clusters.map(({ summary }) => summary),
    (row) => isUnknownWithoutDelay(row) && !overloaded.some(({ summary }) => summary === row),
  );
}

async function describeClusters(
  context: CommandContext,
  { clusters, isWatching, takenAt: atMs }: Status,
): Promise<readonly PolledCluster[]> {
  const described = clusters.map(async ({ summary: row, assessment }): Promise<PolledCluster> => {
    if (assessment === null)
      return failCommand(context, createMessage("request/nothing-read-yet", { cluster: row.name }));
    const openRuns = (await readRuns(context, row.clusterId)).filter(doesRunNeedAttention);
    if (!isWatching)
      return { row, assessment, openRuns, status: getStatusAtLastPoll(assessment), ageMs: null, lateness: null };
    const ageMs = Math.max(0, atMs - assessment.takenAt);
    const level = downgradeStaleHealthLevel(assessment, atMs);
    const delayMs = row.pollDelayMs;
    const late = delayMs === undefined ? null : createMessage("assess/polls-late", { delayMs });
    return {
      row: { ...row, level },
      assessment: { ...assessment, level },
      status: getCurrentClusterStatus(assessment, atMs),
      ageMs,
      lateness: isStale(assessment, atMs) ? createMessage("cli/readings-stale", { ageMs }) : late,
      openRuns,
    };
  });
  return (await Promise.all(described)).toSorted((one, other) => compareSeverity(one.row.level, other.row.level));
}
