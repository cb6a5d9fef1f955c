// The allocator's reasons for where a copy of a shard is, or is not.
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import type { HttpLogin, Probe } from "../../../remote/probe/probe";
import type { Shard } from "./layout";
import { maxResponseBytes, parseBody, withholdContent } from "./response";

export interface Refusal {
  readonly decider: string;
  readonly said: string;
}

export interface NodeDecision {
  readonly id: string;
  readonly name: string;
  readonly refusals: readonly Refusal[];
  /** What the node has on disk of a primary that cannot be assigned. */
  readonly store: "current" | "stale" | "damaged" | null;
}

export interface AllocationExplanation {
  /** Such as `no`, `allocation_delayed` or `no_valid_shard_copy`. Null if the copy is assigned. */
  readonly verdict: string | null;
  readonly remainingDelayMs: number;
  /** The node that held the copy until it left. */
  readonly departedId: string | null;
  /** The innermost error of the last attempt, or of a damaged copy. */
  readonly failure: string;
  readonly nodes: readonly NodeDecision[];
}

/** With `nodeId`, explains the copy on that node. Otherwise the server prefers a copy that is unassigned. */
export function createExplanationProbe(
  login: HttpLogin,
  { index, number }: Pick<Shard, "index" | "number">,
  isPrimary: boolean,
  nodeId?: string,
): Probe<AllocationExplanation> {
  const body = JSON.stringify({ index, shard: number, primary: isPrimary, current_node: nodeId });
  return {
    ask: { kind: "http", login, method: "POST", path: "/_cluster/allocation/explain", body, reads: true },
    parse: parseExplanation,
    maxBytes: maxResponseBytes,
  };
}

/**
 * ```
 * {"unassigned_info":{"reason":"NODE_LEFT","details":"node_left [DQVE…]"},"can_allocate":"no","node_allocation_decisions":[
 *  {"node_id":"ZkwM…","node_name":"es1","deciders":[{"decider":"same_shard","decision":"NO","explanation":"a copy of this shard…"}]}]}
 * ```
 */
export function parseExplanation(text: string): AllocationExplanation {
  const body = parseBody("the allocator's explanation", text);
  const details = body.objectOrNull("unassigned_info")?.textOrNull("details") ?? "";
  const decisions = body.objects("node_allocation_decisions");
  const [damage] = decisions.flatMap((one) => one.objectOrNull("store")?.objectOrNull("store_exception") ?? []);
  return {
    verdict: body.textOrNull("can_allocate"),
    remainingDelayMs: body.countOrZero("remaining_delay_in_millis"),
    departedId: /^node_left ?\[([^\]]+)\]/.exec(details)?.[1] ?? null,
    failure: findInnermostError(damage?.textOrNull("reason") ?? details),
    nodes: decisions.map(readDecision),
  };
}

/** Version 7 chains errors with `; nested: `, and version 8 prints a stack trace. */
function findInnermostError(details: string): string {
  const innermost =
    withholdContent(details)
      .split(/; nested: |\nCaused by: /)
      .at(-1) ?? "";
  return (innermost.split("\n")[0] ?? "").slice(0, 300);
}

function readDecision(decision: JsonFieldReader): NodeDecision {
  return {
    id: decision.text("node_id"),
    name: decision.text("node_name"),
    refusals: decision
      .objects("deciders")
      .filter((one) => one.text("decision") === "NO")
      .map((one) => ({ decider: one.text("decider"), said: withholdContent(one.text("explanation")).slice(0, 400) })),
    store: classifyStore(decision.objectOrNull("store")),
  };
}

function classifyStore(store: JsonFieldReader | null): NodeDecision["store"] {
  if (store?.has("store_exception") === true) return "damaged";
  if (store?.has("in_sync") !== true) return null;
  return store.flag("in_sync") ? "current" : "stale";
}
