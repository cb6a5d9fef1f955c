// What `add` and `discover` print besides their result.
import { joinAcrossHosts } from "../../../contract/model/discovery-remarks";
import type { Discovery, DiscoveryProgress, UserPrompt } from "../../../contract/model/inventory";
import type { Message } from "../../../contract/i18n/message";
import { readPasswordFile } from "../../fleet/credentials/password-file";
import { CommandAborted, joinSentences, type CommandContext } from "./context";
import { adviseCommandLine, type PasswordSources } from "./discovery-advice";

/** What happened during a discovery that its result does not tell. */
export interface DiscoveryEvents {
  /** Includes the hosts that were only tried for an address, whose failed logins are no problems. */
  readonly unknownHostKeys: Message[];
  wasPasswordAsked: boolean;
}

/** Prints to standard error each host that discovery found on its own, before connecting to that host. */
export function followDiscovery({ core, deps, translate }: CommandContext, discoveryId: string): DiscoveryEvents {
  const events: DiscoveryEvents = { unknownHostKeys: [], wasPasswordAsked: false };
  core.onEvent((name, payload) => {
    if (name === "question:raised" && (payload as UserPrompt).kind === "engine-password")
      events.wasPasswordAsked = deps.input?.isTerminal === true;
    if (name !== "discovery:progress" || (payload as DiscoveryProgress).discoveryId !== discoveryId) return;
    const { line } = payload as DiscoveryProgress;
    if (["discover/asking-reported", "discover/asking-candidate"].includes(line.code)) deps.err(translate(line));
    if (line.code === "ssh/host-key-unknown") events.unknownHostKeys.push(line);
  });
  return events;
}

/** Prints the notes and then the problems to standard error, each cause once. */
export async function printDiscoveryRemarks(
  context: CommandContext,
  { notes, problems }: Pick<Discovery, "notes" | "problems">,
  { unknownHostKeys }: DiscoveryEvents,
  clusterName = "CLUSTER",
): Promise<void> {
  const sources = await findPasswordSources(context);
  const remarks = [...notes, ...problems, ...(problems.length > 0 ? unknownHostKeys : [])];
  for (const remark of joinAcrossHosts(remarks)) {
    const text = context.translate(adviseCommandLine(remark, sources, clusterName));
    for (const line of text.split("\n")) context.deps.err(line);
  }
}

/** Fails with exit code 3. Unlike `failCommand`, it keeps the cause's code for scripts, and its sudoers lines whole. */
export async function failWithCause(
  context: CommandContext,
  cause: Message,
  hints: readonly Message[] = [],
): Promise<never> {
  const advice = adviseCommandLine(cause, await findPasswordSources(context), "CLUSTER");
  const message = [advice, ...hints].map(context.translate).reduce(joinSentences);
  context.data({ error: { code: cause.code, message } });
  for (const line of `EVENKEEL UNKNOWN - ${message}`.split("\n")) context.deps.out(line);
  throw new CommandAborted();
}

async function findPasswordSources({ deps }: CommandContext): Promise<PasswordSources> {
  const file = await readPasswordFile(process.env);
  return {
    isTerminal: deps.input?.isTerminal === true,
    path: process.env.EVENKEEL_PASSWORD_FILE || null,
    fileProblem: "problem" in file ? file.problem : null,
  };
}
