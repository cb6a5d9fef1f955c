import { sentence, type Sentence } from "../../../../contract/i18n/message";
import { byHand } from "../settings";
import type { Condition } from "../../engine";
import {
  isDelayed,
  solePrimary,
  standbysOf,
  upstreamOf,
  usedSlot,
  type Server,
  type ServersSnapshot,
} from "../snapshot";
import { objectionsToModel } from "../strangers";
import { canBeModel, serverIn, slotOf } from "./judges";
import { lockCommands } from "./start-lock";
import { chooseStandbyName } from "../standby-names";
import { listJoinedConditions } from "./follow";
import { slotNameOf } from "./steps";
import { buildUpstream, findCurrentUpstream, holdsOwnSecrets, type Upstream } from "./upstream";

/** The parameters for making a server a standby of the current primary, shared by rejoin, rewind and rebuild. */
export interface Joining {
  readonly primary: Server;
  readonly target: Server;
  readonly upstream: Upstream;
  readonly slot: string;
  readonly joined: readonly Condition[];
}

export function joiningOf(snapshot: ServersSnapshot, targetName: string): Joining | null {
  const primary = solePrimary(snapshot);
  const target = serverIn(snapshot, targetName);
  if (primary === null || target === null) return null;
  const model = findModel(snapshot, primary, target);
  if (model === undefined) return null;
  return {
    primary,
    target,
    upstream: buildUpstream(primary, model, chooseStandbyName(target, primary, snapshot.servers)),
    slot: slotNameOf(target),
    joined: listJoinedConditions(target, primary),
  };
}

export function objectionsToJoin(snapshot: ServersSnapshot): readonly Sentence[] {
  const primary = solePrimary(snapshot);
  if (primary === null) return [sentence("postgresql/no-sole-primary")];
  return [
    ...objectionsToModel(snapshot, primary),
    ...(findModel(snapshot, primary) === undefined ? [sentence("postgresql/no-connection-to-copy")] : []),
  ];
}

/**
 * Blocks an action if the data directory is unreadable, because its files are the only way to verify that a step
 * succeeded.
 */
export function objectionsToChangeFiles({ liveness, node }: Server): readonly Sentence[] {
  return liveness.kind === "value" && !liveness.value.isDirectoryClosed
    ? []
    : [sentence("postgresql/files-not-seen", { node })];
}

/**
 * Lists the reasons why the server could not be started, so that they are found before it is stopped or its files are
 * changed. Evenkeel's own lock on a stopped server is not a blocker, because the plan removes it.
 */
export function objectionsToStart({ liveness, member, node, site }: Server): readonly Sentence[] {
  const { control, archiveVariables: names } = site.settings;
  const losesVariables = control === byHand && names !== "";
  const environment = losesVariables ? [sentence("postgresql/start-loses-variables", { member, names })] : [];
  if (liveness.kind !== "value") return environment;
  const locks = liveness.value.locks.filter((lock) => lock !== "own" || liveness.value.kind === "running");
  return [
    ...environment,
    ...locks.map((lock) => sentence("postgresql/kept-down", { member, node, back: lockCommands(site, lock).back })),
  ];
}

/**
 * Blocks an action if the server's slot was invalidated. The WAL that it needs has been removed and a new slot would
 * not restore it, so the server must be rebuilt.
 */
export function objectionsToSlot(snapshot: ServersSnapshot, server: Server): readonly Sentence[] {
  const lost = lostSlot(snapshot, server);
  return lost !== null && mayFollowBy(lost.primary, server, snapshot)
    ? [sentence("postgresql/slot-is-lost-for", lost.facts)]
    : [];
}

/**
 * Warns about an invalidated slot that is only a leftover, because the server now uses no slot or streams from another
 * standby.
 */
export function slotWarnings(snapshot: ServersSnapshot, server: Server): readonly Sentence[] {
  const lost = lostSlot(snapshot, server);
  return lost !== null && !mayFollowBy(lost.primary, server, snapshot)
    ? [sentence("postgresql/warning.lost-slot-left-over", lost.facts)]
    : [];
}

function lostSlot(
  snapshot: ServersSnapshot,
  server: Server,
): { readonly primary: Server; readonly facts: Sentence["facts"] } | null {
  const primary = solePrimary(snapshot);
  const slot = slotNameOf(server);
  return primary === null || slotOf(primary, slot)?.walStatus !== "lost"
    ? null
    : { primary, facts: { slot, member: server.member, primary: primary.member } };
}

/**
 * Returns whether the server may use a slot on this primary. A stopped server's files show the slot name but not which
 * server holds the slot.
 */
function mayFollowBy(primary: Server, server: Server, { servers }: ServersSnapshot): boolean {
  if (usedSlot(server) === "") return false;
  if (server.standing.kind !== "standby") return true;
  const upstream = upstreamOf(server.standing.state, servers);
  return upstream === null || upstream === primary;
}

/**
 * Finds the server whose `primary_conninfo` the target will copy: the target itself, another standby, or the primary if
 * it was once a standby. The target is stopped by the time the secrets are needed, so it qualifies only if they can be
 * read from its files.
 */
export function findModel(snapshot: ServersSnapshot, primary: Server, target?: Server): Server | undefined {
  const isUsable = (server: Server): boolean =>
    canBeModel(server) &&
    (server !== target || findCurrentUpstream(server).secretsFrom === null || holdsOwnSecrets(server));
  return [...(target === undefined ? [] : [target]), ...standbysOf(snapshot), primary].find(isUsable);
}

/** A delayed standby with WAL left to replay has no receiver, and needs no repair. */
export function objectionsToDelay(server: Server): readonly Sentence[] {
  if (server.standing.kind !== "standby" || !isDelayed(server)) return [];
  const { receiveBytes, replayBytes } = server.standing.state;
  return (receiveBytes ?? 0) > (replayBytes ?? 0)
    ? [sentence("postgresql/waits-out-delay", { member: server.member })]
    : [];
}
