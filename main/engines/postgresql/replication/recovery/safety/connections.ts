import { createMessage } from "../../../../../../contract/i18n/message";
import { testLoginUser } from "../../../../../remote/probe/probe";
import { loadScript } from "../../../../../remote/ssh/script";
import type { ConnectionNeed, ConnectionOccasion, ConnectionResult, PeerConnection } from "../../../../api/connections";
import type { PlanLookup } from "../../../../api/recovery";
import { tryWithClient } from "../../../../shared/connections/client";
import { hasOwnNetwork } from "../../../../shared/control/container";
import { parseServiceControl } from "../../../../shared/control/service-control";
import { buildTlsCall, heedStaleLogin, requireSenders } from "../../../server/recovery/connections";
import { describeStaleLogin } from "../../../server/model/stale-logins";
import { formatConninfo, parseConninfo } from "../../reading/conninfo";
import { listServersForHealthRules } from "../../health/subjects";
import { planStandbyRepoint } from "../promotion";
import { choosePrimaryConninfoSource } from "../rejoining/join-context";
import {
  buildUpstreamConnection,
  buildWriteStandbySettingsCommand,
  getUpstreamConnection,
  type UpstreamConnection,
} from "../rejoining/upstream";
import { findServer } from "../../model/server-lookup";
import {
  findSolePrimary,
  findUpstreamServer,
  isConfirmedNotStreaming,
  listStandbys,
  type PostgresClusterSnapshot,
  type PostgresServerSnapshot,
} from "../../snapshot";

type Standby = ReturnType<typeof listStandbys>[number];

const script = loadScript(new URL("./try-connection.sh", import.meta.url));

export function listConnections(
  snapshot: PostgresClusterSnapshot,
  occasion: ConnectionOccasion,
): readonly ConnectionNeed[] {
  const server = findServer(snapshot, occasion.member);
  if (server === null) return [];
  if (occasion.kind === "restart") return [{ connections: listOpenConnections(snapshot, server) }];
  if (occasion.kind === "promotion") return [{ connections: listFollowerConnections(snapshot, server) }];
  const source = findServer(snapshot, occasion.source);
  const model = source && (occasion.keepsLogin ? server : choosePrimaryConninfoSource(snapshot, source, server));
  if (source === null || model == null) return [];
  return [{ connections: listNewConnections(snapshot, source, [{ server, model }]) }];
}

function listOpenConnections(
  snapshot: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
): readonly PeerConnection[] {
  return listStandbys(snapshot)
    .filter((one) => mayStream(one) && (one === server || findUpstream(snapshot, one) === server))
    .map((standby) => {
      const { state } = standby.memberState;
      const upstream = getUpstreamConnection(standby);
      const options = parseConninfo(upstream.connection);
      const [host = "", ...otherHosts] = (options.get("hostaddr") ?? options.get("host") ?? "").split(",");
      const isPlain = otherHosts.length === 0 && /^[^/@]/.test(host);
      const address = {
        host: isPlain ? host : (state.receiver?.senderHost ?? host),
        port: state.receiver?.senderPort ?? Number.parseInt(options.get("port") ?? "5432", 10),
      };
      const to = findUpstream(snapshot, standby)?.member ?? address.host;
      const connection = buildConnection(snapshot, { server: standby, model: standby }, { to, address, upstream });
      return isPlain ? connection : { ...connection, isIndirect: true };
    });
}

/** A role that cannot see the WAL receiver proves nothing against it. */
function mayStream({ memberState: { state } }: Standby): boolean {
  return state.receiver?.status === "streaming" || (state.activity === null && state.primaryConnection !== "");
}

function findUpstream({ servers }: PostgresClusterSnapshot, standby: Standby): PostgresServerSnapshot | null {
  return findUpstreamServer(standby.memberState.state, servers);
}

