import { createMessage } from "../../../../contract/i18n/message";
import type { Condition, Step } from "../../api/recovery";
import { getHungPid, createStopStartStepBuilders } from "../../shared/process/member-process";
import type { CassandraNode } from "../snapshot";
import { conditions } from "./conditions";
import { buildNodetoolCommand } from "./nodetool";

/** The timeout for a node to start. Replaying a large commit log takes minutes. */
export const startupTimeoutMs = 900_000;

/**
 * Builders for the steps that stop, start and restart a Cassandra node. The stop timeout is long because draining
 * flushes all memtables to disk.
 */
export const cassandraStartStopStepBuilders = createStopStartStepBuilders("cassandra", conditions, {
  stopMs: 600_000,
  startMs: startupTimeoutMs,
});

/** Shell script that runs two commands separated by `--then`. The second runs even if the first fails. */
const runInSequenceScript = `(first=1; for word; do [ -z "$first" ] || set --; first=; [ "$word" != --then ] || break; set -- "$@" "$word"; done; "$@")
while [ "$1" != --then ]; do shift; done; shift; exec "$@"`;

/**
 * Builds a step that runs `nodetool drain` and then stops the node. If nodetool fails, Cassandra's shutdown hook drains
 * the node instead. nodetool gets no more privileges than the node's own account, because its path was read from a
 * running process and is not trusted.
 */
export function buildDrainAndStopStep(node: CassandraNode, preconditions: readonly Condition[]): Step {
  const stop = cassandraStartStopStepBuilders.stop(node, preconditions);
  if (node.memberConfig.settings.nodetool === "" || stop.effect.kind !== "run") return stop;
  const { command } = stop.effect;
  const {
    command: { argv, runAs, stdin },
    secretInput,
  } = buildNodetoolCommand(node, "drain");
  if (runAs !== command.runAs && (runAs === undefined || command.runAs !== "root")) return stop;
  const drain = runAs === undefined || runAs === command.runAs ? argv : ["runuser", "-u", runAs, "--", ...argv];
  return {
    ...stop,
    title: createMessage("cassandra/step.drain", { member: node.member }),
    effect: {
      ...stop.effect,
      ...(command.argv[0] !== "/bin/sh" && { essence: `nodetool drain; ${command.argv.join(" ")}` }),
      command: {
        ...command,
        argv: ["/bin/sh", "-c", runInSequenceScript, "sh", ...drain, "--then", ...command.argv],
        ...(stdin !== undefined && { stdin }),
      },
      ...(secretInput !== undefined && { secretInput: { ...secretInput, isOptional: true } }),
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
    return cassandraStartStopStepBuilders.restart(node, preconditions, postconditions);
  return [buildDrainAndStopStep(node, preconditions), cassandraStartStopStepBuilders.start(node, postconditions)];
}
