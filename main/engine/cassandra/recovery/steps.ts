import { sentence } from "../../../../contract/i18n/message";
import type { Condition, Step } from "../../engine";
import { hungPid, processSteps } from "../../shared/member-process";
import type { Node } from "../snapshot";
import { holds } from "./judges";
import { buildNodetoolCommand } from "./nodetool";

/** A node replays its commit log before it serves requests, which takes minutes if the log is large. */
export const servesWithinMs = 900_000;

/** The stop timeout is long because draining flushes all memtables, which takes time on a slow disk. */
export const nodeSteps = processSteps("cassandra", holds, { stopMs: 600_000, startMs: servesWithinMs });

/** Runs the command before `--then` and then, whether or not it succeeded, the command after `--then`. */
const inSequence = `(first=1; for word; do [ -z "$first" ] || set --; first=; [ "$word" != --then ] || break; set -- "$@" "$word"; done; "$@")
while [ "$1" != --then ]; do shift; done; shift; exec "$@"`;

/**
 * Builds a step that drains the node (flushes its data and leaves gossip) and stops it. If nodetool cannot log in,
 * Cassandra's shutdown hook drains the node instead. The nodetool path comes from a discovered process, so nodetool
 * never runs with more privileges than the node's own account.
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

/**
 * Builds the steps to restart a node: drain, stop and start if it is running; kill and start if it is hung; only start
 * if it is stopped.
 */
export function restartSteps(
  node: Node,
  preconditions: readonly Condition[],
  back: readonly Condition[],
): readonly Step[] {
  if (node.standing.kind === "stopped" || hungPid(node) !== null) return nodeSteps.restart(node, preconditions, back);
  return [drainAndStop(node, preconditions), nodeSteps.start(node, back)];
}