/** The old primary copies the settings of its successor. */
function listFollowerConnections(
  snapshot: PostgresClusterSnapshot,
  successor: PostgresServerSnapshot,
): readonly PeerConnection[] {
  const primary = findSolePrimary(snapshot);
  const followers = [
    ...(primary === null || primary === successor ? [] : [{ server: primary, model: successor }]),
    ...planStandbyRepoint(snapshot, successor, "").moved.map((server) => ({ server, model: server })),
  ];
  const isDetached = (member: string): boolean => {
    const own = findServer(snapshot, member)?.memberState;
    return primary !== null && own?.kind === "standby" && isConfirmedNotStreaming(own.state, primary.memberState.state);
  };
  return listNewConnections(snapshot, successor, followers).map((one) => ({
    ...one,
    isDetached: isDetached(one.from.member),
  }));
}

interface Follower {
  readonly server: PostgresServerSnapshot;
  /** The server whose `primary_conninfo` it would use. */
  readonly model: PostgresServerSnapshot;
}

function listNewConnections(
  snapshot: PostgresClusterSnapshot,
  source: PostgresServerSnapshot,
  followers: readonly Follower[],
): readonly PeerConnection[] {
  const { member: to, memberConfig, parameters, replication } = source;
  const address = { host: memberConfig.settings.host, port: memberConfig.settings.port };
  const connections = followers.map((follower) => {
    const upstream = buildUpstreamConnection(source, follower.model);
    // The source is still a standby, which would not pass for the primary that this option asks for.
    const options = [...parseConninfo(upstream.connection)].filter(([name]) => name !== "target_session_attrs");
    const tried = { ...upstream, connection: formatConninfo(options) };
    return buildConnection(snapshot, follower, { to, address, upstream: tried, copiesSecret: true });
  });
  const reusedCount = listStandbys(snapshot).filter(
    (one) => mayStream(one) && findUpstream(snapshot, one) === source && followers.some(({ server }) => server === one),
  ).length;
  const usedCount = replication.kind === "value" ? Math.max(0, replication.value.length - reusedCount) : null;
  return requireSenders("postgresql", { parameters, usedCount }, connections);
}

interface Destination extends Pick<PeerConnection, "to" | "address"> {
  readonly upstream: UpstreamConnection;
  readonly copiesSecret?: true;
}

function buildConnection(
  snapshot: PostgresClusterSnapshot,
  { server, model }: Follower,
  destination: Destination,
): PeerConnection {
  const { to, address } = destination;
  const all = listServersForHealthRules(snapshot);
  const own = all.find(({ member }) => member === model.member);
  const found = own === undefined ? null : describeStaleLogin("postgresql", own, all);
  // Another server's password file says nothing about this one's.
  const stale = server === model || found?.fault !== "postgresql/stale-login.password" ? found : null;
  return {
    from: server,
    to,
    address,
    isIndirect: hasOwnNetwork(parseServiceControl(server.memberConfig.settings.control)),
    tlsCall: buildTlsCall(address),
    tryLogin: (lookUp) => heedStaleLogin("postgresql", server.member, stale, tryLogin(server, destination, lookUp)),
  };
}

function tryLogin(
  server: PostgresServerSnapshot,
  { upstream, copiesSecret }: Destination,
  lookUp: PlanLookup,
): ConnectionResult | null {
  const { member, node, memberState } = server;
  if (upstream.connection === "")
    return { kind: "untried", cause: createMessage("postgresql/connection-not-readable", { member }) };
  // Under its own name, the try could pass for a synchronous standby.
  const own = { application_name: testLoginUser, dbname: "replication", replication: "true", connect_timeout: "5" };
  const connection = formatConninfo(new Map([...parseConninfo(upstream.connection), ...Object.entries(own)]));
  const state = memberState.kind === "stopped" ? "stopped" : "running";
  const test = buildWriteStandbySettingsCommand(
    server,
    { ...upstream, connection },
    { script, args: [connection], state },
  );
  const { command, secretInput } = test;
  const withoutSecret =
    copiesSecret &&
    secretInput &&
    createMessage("postgresql/refill.login-not-read", { member, node: secretInput.node });
  return tryWithClient(lookUp, node, { command, secretInput, withoutSecret });
}
