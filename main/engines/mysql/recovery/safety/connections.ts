import { createMessage } from "../../../../../contract/i18n/message";
import { loadScript } from "../../../../remote/ssh/script";
import type { ConnectionNeed, ConnectionOccasion, ConnectionResult, PeerConnection } from "../../../api/connections";
import type { PlanLookup } from "../../../api/recovery";
import { tryWithClient } from "../../../shared/connections/client";
import { hasOwnNetwork } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import { usesFilePositions } from "../../model/positions";
import { checks, findSource } from "../conditions";
import { buildProgramCommand } from "../host-files";
import { findLoginFor, findOwnLogin, getPeerAddress, listClientArguments, type ReplicationLogin } from "../logins";
import { canRepoint, listFollowers } from "../promotion";
import {
  findServer,
  findSolePrimary,
  isRunning,
  listClusterChannels,
  listRunningServers,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
} from "../../snapshot";
import { listClusterConnections } from "./cluster-connections";
import { delaysRefusedLogins } from "../../model/refused-logins";
import { checkHandshakeAllowance } from "./host-cache";

const script = loadScript(new URL("./try-connection.sh", import.meta.url));

export function listConnections(
  snapshot: MysqlSnapshot,
  occasion: ConnectionOccasion,
  lookUp: PlanLookup,
): readonly ConnectionNeed[] {
  const mark = (one: PeerConnection): PeerConnection =>
    one.protocol === "mysql" && delaysRefusedLogins(findServer(snapshot, one.to), findServer(snapshot, one.from.member))
      ? { ...one, isTestHarmful: true }
      : one;
  return listNeeds(snapshot, occasion, lookUp).map((need) => ({ ...need, connections: need.connections.map(mark) }));
}

function listNeeds(
  snapshot: MysqlSnapshot,
  occasion: ConnectionOccasion,
  lookUp: PlanLookup,
): readonly ConnectionNeed[] {
  const server = findServer(snapshot, occasion.member);
  if (server === null) return [];
  if (occasion.kind === "join") {
    const source = findServer(snapshot, occasion.source);
    if (source === null || !isRunning(source)) return [];
    const isKept = occasion.keepsLogin === true && isRunning(server);
    const login = isKept ? findOwnLogin(server) : findLoginFor(snapshot, server, source);
    return [{ connections: connect(server, source, login, { copiesSecret: !isKept }) }];
  }
  if (!isRunning(server)) return [];
  if (occasion.kind === "promotion")
    return snapshot.clustering === null ? [{ connections: listFollowerConnections(snapshot, server) }] : [];
  const connections = listRunningServers(snapshot)
    .filter((one) => (one === server || findSource(snapshot, one) === server) && isReceiving(one))
    .flatMap((one) => reconnect(snapshot, one));
  return [{ connections }, ...listClusterConnections(snapshot, server, lookUp)];
}

function isReceiving(replica: RunningServer): boolean {
  return listClusterChannels(replica)[0]?.receiver === "running";
}

function reconnect(snapshot: MysqlSnapshot, replica: RunningServer): readonly PeerConnection[] {
  const [source, [channel]] = [findSource(snapshot, replica), listClusterChannels(replica)];
  if (source === null || !isRunning(source) || channel === undefined) return [];
  const address = { host: channel.sourceHost, port: channel.sourcePort };
  return connect(replica, source, findOwnLogin(replica), { address });
}

function listFollowerConnections(snapshot: MysqlSnapshot, successor: RunningServer): readonly PeerConnection[] {
  const old = findSolePrimary(snapshot);
  const ofReplicas = listFollowers(snapshot, successor)
    .filter((replica) => canRepoint(replica) || usesFilePositions(replica))
    .flatMap((replica) => {
      const isDetached = old !== null && checks.replicates(snapshot, replica) !== null;
      return connect(replica, successor, findOwnLogin(replica)).map((one) => ({ ...one, isDetached }));
    });
  if (old === null || old === successor) return ofReplicas;
  // The old primary takes its successor's login, unless it has a channel whose position must not change.
  const keepsChannel = listClusterChannels(old).length > 0 && usesFilePositions(old);
  const ofOld = keepsChannel
    ? reconnect(snapshot, old)
    : connect(old, successor, findOwnLogin(successor), { copiesSecret: true });
  return [...ofOld, ...ofReplicas];
}

interface ConnectionOptions {
  readonly address?: PeerConnection["address"];
  /** True if the plan would read the password and give it to the replica. */
  readonly copiesSecret?: boolean;
}

function connect(
  replica: MysqlServer,
  source: RunningServer,
  login: ReplicationLogin | null,
  { address = getPeerAddress(source), copiesSecret = false }: ConnectionOptions = {},
): readonly PeerConnection[] {
  if (login === null) return [];
  const { user, options, secret, holder } = login;
  const { settings } = replica.memberConfig;
  const args = [...listClientArguments(source.memberState.state, source, options, address), `--user=${user}`];
  const state = isRunning(replica) ? "running" : "stopped";
  const command = buildProgramCommand(settings, state, script, [settings.dataDirectory, ...args]);
  const notRead = createMessage("mysql/login-not-read", { user, holder });
  const tryLogin = (lookUp: PlanLookup): ConnectionResult | null => {
    const allowance = options["SSL"] === 1 ? checkHandshakeAllowance(source, lookUp) : "allowed";
    if (allowance !== "allowed") return allowance;
    const result = tryWithClient(lookUp, replica.node, { command, secretInput: secret, withoutSecret: notRead });
    // A replica that goes on with its own password does not need Evenkeel to read it.
    return result?.kind === "failed" && result.cause === notRead && !copiesSecret
      ? { ...result, kind: "untried" }
      : result;
  };
  const isIndirect = hasOwnNetwork(parseServiceControl(settings.control));
  return [{ from: replica, to: source.member, address, protocol: "mysql", isIndirect, tryLogin }];
}
