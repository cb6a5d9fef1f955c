import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { OfMember } from "../../shared/conditions";
import { isAnswer } from "../../shared/member-process";
import { isHidden, levelsOf, spareAt } from "../availability";
import { copiesOf } from "../ring";
import { isServing, nodeIn, servedKeyspaces, type CassandraSnapshot, type Node, type Place } from "../snapshot";
import { isOpen } from "../views";
import { whileCopying } from "./copying";
import { whileRingChanges } from "./whole-ring";

/** A place of the ring by its holder's identity: another node may get its address, or its name. */
export interface OfPlace extends OfMember {
  readonly hostId: string;
}

/** Tokens that are to stay as they are while their holder starts anew. */
export interface OfTokens extends OfMember {
  readonly firstToken: string;
  readonly tokenCount: number;
}

/** Tables that are to be cleaned up anew. */
export interface OfCleanup extends OfMember {
  /** What the node's log told of last before. */
  readonly after: string;
  /** A table that is made meanwhile has nothing to give away. */
  readonly newestTableAt: number;
}

/** A node of the ring by the name people know it by; also one that is not among the hosts here. */
export function placeNamed({ places }: CassandraSnapshot, name: string): Place | null {
  return places.find((one) => one.name === name) ?? null;
}

/** Where the host does not show its processes, an answer at the node's port still shows that it runs. */
function mayBeGone({ standing }: Node): boolean {
  return standing.kind === "stopped" || (standing.kind === "unseen" && !isAnswer(standing.reason));
}

/** What is asked of the ring where somebody joins or leaves it. */
export const ringChecks = {
  /** All but this one serve, hear each other and stay where they are: each may have to give or take copies. */
  othersUp: (now: CassandraSnapshot, { member }: OfMember): Sentence | null => {
    const others = now.places.filter(({ name }) => name !== member);
    if (others.length === 0) return sentence("cassandra/no-ring");
    const away = others.filter(({ node, state, missedBy }) =>
      node === null
        ? state !== "up"
        : node.standing.kind !== "normal" || missedBy.some((witness) => witness.member !== member),
    );
    return away.length === 0
      ? whileRingChanges(now)
      : sentence("cassandra/not-all-up", { members: away.map(({ name }) => name).join(", ") });
  },
  /** Nobody hears it, and its own host, where it can be asked, shows no process: one that is cut off, hangs or refuses this login still runs. */
  isDown: (now: CassandraSnapshot, { member, hostId }: OfPlace): Sentence | null => {
    const place = now.places.find(({ told }) => told.hostId === hostId);
    const isUnheard = place !== undefined && place.state === "down" && place.heardBy.length === 0;
    const isConnected = now.nodes.some(({ readings }) => isOpen(place?.told.address ?? "", readings.outbound));
    return isUnheard && (place.node === null || mayBeGone(place.node)) && !(isConnected && isHidden(place))
      ? null
      : sentence("cassandra/not-proven-down", { member });
  },
  /** No node that serves lists it any more. */
  left: (now: CassandraSnapshot, { member, hostId }: OfPlace): Sentence | null => {
    const witnesses = now.nodes.filter((node) => isServing(node) && node.member !== member);
    const unread = witnesses.find(({ readings: { peers } }) => peers.kind !== "value");
    if (witnesses.length === 0 || unread !== undefined)
      return sentence("cassandra/ring-not-read", { member: unread?.member ?? member });
    const lists = witnesses.some(
      ({ readings: { peers } }) => peers.kind === "value" && peers.value.some((one) => one.hostId === hostId),
    );
    return lists ? whileCopying(now, sentence("cassandra/still-in-ring", { member })) : null;
  },
  /** It serves with all the tokens it had; in its old place it also keeps its identity (4.1). */
  tokensTaken: (now: CassandraSnapshot, { member, firstToken, tokenCount }: OfTokens): Sentence | null => {
    const holder = now.places.find(({ node }) => node?.member === member);
    const hasTokens = holder?.told.tokens[0] === firstToken && holder.told.tokens.length === tokenCount;
    return hasTokens && holder.node?.standing.kind === "normal"
      ? null
      : whileCopying(now, sentence("cassandra/tokens-not-taken", { member }));
  },
  /** Every row that has copies beside its own has one that lives. */
  copiedElsewhere: (now: CassandraSnapshot, { member }: OfMember): Sentence | null => {
    const lost = now.keyspaces.filter((keyspace) => {
      const [one] = levelsOf(keyspace.replication);
      const isCopied = copiesOf(keyspace.replication) > 1 && keyspace.replicas.length > 0 && one !== undefined;
      return isCopied && spareAt(now, keyspace, one, "node", member).tolerates < 0;
    });
    if (now.ring === null) return sentence("cassandra/no-ring");
    return lost.length === 0
      ? null
      : sentence("cassandra/no-other-copy", { member, keyspaces: lost.map(({ name }) => name).join(", ") });
  },
  /** Its directories have nothing that would make it start as what it was. */
  emptied: (now: CassandraSnapshot, { member }: OfMember): Sentence | null => {
    const storage = nodeIn(now, member)?.readings.storage;
    if (storage?.kind !== "value") return storage?.reason ?? sentence("cassandra/data-there", { member });
    const closed = storage.value.directories.find(({ holds }) => holds === "closed");
    if (closed !== undefined) return sentence("cassandra/directory-closed", { member, path: closed.path });
    return storage.value.directories.every(({ holds }) => holds === "nothing")
      ? null
      : sentence("cassandra/data-there", { member });
  },
  hasData: (now: CassandraSnapshot, { member }: OfMember): Sentence | null => {
    const storage = nodeIn(now, member)?.readings.storage;
    return storage?.kind === "value" && storage.value.directories[0]?.holds === "files"
      ? null
      : sentence("cassandra/data-not-back", { member });
  },
  /** Whoever starts it, it does not come up with its old data. */
  barred: (now: CassandraSnapshot, { member }: OfMember): Sentence | null => {
    const storage = nodeIn(now, member)?.readings.storage;
    return storage?.kind === "value" && storage.value.isBarred ? null : sentence("cassandra/may-start", { member });
  },
  notBarred: (now: CassandraSnapshot, { member }: OfMember): Sentence | null => {
    const storage = nodeIn(now, member)?.readings.storage;
    return storage?.kind === "value" && !storage.value.isBarred ? null : sentence("cassandra/is-barred", { member });
  },
  seedsAre: (now: CassandraSnapshot, { member, line }: OfMember & { readonly line: string }): Sentence | null => {
    const storage = nodeIn(now, member)?.readings.storage;
    return storage?.kind === "value" && storage.value.seeds?.line === line
      ? null
      : sentence("cassandra/seeds-differ", { member });
  },
  cleaned: (now: CassandraSnapshot, { member, after, newestTableAt }: OfCleanup): Sentence | null => {
    const cleanups = nodeIn(now, member)?.readings.cleanups;
    if (cleanups?.kind !== "value")
      return cleanups?.reason ?? sentence("cassandra/not-cleaned", { member, tables: "" });
    const own = new Set(servedKeyspaces(now).map(({ name }) => name));
    const open = now.tables
      .filter(({ keyspace, createdAt }) => own.has(keyspace) && (createdAt ?? 0) <= newestTableAt)
      .map(({ keyspace, table }) => `${keyspace}.${table}`)
      .filter((table) => (cleanups.value.get(table) ?? "") <= after);
    return open.length === 0 ? null : sentence("cassandra/not-cleaned", { member, tables: open.join(", ") });
  },
};
