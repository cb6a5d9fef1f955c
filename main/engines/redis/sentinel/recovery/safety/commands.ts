import { type Message, type MessageCode, createMessage } from "../../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../../contract/model/warning";
import { type RoleCommand, dropSubcommand, mayRunCommand } from "../../../server/recovery/takeover/acl";
import type { Shortfall } from "../../../../api/safety";
import { findAclUser, isCommandMissing, listAclUsers } from "../../../server/recovery/takeover/access";
import { joinMemberNames } from "../../../server/model/server";
import { toShortfalls } from "../../../../shared/safety/takeover";
import {
  type RedisDataServer,
  type Sentinel,
  type SentinelSnapshot,
  listSentinelsMonitoringMaster,
} from "../../snapshot";
import type { SentinelConfig } from "../../reading/sentinel-config";

/**
 * A sentinel changes a role with the first five commands in one transaction and ignores the replies, so one refusal
 * silently cancels the change. It tells the other sentinels of the result with the last two.
 */
const sentinelCommands: readonly RoleCommand[] = [
  "MULTI",
  "SLAVEOF",
  "CONFIG REWRITE",
  "CLIENT KILL",
  "EXEC",
  "PUBLISH",
  "SUBSCRIBE",
];

/** Lists what keeps the sentinels from changing this server's role. */
export function listCommandShortfalls(snapshot: SentinelSnapshot, server: RedisDataServer): readonly Shortfall[] {
  const watching = listSentinelsMonitoringMaster(snapshot);
  const describe = (
    code: MessageCode,
    isRefused: (command: RoleCommand, config: SentinelConfig) => boolean,
  ): readonly Shortfall[] => {
    const listRefused = ({ sentinelConfig }: Sentinel): readonly string[] =>
      sentinelConfig?.kind === "value"
        ? sentinelCommands.filter(
            (one) =>
              !sentinelConfig.value.replacedCommands.includes(dropSubcommand(one)) &&
              isRefused(one, sentinelConfig.value),
          )
        : [];
    const unable = watching.filter((one) => listRefused(one).length > 0);
    if (unable.length === 0) return [];
    const commands = [...new Set(unable.flatMap(listRefused))].join(", ");
    const params = {
      member: server.member,
      sentinels: joinMemberNames(unable),
      commands,
      name: server.memberConfig.settings.masterName,
    };
    // If some sentinels are able, the outcome depends on which one leads the failover.
    return toShortfalls(
      unable.length === watching.length ? "cannot-lead" : "refuses-writes",
      createMessage(code, params),
    );
  };
  return [
    ...describe("redis-sentinel/commands-renamed", (command, { renamedCommands }) => {
      const name = dropSubcommand(command);
      return isCommandMissing(server, name) === !renamedCommands.includes(name);
    }),
    ...describe("redis-sentinel/commands-denied", (command, { authUser }) => {
      const user = findAclUser(server, authUser);
      return listAclUsers(server) !== null && (user === undefined || !mayRunCommand(user, command));
    }),
    ...toShortfalls("differs", describeUncheckedRenames(watching, server)),
  ];
}

/** Only its file shows which names a sentinel uses. The sentinel may well know them, so this does not block a failover. */
function describeUncheckedRenames(watching: readonly Sentinel[], server: RedisDataServer): Message | null {
  const unread = watching.filter(({ sentinelConfig }) => sentinelConfig?.kind !== "value");
  const missing = sentinelCommands.map(dropSubcommand).filter((name) => isCommandMissing(server, name) === true);
  if (unread.length === 0 || missing.length === 0) return null;
  return createMessage("redis-sentinel/renames-unchecked", {
    member: server.member,
    sentinels: joinMemberNames(unread),
    commands: missing.join(", "),
  });
}

/** Says which sentinels could not be checked, if any server restricts one of their commands. */
export function warnOfUncheckedSentinels(snapshot: SentinelSnapshot): readonly Warning[] {
  const unread = listSentinelsMonitoringMaster(snapshot).filter(
    ({ sentinelConfig }) => sentinelConfig?.kind !== "value",
  );
  const isRestricted = snapshot.data.some((server) =>
    sentinelCommands.some(
      (command) =>
        isCommandMissing(server, dropSubcommand(command)) === true ||
        listAclUsers(server)?.some((user) => !mayRunCommand(user, command)),
    ),
  );
  return unread.length > 0 && isRestricted
    ? [
        createWarning("redis-sentinel/warning.commands-unchecked", ["clients-refused unchecked"], {
          sentinels: joinMemberNames(unread),
        }),
      ]
    : [];
}
