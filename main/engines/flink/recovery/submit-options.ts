import { createMessage } from "../../../../contract/i18n/message";
import type { Warning } from "../../../../contract/model/warning";
import { getTextOptionValue } from "../../../../contract/logic/recovery-options";
import { redactNamedSecrets } from "../../../../contract/logic/redact";
import { splitShellWords } from "../../../../contract/logic/shell-words";
import type { RecoveryOption } from "../../../../contract/model/recovery";
import { uniqueIdPlaceholder, type RecoveryStepCommand, type Step } from "../../api/recovery";
import type { RememberedJob } from "../model/memory";
import type { FlinkMember, FlinkSnapshot } from "../model/types";
import { chooseWorkingMember, refuse, type PlanContext } from "./lookups";
import { savepointPlaceholder } from "./savepoint";

/** Flink's upper bound for the maximum parallelism is 2^15. */
export const parallelismOption: RecoveryOption = { name: "parallelism", default: 0, min: 0, max: 32_768 };
export const submitOptionNames = ["jar", "entryClass", "arguments", "submitCommand", "submitHost", "submitAccount"];

/** Stands in a plan for the ID that Flink gives to a jar when the run uploads it. */
export const jarIdPlaceholder = "<jar-id>";

/** What is to be submitted. */
export interface SubmitRequest {
  /** The earlier run, whose vertices and checkpoint settings the new job must have. */
  readonly job: RememberedJob;
  readonly statePath: string;
  /** The default parallelism of the earlier run; null if unknown. */
  readonly formerParallelism: number | null;
  /** Null if it is unknown and the operator has chosen none. */
  readonly parallelism: number | null;
}

/** How a job is submitted. `preparations` change no job, and come before the old job is stopped. */
export interface Submission {
  readonly preparations: readonly Step[];
  readonly node: string;
  readonly effect: RecoveryStepCommand;
  /** True if the submission lets Flink discard state that fits no operator. */
  readonly mayDropState?: boolean;
  readonly warnings: readonly Warning[];
}

/** Refuses a text that the runner would change, because it looks like one of the plan's placeholders. */
export function refusePlaceholders({ options }: PlanContext): void {
  const placeholder = [savepointPlaceholder, jarIdPlaceholder, uniqueIdPlaceholder].find((one) =>
    Object.values(options).some((value) => String(value).includes(one)),
  );
  if (placeholder !== undefined) refuse(createMessage("flink/reserved-text", { placeholder }));
}

/** Splits an option as a shell would, without expanding anything. A plan is stored in the journal, so it takes no secret. */
export function requireWords({ options }: PlanContext, name: "arguments" | "submitCommand"): readonly string[] {
  const option = `recovery/option.${name}`;
  const words =
    splitShellWords(getTextOptionValue(name, options), false) ?? refuse(createMessage("flink/open-quote", { option }));
  const pairs = words.map((word, at) => {
    const next = words[at + 1] ?? "$";
    return /^-[^=]+$/.test(word) && !/^[$-]/.test(next) ? `${word}=${next}` : word;
  });
  if (pairs.some((pair) => redactNamedSecrets(pair) !== pair))
    refuse(createMessage("flink/secret-in-option", { option }));
  return words;
}

export function needsNewApplication({ yarn, deployment, endpoint }: FlinkSnapshot): boolean {
  return yarn !== null && (deployment.mode !== "session" || endpoint === null);
}

/** Returns the member on the host that the option `submitHost` names, or else the default one. */
export function requireSubmitMember({ snapshot, options }: PlanContext): FlinkMember {
  const host = getTextOptionValue("submitHost", options);
  if (host === "") return chooseWorkingMember(snapshot);
  const hosts = [...new Set(snapshot.members.map(({ node }) => node))].join(", ");
  return (
    [...snapshot.jobManagers, ...snapshot.members].find(({ node }) => node === host) ??
    refuse(createMessage("flink/unknown-host", { host, hosts }))
  );
}
