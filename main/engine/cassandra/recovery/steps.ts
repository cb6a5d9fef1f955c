import { createMessage } from "../../../../contract/i18n/message";
import type { Condition, Step } from "../../api/recovery";
import { getHungPid, createProcessSteps } from "../../shared/member-process";
import type { CassandraNode } from "../snapshot";
import { conditions } from "./conditions";
import { buildNodetoolCommand } from "./nodetool";

/** A node replays its commit log before it serves requests, which takes minutes if the log is large. */
export const startupTimeoutMs = 900_000;

/** The stop timeout is long because draining flushes all memtables, which takes time on a slow disk. */
export const nodeSteps = createProcessSteps("cassandra", conditions, { stopMs: 600_000, startMs: startupTimeoutMs });

/** Runs the command before `--then` and then, whether or not it succeeded, the command after `--then`. */
const runInSequenceScript = `(first=1; for word; do [ -z "$first" ] || set --; first=; [ "$word" != --then ] || break; set -- "$@" "$word"; done; "$@")
while [ "$1" != --then ]; do shift; done; shift; exec "$@"`;

/**
 * Builds a step that drains the node (flushes its data and leaves gossip) and stops it. If nodetool cannot log in,
 * Cassandra's shutdown hook drains the node instead. The nodetool path comes from a discovered process, so nodetool
 * never runs with more privileges than the node's own account.
 */
function buildDrainAndStopStep(node: CassandraNode, preconditions: readonly Condition[]): Step {
  const stop = nodeSteps.stop(node, preconditions);
  if (node.memberConfig.settings.nodetool === "" || stop.effect.kind !== "run") return stop;
  const { command } = stop.effect;
  const { argv, runAs } = buildNodetoolCommand(node, "drain");
  if (runAs !== command.runAs && (runAs === undefined || command.runAs !== "root")) return stop;
  const drain = runAs === undefined || runAs === command.runAs ? argv : ["runuser", "-u", runAs, "--", ...argv];
  return {
    ...stop,
    title: createMessage("cassandra/step.drain", { member: node.member }),
    effect: {
      ...stop.effect,
      command: { ...command, argv: ["/bin/sh", "-c", runInSequenceScript, "sh", ...drain, "--then", ...command.argv] },
    },
  };
}

/**
 * Builds the steps to restart a node: drain, stop and start if it is running; kill and start if it is hung; only start
 * if it is stopped.
 */
export function buildRestartSteps(
  node: CassandraNode,
  preconditions: readonly Condition[],
  postconditions: readonly Condition[],
): readonly Step[] {
  if (node.memberState.kind === "stopped" || getHungPid(node) !== null)
    return nodeSteps.restart(node, preconditions, postconditions);
  return [buildDrainAndStopStep(node, preconditions), nodeSteps.start(node, postconditions)];
}
