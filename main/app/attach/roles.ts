import { z } from "zod";
import { type Message, createMessage } from "../../../contract/i18n/message";
import type { RequestName } from "../../../contract/ipc/channel-names";
import { getRoleGroup, includesRole, requestRoles } from "../../../contract/ipc/roles";
import { listRequestedCommands } from "../../../contract/logic/custom-commands";
import type { AlertChannelStatus } from "../../../contract/model/alerts";
import { recoveryOptionValuesSchema } from "../../../contract/model/recovery";
import { type TeamRole, teamRoles } from "../../../contract/model/ssh/server";
import type { ClientIdentity } from "../../base/ipc/control-protocol";

/** An argument that does not fit is refused later, by the schema of its request. */
const commandCarrierSchema = z.object({
  options: recoveryOptionValuesSchema.optional(),
});

export function findRoleOfGroups(groups: readonly string[]): TeamRole | null {
  return teamRoles.findLast((role) => groups.includes(getRoleGroup(role))) ?? null;
}

export function findRoleRefusal(
  { person, role }: ClientIdentity,
  name: RequestName,
  argument: unknown,
): Message | null {
  const hasCommand = listRequestedCommands(commandCarrierSchema.safeParse(argument).data ?? {}).length > 0;
  const needed = requestRoles[hasCommand && requestRoles[name] !== "client" ? "custom-command" : name];
  if (needed === "client") return createMessage("request/no-desktop");
  return includesRole(role, needed)
    ? null
    : createMessage("attach/not-allowed", { person, group: getRoleGroup(needed) });
}

/** A channel's address may be enough to post to it. */
export function hideChannelSecrets(status: AlertChannelStatus): AlertChannelStatus {
  return { ...status, channel: { ...status.channel, url: "", key: "", proxy: "" } };
}
