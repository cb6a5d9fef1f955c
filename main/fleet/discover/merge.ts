import type {
  Cluster,
  DiscoveredCluster,
  Member,
  MemberChangeSinceDiscovery,
  SettingValue,
} from "../../../contract/model/inventory";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { EngineDiscovery } from "../../engines/api/discovery";
import { makeUniqueName } from "./group";

type MatchScorer = EngineDiscovery["scoreMatch"];

export interface DiscoveryMergeResult {
  readonly cluster: Cluster;
  readonly changes: readonly MemberChangeSinceDiscovery[];
  readonly problems: readonly Message[];
}

/**
 * Discovery leaves these settings empty if they were not supplied or could not be read, so an empty value must not
 * overwrite the saved one.
 */
const preservedIfEmpty = new Set(["user", "certFile", "keyFile", "caFile", "serverName", "control", "dataDirectory"]);

/**
 * Updates a saved cluster from a new discovery. Servers keep their names, because the history and the recovery journal
 * refer to them by name. Settings that the user has overridden are kept, as are servers that were not found again.
 */
export function mergeDiscovery(
  saved: Cluster,
  discovered: readonly DiscoveredCluster[],
  scoreByEngine?: MatchScorer,
): DiscoveryMergeResult {
  const [best, second] = discovered
    .filter(({ engine }) => engine === saved.engine)
    .map((cluster) => ({ cluster, pairs: pairMembers(saved.members, cluster.members, scoreByEngine) }))
    .sort((one, other) => other.pairs.size - one.pairs.size);
  const isSplit = best !== undefined && best.pairs.size > 0 && best.pairs.size === second?.pairs.size;
  const match = best !== undefined && best.pairs.size > 0 && !isSplit ? best : undefined;
  const members: Member[] = [];
  const changes: MemberChangeSinceDiscovery[] = [];
  for (const before of saved.members) {
    const found = match?.pairs.get(before);
    // A server that has stopped since it contradicted its settings gets the values that it last ran with.
    const { contradicted = {}, ...member } = before;
    const after = refreshSettings(member, found ?? { settings: contradicted });
    const settings = diffSettings(before, after);
    members.push(after);
    const kind = found === undefined ? "not-found" : settings.length > 0 ? "updated" : "unchanged";
    changes.push({ member: before.member, kind, settings });
  }
  const paired = new Set(match?.pairs.values());
  for (const found of match?.cluster.members.filter((one) => !paired.has(one)) ?? []) {
    const isTaken = members.some(({ member }) => member === found.member);
    const preferredName =
      isTaken && found.settings.port !== undefined ? `${found.node}:${found.settings.port}` : found.member;
    const member = makeUniqueName(preferredName, members);
    members.push({ ...found, member });
    changes.push({ member, kind: "added", settings: [] });
  }
  const foundNodes = match?.cluster.nodes ?? [];
  const nodes = [
    ...saved.nodes.map((node) => {
      const addresses = foundNodes.find((one) => one.node === node.node)?.addresses;
      return { ...node, ...(addresses && { addresses }) };
    }),
    ...foundNodes.filter(({ node }) => !saved.nodes.some((one) => one.node === node)),
  ];
  const problems = isSplit ? [createMessage("discover/split", { name: saved.name })] : [];
  return { cluster: { ...saved, nodes, members }, changes, problems };
}

/** Finds the saved cluster that already has one of the discovered servers. */
export function findSavedCluster(
  saved: readonly Cluster[],
  { engine, members }: DiscoveredCluster,
  scoreByEngine?: MatchScorer,
): Cluster | undefined {
  return saved.find((one) => one.engine === engine && pairMembers(one.members, members, scoreByEngine).size > 0);
}

/**
 * Maps each saved member to the newly discovered member that is the same server, based on host, port and settings.
 * Generated names are unreliable, because they depend on which servers were running.
 */
export function pairMembers(
  saved: readonly Member[],
  discovered: readonly Member[],
  scoreByEngine: MatchScorer,
): ReadonlyMap<Member, Member> {
  const candidates = saved
    .flatMap((before) =>
      discovered.map((found) => ({ before, found, score: scoreMatch(before, found, scoreByEngine) })),
    )
    .filter(({ score }) => score > 0)
    .sort((one, other) => other.score - one.score);
  const pairs = new Map<Member, Member>();
  const taken = new Set<Member>();
  for (const { before, found } of candidates) {
    if (pairs.has(before) || taken.has(found)) continue;
    pairs.set(before, found);
    taken.add(found);
  }
  return pairs;
}

/** Scores how well two members match; zero if they cannot be the same server. */
function scoreMatch(before: Member, found: Member, scoreByEngine: MatchScorer): number {
  if (before.node !== found.node || before.settings.kind !== found.settings.kind) return 0;
  const isSame = (name: string): boolean =>
    (found.settings[name] ?? "") !== "" &&
    (found.settings[name] === before.settings[name] || found.settings[name] === before.found?.[name]);
  const engineScore = scoreByEngine?.(before, found, isSame) ?? null;
  if (engineScore !== null) return engineScore;
  // A saved server and a discovered server are the same if their ports match. If the port changed, both the data
  // directory and the start method must match, because several servers may share a directory.
  const isSameServer =
    isSame("port") ||
    (isSame("dataDirectory") && isSame("control")) ||
    (found.settings.port === undefined && found.member === before.member);
  if (!isSameServer) return 0;
  return 1 + 4 * Number(isSame("port")) + 2 * Number(isSame("control")) + Number(isSame("dataDirectory"));
}

export function refreshSettings(
  { found: corrected = {}, ...before }: Member,
  discovered: Pick<Member, "settings">,
): Member {
  const settings = { ...before.settings };
  const found = { ...corrected };
  for (const [name, value] of Object.entries(discovered.settings)) {
    if (value === "" && preservedIfEmpty.has(name)) continue;
    if (Object.hasOwn(corrected, name)) found[name] = value;
    else settings[name] = value;
  }
  return { ...before, settings, ...(Object.keys(found).length > 0 && { found }) };
}

export function diffSettings(before: Member, after: Member): MemberChangeSinceDiscovery["settings"] {
  const text = (value: SettingValue | undefined): string | null => (value === undefined ? null : String(value));
  return Object.entries(after.settings)
    .filter(([name, value]) => value !== (before.settings[name] ?? ""))
    .map(([name, value]) => ({ name, before: text(before.settings[name]), after: text(value) }));
}
