import { isDeepStrictEqual } from "node:util";
import type { PlanStep } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Step } from "../../engine/engine";

/** A package upgrade can take a long time to download and unpack. */
const commandMs = 3_600_000;
/** A large machine can spend many minutes on its memory test. */
const rebootMs = 1_800_000;
/** Matches a reboot command that is the last line, or that ends the last line after `&&` or `;`. */
const rebootAtEnd = /(?:^|\n|&&|;)[ \t]*(?:sudo )?(?:\/usr)?(?:\/s?bin\/)?(?:reboot|systemctl reboot|shutdown -r now)$/;
const rebootAnywhere = /(?<![\w-])(?:reboot|poweroff|shutdown +(?:-\w+|now)|init 6)(?![\w.-])/;

/**
 * Inserts the user's custom command, such as a package upgrade, between each stop and start of a server. The command
 * thus runs on one host at a time, with the same checks as the restart. If it fails, the server is started again and
 * the remaining servers are not touched. Returns an empty list if the plan restarts no server.
 */
export function withCommand(steps: readonly Step[], command: string): readonly Step[] {
  if (!takesCommand(steps)) return [];
  return steps.flatMap((step, at) => {
    const before = steps[at - 1];
    const after = steps[at + 1];
    return [
      before !== undefined && isBetween(before, step) ? startedAnyway(step, before) : step,
      ...(isBetween(step, after) ? ownSteps(step, command) : []),
    ];
  });
}

/** Returns true if the steps include a stop and start between which a custom command can run. */
export function takesCommand(steps: readonly Step[]): boolean {
  return steps.some((step, at) => isBetween(step, steps[at + 1]));
}

/**
 * Returns true if a step stops a server and the next step starts it with the same command that would roll back the
 * stop.
 */
function isBetween({ takesBack, undo, node }: Step, next: Step | undefined): boolean {
  return takesBack === true && undo.kind === "by" && next?.node === node && isDeepStrictEqual(undo.effect, next.effect);
}

/**
 * Removes the start step's precondition that the server is down, because a package upgrade may already have started it.
 */
function startedAnyway(start: Step, stop: Step): Step {
  const isDown = (one: Sentence): boolean => stop.postconditions.some((other) => isDeepStrictEqual(one, other));
  return { ...start, preconditions: start.preconditions.filter((one) => !isDown(one)) };
}

/**
 * Builds the steps for a custom command. A trailing reboot becomes a separate step, because no command survives a
 * reboot.
 */
function ownSteps(stop: Step, command: string): readonly Step[] {
  const found = rebootAtEnd.exec(command);
  const before = command.slice(0, found?.index).trim();
  // A reboot after `#` is commented out and must not run.
  if (found === null || /#[^\n]*$/.test(command)) return [commandOn(stop, command)];
  const reboot: Step = {
    ...commandOn(stop, found[0].replace(/^[\s&;]+/, "")),
    title: sentence("recovery/step.reboot", { node: stop.node }),
    deadlineMs: rebootMs,
    reboots: true,
  };
  return [...(before === "" ? [] : [commandOn(stop, before)]), reboot];
}

/** Lists the reasons that the reboot in a custom command is not allowed for these steps. */
export function rebootObjections(
  steps: readonly Step[],
  command: string,
  serversOn: (node: string) => readonly string[],
): readonly Sentence[] {
  const nodes = [...new Set(steps.filter(({ reboots }) => reboots).map(({ node }) => node))];
  const rest = nodes.length > 0 ? command.replace(rebootAtEnd, "") : command;
  // Evenkeel would not wait for a reboot in the middle of the command, and an early `exit` would not skip the separate
  // reboot step.
  if (rebootAnywhere.test(rest) || (nodes.length > 0 && /\bexit\b(?! [1-9])/.test(rest)))
    return [sentence("recovery/reboot-not-last")];
  return nodes.flatMap((node) => {
    // After a reboot the server would start as leader again, before Evenkeel could check whether another server had
    // taken over.
    if (steps.some((one) => one.node === node && one.undo.kind === "by" && (one.undo.endedBy ?? []).length > 0))
      return [sentence("recovery/reboot-of-leader", { node })];
    // The plan protects only the server that it stops, but a reboot would stop every server on the host.
    const servers = serversOn(node);
    return servers.length > 1 ? [sentence("recovery/reboot-takes-others", { node, servers: servers.join(", ") })] : [];
  });
}

function commandOn({ node, postconditions, turnOf }: Step, command: string): Step {
  return {
    title: sentence("recovery/step.command", { node }),
    node,
    // With `-e`, the shell exits at the first command that fails.
    effect: { kind: "run", command: { argv: ["/bin/sh", "-ec", command], runAs: "root" } },
    // Evenkeel cannot observe what a custom command does, so the step succeeds if the command exits without an error.
    changes: false,
    deadlineMs: commandMs,
    preconditions: postconditions,
    postconditions: [],
    undo: { kind: "needless", reason: sentence("recovery/command-stays") },
    ...(turnOf !== undefined && { turnOf }),
  };
}

export function isOwnCommand(step: Pick<PlanStep, "title"> | undefined): boolean {
  return step?.title.code === "recovery/step.command" || step?.title.code === "recovery/step.reboot";
}

export function commandWarnings(steps: readonly Step[]): readonly Sentence[] {
  const own = steps.filter(isOwnCommand);
  const nodes = [...new Set(own.map(({ node }) => node))];
  const shared = nodes.filter((node) => own.filter((one) => one.node === node && one.reboots !== true).length > 1);
  return [
    sentence("recovery/warning.command", { nodes: nodes.join(", ") }),
    ...(shared.length === 0 ? [] : [sentence("recovery/warning.command-each", { nodes: shared.join(", ") })]),
  ];
}
