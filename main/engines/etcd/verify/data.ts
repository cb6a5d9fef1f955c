// etcd can be read at a past revision, so writes do not disturb the comparison.
import { createMessage } from "../../../../contract/i18n/message";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import type { JsonFieldReader } from "../../../remote/probe/parse/json";
import { CopyError, LeaderChangedError, type Chunk, type DataIo, type DataPlan } from "../../shared/verify/api";
import { getMember, nameByKey, readCopies, requireLeader } from "../../shared/verify/units";
import { parseGatewayBody, parseHash, parseStatus } from "../reading/probes";
import { buildEtcdJsonGatewayRequest, getEtcdLogin } from "../settings";
import { findEtcdLeader, listRespondingMembers, type EtcdSnapshot } from "../snapshot";

interface Store {
  readonly io: DataIo;
  readonly leader: string;
  readonly post: (member: string, path: string, body?: Readonly<Record<string, unknown>>) => Promise<string>;
  /** The number of keys when the walk began. */
  keyCount?: number;
}

/** A zero byte in base64. As the start of a range it means the first key, and as its end the last. */
const unbounded = "AA==";
const hashDeadlineMs = 60_000;
const catchUpMs = 30_000;

export function planEtcdData(snapshot: EtcdSnapshot, io: DataIo): Promise<DataPlan> {
  const leader = requireLeader(findEtcdLeader(snapshot));
  const following = listRespondingMembers(snapshot).filter(({ memberState }) => memberState.kind !== "leaderless");
  const store: Store = {
    io,
    leader: leader.member,
    post: (member, path, body) => {
      const { node, memberConfig } = getMember(snapshot.members, member);
      return io.send(
        node,
        { ...buildEtcdJsonGatewayRequest(getEtcdLogin(memberConfig), `/v3/${path}`, body), reads: true },
        hashDeadlineMs,
      );
    },
  };
  const sizeBytes = leader.memberState.status.dbInUseBytes;
  return Promise.resolve({
    notes: [createMessage("verify/etcd.method")],
    units: [
      {
        name: "keys",
        sizeBytes,
        // The gateway sends base64.
        transferBytes: Math.round((sizeBytes * following.length * 4) / 3),
        leader: leader.member,
        copies: snapshot.members.map(({ member, status }) => ({
          member,
          skipped: following.some((one) => one.member === member)
            ? undefined
            : status.kind === "value"
              ? createMessage("verify/skip.not-replicating")
              : status.reason,
        })),
        chunkSizes: { listed: 100, max: 2_000 },
        openChunk: (...range) => openKeyChunk(store, ...range),
      },
    ],
  });
}

/** Returns the newest revision of any member, once all have applied the Raft entry that made it. */
async function agreeOnRevision({ io, post, leader }: Store, members: readonly string[]): Promise<number> {
  const readStatus = async (member: string) => parseStatus(await post(member, "maintenance/status"));
  const revision = Math.max(...[...(await readCopies(members, readStatus)).values()].map((one) => one.revision));
  const { index, memberId, leaderId } = await readStatus(leader);
  if (memberId !== leaderId) throw new LeaderChangedError();
  const hasReached = await readCopies(members, async (member) => {
    if (!(await io.waitUntil(async () => (await readStatus(member)).appliedIndex >= index, catchUpMs)))
      throw new CopyError("unread", member, createMessage("verify/skip.lagging", { member }));
    return (await readStatus(member)).revision >= revision;
  });
  const behind = members.filter((member) => hasReached.get(member) !== true);
  const [odd] = behind.length * 2 > members.length ? members.filter((member) => !behind.includes(member)) : behind;
  if (odd !== undefined) throw new CopyError("damaged", odd, createMessage("verify/etcd.revision-differs"));
  return revision;
}

/** Unequal hashes prove nothing, because they also cover old revisions that a compaction has not yet removed everywhere. */
async function haveEqualHashes({ post }: Store, members: readonly string[], revision: number): Promise<boolean> {
  const hashes = await readCopies(members, async (member) => {
    const response = await post(member, "maintenance/hashkv", { revision: String(revision) });
    // Older gateways lack the path, and a learner refuses it.
    return parseHttpResponse("the hash", response).status === 200 ? parseHash(response).hash : null;
  });
  const distinct = new Set(hashes.values());
  return distinct.size === 1 && !distinct.has(null);
}

/** A cursor is the next key in base64. */
async function openKeyChunk(
  store: Store,
  cursor: string | null,
  size: number,
  members: readonly string[],
): Promise<Chunk> {
  const revision = await agreeOnRevision(store, members);
  if (cursor === null) {
    const isEqual = await haveEqualHashes(store, members, revision);
    return { next: isEqual ? null : unbounded, progress: 0, outcomes: [] };
  }
  const pages = await readCopies(members, async (member) =>
    parseGatewayBody(
      "a range of keys",
      await store.post(member, "kv/range", {
        key: cursor,
        range_end: unbounded,
        limit: size,
        revision: String(revision),
        serializable: true,
      }),
    ),
  );
  const decodeKey = (entry: JsonFieldReader): Buffer => Buffer.from(entry.text("key"), "base64");
  // The chunk ends where the first page does.
  const [lastKey] = [...pages.values()]
    .flatMap((page) => (page.flag("more") ? page.objects("kvs").slice(-1).map(decodeKey) : []))
    .sort((one, other) => one.compare(other));
  const remainingCount = pages.get(store.leader)?.countOrZero("count") ?? 0;
  store.keyCount ??= remainingCount;
  return {
    next: lastKey === undefined ? null : Buffer.concat([lastKey, Buffer.alloc(1)]).toString("base64"),
    progress: Math.max(0, 1 - (remainingCount - size) / Math.max(1, store.keyCount)),
    proof: "immutable",
    nameItems: nameByKey((id) => Buffer.from(id, "base64")),
    list: (member) =>
      Promise.resolve(
        new Map(
          pages
            .get(member)
            ?.objects("kvs")
            .filter((entry) => lastKey === undefined || decodeKey(entry).compare(lastKey) <= 0)
            .map((entry) => [
              entry.text("key"),
              ["create_revision", "mod_revision", "version", "lease", "value"]
                .map((name) => entry.textOrNull(name))
                .join(),
            ]),
        ),
      ),
  };
}
