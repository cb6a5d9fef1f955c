// A request to another build of Evenkeel either works, or fails with the side to upgrade.
import { createMessage } from "../../contract/i18n/message";
import { type RequestFailure, type RequestInput, type RequestName, ipcRequests } from "../../contract/ipc/channels";
import { requestRoles } from "../../contract/ipc/roles";
import type { PlanResponse } from "../../contract/model/recovery";
import { type Build, earliestBuild, isNewerBuild } from "./build";
import { type ControlAnswer, createFailure } from "./control-protocol";

export interface BuildPair {
  readonly server: string;
  readonly ours: Build;
  readonly theirs: Build;
}

type Reply = ControlAnswer["reply"];

/** Sends a request through `send`, and returns only a reply that this build can use. */
export async function askOtherBuild(
  pair: BuildPair,
  name: RequestName,
  argument: unknown,
  send: () => Promise<Reply>,
): Promise<Reply> {
  if (wouldIgnorePart(pair.theirs, name, argument)) return refuseForVersion(pair);
  const reply = await send();
  if (reply.ok) return checkValue(pair, name, reply.value);
  const isUnknownRequest = ["attach/upgrade-server", "attach/upgrade-client"].includes(reply.sentence.code);
  const isUnknownArgument = reply.kind === "argument-refused" && ipcRequests[name].takes.safeParse(argument).success;
  return isUnknownRequest || isUnknownArgument ? refuseForVersion(pair) : reply;
}

export function refuseForVersion(pair: BuildPair): RequestFailure {
  return createFailure("refused", createMessage(`attach/upgrade-${findOlderSide(pair)}`, { server: pair.server }));
}

function findOlderSide({ ours, theirs }: BuildPair): "client" | "server" {
  return isNewerBuild(theirs, ours) ? "client" : "server";
}

/** A server refuses a key that it does not know, except in a nested object that is not strict. */
function wouldIgnorePart({ version }: Build, name: RequestName, argument: unknown): boolean {
  if (version !== earliestBuild.version || name !== "backups:save") return false;
  return (argument as RequestInput<typeof name>).source.binaryLogs !== undefined;
}

function checkValue(pair: BuildPair, name: RequestName, value: unknown): Reply {
  const { success, data } = ipcRequests[name].gives.safeParse(value);
  const isPlan = name.includes(":plan");
  const side = findOlderSide(pair);
  if (!success) {
    if (isPlan || requestRoles[name] === "view") return refuseForVersion(pair);
    // The server has carried the request out, so this must not read as a refusal.
    return createFailure("unavailable", createMessage(`attach/reply-unread.${side}`, { server: pair.server }));
  }
  // Parsing fills in the defaults of what an older server lacks, and drops what only a newer one knows.
  if (side === "server")
    return { ok: true, value: name === "recovery:plan" ? addCaveat(pair, data as PlanResponse) : data };
  // Nobody may approve a plan of which this build would show only a part.
  const isPartial = isPlan && JSON.stringify(data).length < JSON.stringify(value).length;
  return isPartial ? refuseForVersion(pair) : { ok: true, value };
}

/** A plan's interruption follows from its declared consequences, and a server before 0.2.0 declares none. */
function addCaveat({ server }: BuildPair, response: PlanResponse): PlanResponse {
  if (response.state !== "planned" || response.plan.consequences !== undefined) return response;
  const warnings = [...response.plan.warnings, createMessage("attach/earlier-plan", { server })];
  return { ...response, plan: { ...response.plan, warnings } };
}
