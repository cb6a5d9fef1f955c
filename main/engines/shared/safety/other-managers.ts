// Detects other tools that promote or start servers. Evenkeel cannot tell whether such a tool is paused.
import { type MessageCode, createMessage } from "../../../../contract/i18n/message";
import type { OtherManagerFacts } from "../../../../contract/model/message-facts";
import { createWarning } from "../../../../contract/model/warning";
import type { Reachability } from "../../../../contract/model/health";
import { ParseError, type Probe, type Reading, ValueUnavailableError } from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";
import { buildReadCommandLineScript } from "../control/portable-shell";

export interface HaManager {
  /** The name that is shown, without spaces. It is also the process name, unless `interpreter` is set. */
  readonly name: string;
  /** For a script or a JVM: the start of its process name, and a text within one of its arguments. */
  readonly interpreter?: { readonly name: string; readonly argument: string };
}

/** The kernel cuts process names to this length. */
const processNameLength = 15;

/** Creates the probe that lists which of these tools run on a host. Its script uses only shell builtins. */
export function createHaManagersProbe(managers: readonly HaManager[]): Probe<readonly string[]> {
  const tests = managers.map(({ name, interpreter }) => {
    const report = quoteShellArgs(["echo", "manager", name]);
    return interpreter === undefined
      ? ` case $name in ${quoteShellArgs([name.slice(0, processNameLength)])}) ${report} ;; esac`
      : ` case $name in ${quoteShellArgs([interpreter.name])}*) ${buildReadCommandLineScript("$p")}
  case $line in *${quoteShellArgs([interpreter.argument])}*) ${report} ;; esac ;; esac`;
  });
  const script = `for p in /proc/[0-9]*; do name=; read -r name <"$p/comm"
${tests.join("\n")}
done 2>/dev/null
[ -r /proc/1/comm ] && echo seen || echo hidden`;
  return { ask: { kind: "read", script }, parse: parseHaManagers, asked: "for-recoveries" };
}

/**
 * Parses the names of the running HA managers from script output such as:
 * ```
 * manager repmgrd
 * seen
 * ```
 * The last line is `hidden` instead of `seen` if other accounts' processes are not visible.
 */
function parseHaManagers(text: string): readonly string[] {
  const lines = text.trim().split("\n");
  const found = lines.flatMap((line) => /^manager (\S+)$/.exec(line)?.[1] ?? []);
  if (lines.at(-1) === "hidden" && found.length === 0)
    throw new ValueUnavailableError(createMessage("probe/processes-hidden"));
  if (!["seen", "hidden"].includes(lines.at(-1) ?? "")) throw new ParseError("the server's other HA managers", text);
  return [...new Set(found)];
}

interface MemberWithManagers {
  readonly node: string;
  readonly reachability: Reachability;
  readonly managers: Reading<readonly string[]>;
}

export function listHaManagers(members: readonly Pick<MemberWithManagers, "managers">[]): readonly string[] {
  return [...new Set(members.flatMap(({ managers }) => (managers.kind === "value" ? managers.value : [])))];
}

/**
 * States, for a plan that stops or replaces a leader, that another tool could promote a second one. A reachable host
 * whose processes could not be listed, as with `hidepid`, only adds a warning.
 */
export function assessHaManagers(
  members: readonly MemberWithManagers[],
  codes: { readonly running: MessageCode; readonly unchecked: MessageCode },
): PartialRecoveryPlan {
  const running = members.flatMap(({ managers, node }) =>
    managers.kind === "value" ? managers.value.map((manager) => `${manager} (${node})`) : [],
  );
  const unchecked = members
    .filter(({ managers, reachability }) => managers.kind !== "value" && reachability.state === "reachable")
    .map(({ node }) => node);
  const join = (names: readonly string[]): string => [...new Set(names)].join(", ");
  return mergePartialRecoveryPlans(
    stateEffect(
      "second-leader",
      running.length === 0
        ? null
        : createMessage(codes.running, { managers: join(running) } satisfies OtherManagerFacts),
    ),
    { warnings: unchecked.length === 0 ? [] : [createWarning(codes.unchecked, [], { nodes: join(unchecked) })] },
  );
}
