import type { Command } from "../../../../../remote/ssh/access";
import { loadScript } from "../../../../../remote/ssh/script";
import type { ConnectionNeed, ConnectionOccasion, PeerConnection } from "../../../../api/connections";
import { tryWithClient } from "../../../../shared/connections/client";
import { buildHostOrContainerCommand, hasOwnNetwork } from "../../../../shared/control/container";
import { parseServiceControl } from "../../../../shared/control/service-control";
import { buildTlsCall, heedStaleLogin, requireSenders } from "../../../server/recovery/connections";
import { describeStaleLogin } from "../../../server/model/stale-logins";
import { toPostgresqlServers } from "../../model/postgresql-servers";
import {
  findMember,
  findSoleLeader,
  isStreamingFrom,
  listRespondingMembers,
  type PatroniMember,
  type PatroniSnapshot,
} from "../../snapshot";

const script = loadScript(new URL("./try-connection.sh", import.meta.url));

/**
 * A restart of Patroni loads the saved password. Any other connection uses the loaded one, which reaches the password file
 * only once the replica has disconnected. A rebuild deletes data first, so it trusts only that file.
 */
const passwordsByOccasion = { restart: "saved", promotion: "loaded saved", join: "loaded" } as const;

export function listConnections(snapshot: PatroniSnapshot, occasion: ConnectionOccasion): readonly ConnectionNeed[] {
  const own = findMember(snapshot, occasion.member);
  if (own === null) return [];
  const connect = (from: PatroniMember, to: PatroniMember) => buildConnection(snapshot, from, to, occasion);
  if (occasion.kind === "restart") {
    const connections = snapshot.members.flatMap((replica) => {
      const source = findSource(snapshot, replica);
      return source !== undefined && (replica === own || source === own) ? connect(replica, source) : [];
    });
    return [{ connections }];
  }
  if (occasion.kind === "join") {
    const source = findMember(snapshot, occasion.source);
    return source === null ? [] : [{ connections: [connect(own, source)] }];
  }
  const leader = findSoleLeader(snapshot);
  const followers = snapshot.members.filter((one) => one !== own && followsLeader(snapshot, one));
  const connections = followers.map((one) => ({
    ...connect(one, own),
    isDetached: leader !== null && one !== leader && findSource(snapshot, one) === undefined,
  }));
  const senders = own.status.kind === "value" ? own.status.value.replication : null;
  const usedCount = senders?.filter(({ name }) => !followers.some((one) => one.name === name)).length ?? null;
  return [{ connections: requireSenders("patroni", { parameters: own.parameters, usedCount }, connections) }];
}

function findSource(snapshot: PatroniSnapshot, replica: PatroniMember): PatroniMember | undefined {
  return listRespondingMembers(snapshot).find((sender) => isStreamingFrom(sender, replica));
}

/** A cascading replica keeps its source, and one tagged nostream reads the archive. */
function followsLeader(snapshot: PatroniSnapshot, member: PatroniMember): boolean {
  const { memberState, listed } = member;
  if (memberState.kind !== "replica") return memberState.kind === "leader";
  return findSource(snapshot, member)?.memberState.kind !== "replica" && listed?.tags.includes("nostream") !== true;
}

function buildConnection(
  snapshot: PatroniSnapshot,
  from: PatroniMember,
  to: PatroniMember,
  { kind }: ConnectionOccasion,
): PeerConnection {
  const address = getServerAddress(to);
  const all = toPostgresqlServers(snapshot);
  const own = all.find(({ member }) => member === from.member);
  const stale = own === undefined ? null : describeStaleLogin("patroni", own, all);
  // The poll knows whether an edited password has been loaded.
  const command = buildTryCommand(from, to, stale === null ? passwordsByOccasion[kind] : "loaded");
  return {
    from,
    to: to.member,
    address,
    isIndirect: hasOwnNetwork(parseServiceControl(from.memberConfig.settings.control)),
    tlsCall: buildTlsCall(address),
    tryLogin: (lookUp) => heedStaleLogin("patroni", from.member, stale, tryWithClient(lookUp, from.node, { command })),
  };
}

function getServerAddress({ listed, memberConfig: { settings } }: PatroniMember): PeerConnection["address"] {
  return { host: listed?.host ?? settings.postgresHost, port: listed?.port ?? settings.postgresPort };
}

export function buildTryCommand(
  { memberConfig: { settings } }: PatroniMember,
  to: PatroniMember,
  mode: string,
): Command {
  const { host, port } = getServerAddress(to);
  const argv = ["/bin/sh", "-c", script, "sh", settings.dataDirectory, host, String(port), mode] as const;
  return buildHostOrContainerCommand(parseServiceControl(settings.control), settings.account, argv, "running");
}
