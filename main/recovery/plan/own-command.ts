import { isDeepStrictEqual } from "node:util";
import type { PlanStep } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Step } from "../../engine/engine";

/** An upgrade may fetch and unpack for long. */
const commandMs = 3_600_000;
/** A large machine tests its memory for many minutes. */
const rebootMs = 1_800_000;
/** As the last line, or after `&&` or `;` at the end of it. */
const rebootAtEnd = /(?:^|\n|&&|;)[ \t]*(?:sudo )?(?:\/usr)?(?:\/s?bin\/)?(?:reboot|systemctl reboot|shutdown -r now)$/;
const rebootAnywhere = /(?<![\w-])(?:reboot|poweroff|shutdown +(?:-\w+|now)|init 6)(?![\w.-])/;

/**
 * Pure. A person's own command, such as an upgrade, in every place where a server is stopped and started again: so it goes from host to host under
 * the same conditions as the restart. Where it fails the server is started again and the others are left as they are. Empty where a plan has no
 * such place.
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

/** Whether a command has a place between any two. */
export function takesCommand(steps: readonly Step[]): boolean {
  return steps.some((step, at) => isBetween(step, steps[at + 1]));
}

/** What is stopped is started again next, by the very command that takes the stop back. */
function isBetween({ takesBack, undo, node }: Step, next: Step | undefined): boolean {
  return takesBack === true && undo.kind === "by" && next?.node === node && isDeepStrictEqual(undo.effect, next.effect);
}

/** Packages start their server themselves once it was upgraded: it need not be down any more. */
function startedAnyway(start: Step, stop: Step): Step {
  const isDown = (one: Sentence): boolean => stop.postconditions.some((other) => isDeepStrictEqual(one, other));
  return { ...start, preconditions: start.preconditions.filter((one) => !isDown(one)) };
}

/** A reboot at its end is a step of its own, since no command outlives it. */
function ownSteps(stop: Step, command: string): readonly Step[] {
  const found = rebootAtEnd.exec(command);
  const before = command.slice(0, found?.index).trim();
  // What stands behind a comment's sign was not meant to run.
  if (found === null || /#[^\n]*$/.test(command)) return [commandOn(stop, command)];
  const reboot: Step = {
    ...commandOn(stop, found[0].replace(/^[\s&;]+/, "")),
    title: sentence("recovery/step.reboot", { node: stop.node }),
    deadlineMs: rebootMs,
    reboots: true,
  };
  return [...(before === "" ? [] : [commandOn(stop, before)]), reboot];
}

/** Pure. Why the reboots of a person's command may not be done in these steps. */
export function rebootObjections(
  steps: readonly Step[],
  command: string,
  serversOn: (node: string) => readonly string[],
): readonly Sentence[] {
  const nodes = [...new Set(steps.filter(({ reboots }) => reboots).map(({ node }) => node))];
  const rest = nodes.length > 0 ? command.replace(rebootAtEnd, "") : command;
  // Nobody would wait for the one, and the other would not spare its host the reboot.
  if (rebootAnywhere.test(rest) || (nodes.length > 0 && /\bexit\b(?! [1-9])/.test(rest)))
    return [sentence("recovery/reboot-not-last")];
  return nodes.flatMap((node) => {
    // At boot it would start as the leader it was, before anybody has looked whether another took its place.
    if (steps.some((one) => one.node === node && one.undo.kind === "by" && (one.undo.endedBy ?? []).length > 0))
      return [sentence("recovery/reboot-of-leader", { node })];
    // A plan looks after the one server that it stops.
    const servers = serversOn(node);
    return servers.length > 1 ? [sentence("recovery/reboot-takes-others", { node, servers: servers.join(", ") })] : [];
  });
}

function commandOn({ node, postconditions, turnOf }: Step, command: string): Step {
  return {
    title: sentence("recovery/step.command", { node }),
    node,
    // It ends at the first line that fails.
    effect: { kind: "run", command: { argv: ["/bin/sh", "-ec", command], runAs: "root" } },
    // What it does nobody here knows: it is done when it ends without an error.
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
