// Repairs a channel whose relay log did not open. The server refuses to start or change it until it is reset.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { ReplicationChannel } from "../reading/channels";
import { listClusterChannels, type RunningServer } from "../snapshot";
import { getHeartbeatOption } from "./logins";
import { buildChangeSourceStatement, buildReplicaStatement, type SourceOptions } from "./sql";

/** Returns nothing for a channel that works. A reset forgets the position and some options, so those are set again. */
export function listResetStatements(replica: RunningServer, channel: ReplicationChannel): readonly string[] {
  if (!channel.isRelayLogUnopened) return [];
  const { state } = replica.memberState;
  const { name, delaySeconds, tlsOptions } = channel;
  const options = {
    ...getPositioningOption(channel),
    ...getHeartbeatOption(replica, name),
    ...(tlsOptions["SSL_VERIFY_SERVER_CERT"] === "Yes" && { SSL_VERIFY_SERVER_CERT: 1 }),
    DELAY: delaySeconds,
  };
  return [buildReplicaStatement(state, "RESET", name), buildChangeSourceStatement(state, name, options)];
}

function getPositioningOption({ positioning }: ReplicationChannel): SourceOptions {
  if (positioning === "file") return {};
  return positioning === "auto" ? { AUTO_POSITION: 1 } : { USE_GTID: positioning };
}

/** Without GTIDs, a reset needs the applied position, and the recorded one can be too early after a crash. */
export function checkCanResume(replica: RunningServer): Message | null {
  const isStuck = listClusterChannels(replica).some((one) => one.isRelayLogUnopened && one.positioning === "file");
  return isStuck ? createMessage("mysql/relay-log-unopened", { member: replica.member }) : null;
}
