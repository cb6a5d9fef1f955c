import { setTimeout as pause } from "node:timers/promises";
import type { ClusterSummary } from "../../contract/assessment";
import { automaticKinds, automaticModes, type Upcoming } from "../../contract/automatic";
import type { EventPayload } from "../../contract/channels";
import { saidOf } from "../../contract/findings";
import type { Level } from "../../contract/health";
import type { RunRecord } from "../../contract/recovery";
import { sentence } from "../../contract/sentence";
import { catalogues } from "../core/catalogue";
import { ask, assessed, notUnderstood, type Context } from "./context";
import { spanMs } from "./look-commands";

/** Each reading notices a cluster that another process added; where there is none yet, nothing is read. */
const inventoryEveryMs = 2_000;

/**
 * Reads all clusters until it is told to end, writes a line for each change, and starts what was allowed to start by itself. Exit 0 ended; 3 where
 * another process, such as the open app, does so already.
 */
export async function watch(context: Context, untilEnded: Promise<void>): Promise<number> {
  const { parts, tell } = context;
  const { barred } = await ask(context, "recovery:journal", undefined);
  if (barred !== null) {
    parts.out(`EVENKEEL UNKNOWN - ${tell(barred)}`);
    return 3;
  }
  const names = new Map<string, string>();
  writeChanges(context, names);
  const readFleet = async (): Promise<void> => {
    for (const { clusterId, name } of await ask(context, "fleet:read", undefined)) names.set(clusterId, name);
  };
  await readFleet();
  parts.out(tell(sentence("cli/watching", { count: names.size })));
  const ended = untilEnded.then(() => true);
  while (names.size === 0 && !(await Promise.race([ended, pause(inventoryEveryMs, false)]))) await readFleet();
  await ended;
  return 0;
}

/** `names`: of the clusters, by their ids; it is kept up to date. */
function writeChanges({ core, parts, tell }: Context, names: Map<string, string>): void {
  const told = new Map<string, Level>();
  const tellLevel = ({ clusterId, name, level, worstFinding }: ClusterSummary): void => {
    if (told.get(clusterId) === level) return;
    told.set(clusterId, level);
    const why = worstFinding === null ? "" : tell(saidOf(worstFinding, (code) => code in catalogues.en));
    parts.out(`[${level}] ${name}: ${why}`);
  };
  const tellUpcoming = ({ clusterId, upcoming }: { clusterId: string; upcoming: Upcoming | null }): void => {
    if (upcoming === null) return;
    const { action, target, heldBy, mode, startsAt } = upcoming;
    const afterMs = Math.max(0, Math.round((startsAt - Date.now()) / 1_000)) * 1_000;
    const facts = { act: `${action}.on`, target, afterMs };
    const name = names.get(clusterId) ?? "";
    const act = tell({ code: `${action}.on`, facts });
    if (heldBy !== null) parts.out(`[waits] ${name}: ${act}: ${tell(heldBy)}`);
    else if (mode === "dry-run") parts.out(`[dry run] ${name}: ${act}`);
    else parts.out(`${name}: ${tell(sentence("request/by-itself-soon", facts))}`);
  };
  const tellRun = ({ clusterName, action, target, state, endedAt, verdict }: RunRecord): void => {
    if (endedAt === null) return;
    const why = state === "done" || verdict === null ? "" : `: ${tell(verdict)}`;
    parts.out(`[${state}] ${clusterName}: ${tell({ code: `${action}.on`, facts: { target } })}${why}`);
  };
  const tellUrgent = ({ isUrgent, title, body }: EventPayload<"alarm:raised">): void => {
    if (isUrgent === true) parts.out(`[urgent] ${title}: ${body}`);
  };
  core.onEvent((name, payload) => {
    if (name === "fleet:changed") (payload as ClusterSummary[]).forEach((row) => names.set(row.clusterId, row.name));
    if (name === "cluster:changed") tellLevel(payload as ClusterSummary);
    if (name === "automatic:changed") tellUpcoming(payload as Parameters<typeof tellUpcoming>[0]);
    if (name === "run:changed") tellRun(payload as RunRecord);
    if (name === "alarm:raised") tellUrgent(payload as EventPayload<"alarm:raised">);
  });
}

/** `[start=on|dry-run|off ...]`: sets what may start by itself on a cluster, and lists it. */
export async function automatic(context: Context, clusterId: string, words: readonly string[]): Promise<number> {
  const { parts, tell } = context;
  for (const word of words) {
    const [name, value] = word.split("=");
    const kind = automaticKinds.find((one) => one === name);
    const mode = automaticModes.find((one) => one === value) ?? null;
    if (kind === undefined || (mode === null && value !== "off")) return notUnderstood(parts, tell);
    await ask(context, "automatic:allow", { clusterId, kind, mode });
  }
  const { allowed } = await ask(context, "automatic:read", { clusterId });
  for (const kind of automaticKinds) parts.out([kind, allowed[kind] ?? "off"].join("\t"));
  return 0;
}

/** Says that somebody works on a host, or with `end` that nobody does any more; lists the hosts that it is so of. */
export async function maintenance(
  context: Context,
  node: string | undefined,
  given: { readonly for: string; readonly reason: string; readonly end: boolean },
): Promise<number> {
  const { parts, tell } = context;
  if (node !== undefined && given.end) await ask(context, "maintenance:end", { node });
  else if (node !== undefined) {
    const forMs = spanMs(given.for);
    if (Number.isNaN(forMs) || given.reason === "") return notUnderstood(parts, tell);
    // What its servers are now is what they are to be again.
    const fleet = await ask(context, "fleet:read", undefined);
    const concerned = fleet.filter(({ nodes }) => nodes.includes(node));
    await Promise.all(concerned.map(({ clusterId }) => assessed(context, clusterId)));
    await ask(context, "maintenance:begin", { node, forMs, reason: given.reason });
  }
  for (const one of await ask(context, "maintenance:list", undefined))
    parts.out(tell(sentence("assess/InMaintenance", { node: one.node, untilMs: one.untilMs, reason: one.reason })));
  return 0;
}
