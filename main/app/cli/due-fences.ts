// A failover approves the fence of its old primary. Without the app or `watch`, the first command that sees that server sends it.
import { createMessage } from "../../../contract/i18n/message";
import type { CommandContext } from "./context";
import type { CommandAccessMode, ParsedCliOptions } from "./definition";
import { withRecoveringCore } from "./recovering-core";

/**
 * Sends the fences of the old primaries whose hosts this command has reached. With `pollsCluster`, it first polls that
 * cluster if it awaits a fence. The outcome goes to standard error, and leaves the command's exit code alone.
 */
export async function sendDueFences(
  context: CommandContext,
  access: CommandAccessMode,
  options: ParsedCliOptions,
  pollsCluster?: string,
): Promise<void> {
  if (access === "view" || access === "watch" || context.isAttached === true) return;
  // A process of another version may not know the request. It is then the one that sends the fences.
  const due = await context.core.handle("fences:list-due", { ...(pollsCluster !== undefined && { pollsCluster }) });
  if (!due.ok || due.value.length === 0) return;
  const send = async ({ core, deps, translate }: CommandContext): Promise<void> => {
    for (const { clusterId, name, members } of due.value) {
      deps.err(translate(createMessage("recovery/fence-due", { name, members: members.join(", ") })));
      const reply = await core.handle("fences:send", { clusterId });
      for (const message of reply.ok ? reply.value : [reply.sentence]) deps.err(translate(message));
    }
  };
  const holdsJournal = access === "recover" && !options["dry-run"];
  await (holdsJournal ? send(context) : withRecoveringCore(context, options, send));
}
