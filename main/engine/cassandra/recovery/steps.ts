import { sentence } from "../../../../contract/i18n/message";
import type { Condition, Step } from "../../engine";
import { hungPid, processSteps } from "../../shared/member-process";
import type { Node } from "../snapshot";
import { holds } from "./judges";
import { buildNodetoolCommand } from "./nodetool";

/** A node reads its commit log before it serves, which takes minutes where that is large. */
export const servesWithinMs = 900_000;

/** Draining writes everything to the disk, which a slow one needs its time for. */
export const nodeSteps = processSteps("cassandra", holds, { stopMs: 600_000, startMs: servesWithinMs });

/** Runs the arguments before `--then`, whether they succeed or not, and then those after it. */
const inSequence = `(first=1; for word; do [ -z "$first" ] || set --; first=; [ "$word" != --then ] || break; set -- "$@" "$word"; done; "$@")
while [ "$1" != --then ]; do shift; done; shift; exec "$@"`;

/**
 * Stops a node after it has flushed its data and left gossip. If nodetool cannot log in, the stop alone does the same in Cassandra's
 * shutdown hook. The path of nodetool comes from a process, so it never runs with more rights than the node's own account.
 */
export function drainAndStop(node: Node, preconditions: readonly Condition[]): Step {
  const stop = nodeSteps.stop(node, preconditions);
  if (node.site.settings.nodetool === "" || stop.effect.kind !== "run") return stop;
  const { command } = stop.effect;
  const { argv, runAs } = buildNodetoolCommand(node, "drain");
  if (runAs !== command.runAs && (runAs === undefined || command.runAs !== "root")) return stop;
  const drain = runAs === undefined || runAs === command.runAs ? argv : ["runuser", "-u", runAs, "--", ...argv];
  return {
    ...stop,
    title: sentence("cassandra/step.drain", { member: node.member }),
    effect: {
      ...stop.effect,
      command: { ...command, argv: ["/bin/sh", "-c", inSequence, "sh", ...drain, "--then", ...command.argv] },
    },
  };
}

/** Drains, stops and starts a node that runs, ends one that hangs, and starts one that is stopped. */
export function restartSteps(
  node: Node,
  preconditions: readonly Condition[],
  back: readonly Condition[],
): readonly Step[] {
  if (node.standing.kind === "stopped" || hungPid(node) !== null) return nodeSteps.restart(node, preconditions, back);
  return [drainAndStop(node, preconditions), nodeSteps.start(node, back)];
}
