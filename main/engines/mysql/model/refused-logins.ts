// A test of a port ends in a refused login. With `connection_control`, each refusal holds its connection for a second
// longer than the last, and only a successful login resets that. Repeated tests would use up `max_connections`.
import type { ReplicationChannel } from "../reading/channels";
import type { ServerVariables } from "../reading/server-state";

interface Server {
  readonly lastState: Pick<ServerVariables, "delaysRefusedLogins"> | null;
}

/** "Can't connect to MySQL server" and "Unknown MySQL server host" */
const unreachedErrorCodes = [2003, 2005];

/** A server that has not been read is taken to be set up like the server that would test it. */
export function delaysRefusedLogins(server: Server | null, tester: Server | null): boolean {
  return (server?.lastState ?? tester?.lastState)?.delaysRefusedLogins === true;
}

/** A test that does not get through is harmless, so a link on which the replica does not get through may be tested. */
export function isLinkTestHarmful(link: {
  readonly replica: Server;
  readonly channel: ReplicationChannel;
  readonly source: Server | null;
}): boolean {
  const { replica, channel, source } = link;
  return delaysRefusedLogins(source, replica) && !unreachedErrorCodes.includes(channel.receiverError?.code ?? 0);
}
