import { createMessage } from "../../../../contract/i18n/message";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import {
  CopyError,
  LeaderChangedError,
  unreadableHash,
  unsettledHash,
  type Chunk,
  type DataIo,
  type DataPlan,
  type ItemHashes,
} from "../../shared/verify/api";
import { getMember, readCopies, requireLeader } from "../../shared/verify/units";
import { canaryPath } from "../clients/canary/requests";
import { parseSrvrCommandOutput } from "../reading/probes";
import { buildAdminServerLogin, buildFourLetterCommand } from "../settings";
import { findLeader, type EnsembleSnapshot, type ZookeeperServer } from "../snapshot";

interface Tree {
  readonly io: DataIo;
  readonly servers: readonly ZookeeperServer[];
  readonly leader: ZookeeperServer;
  /** The paths found so far, level by level. A cursor is an index into it, so a new process starts again at the root. */
  readonly paths: string[];
}

/** A znode's path, stat and ACL. */
const overheadBytesPerZnode = 300;

export function planZookeeperData(snapshot: EnsembleSnapshot, io: DataIo): Promise<DataPlan> {
  const { servers } = snapshot;
  const leader = requireLeader(findLeader(snapshot));
  const measure = (name: string): number | null =>
    leader.measured.kind === "value" ? leader.measured.value.number(name) : null;
  const dataBytes = measure("approximate_data_size");
  const sizeBytes = (dataBytes ?? 0) + (measure("znode_count") ?? 0) * overheadBytesPerZnode;
  const tree: Tree = { io, servers, leader, paths: [] };
  return Promise.resolve({
    notes: [
      createMessage("verify/zookeeper.method"),
      ...(dataBytes === null ? [createMessage("verify/estimate.incomplete")] : []),
    ],
    units: [
      {
        name: "znodes",
        sizeBytes,
        transferBytes: sizeBytes * servers.length,
        leader: leader.member,
        copies: servers.map(({ member, memberState }) => ({
          member,
          skipped: ["leader", "follower", "observer"].includes(memberState.kind)
            ? undefined
            : createMessage("verify/skip.not-replicating"),
        })),
        isSequential: true,
        chunkSizes: { listed: 200, max: 1_000 },
        openChunk: (...range) => openTreeChunk(tree, ...range),
      },
    ],
  });
}

/** Reads `100000080: 8127461233` or `{"zxid": 4294967424, "digest": 8127461233}`. A server without digests gives none. */
async function readDigests({ io, servers }: Tree, member: string): Promise<ReadonlyMap<bigint, string>> {
  const { node, memberConfig, leader: adminReading, srvr } = getMember(servers, member);
  // An older server takes the unknown word for a malformed request.
  if (srvr.kind === "value" && /^3\.[45]\./.test(srvr.value.version)) return new Map();
  const login = adminReading.kind === "value" ? buildAdminServerLogin(memberConfig) : null;
  const text = await io.send(
    node,
    login === null
      ? buildFourLetterCommand(memberConfig, "hash")
      : { kind: "http", login, method: "GET", path: "/commands/hash" },
  );
  const entries = text.matchAll(
    login === null ? /^([\da-f]+): (-?\d+)/gm : /"zxid" ?: ?(\d+),[^}]*"digest" ?: ?(-?\d+)/g,
  );
  return new Map(
    [...entries].map(([, zxid = "", digest = ""]) => [BigInt(login === null ? `0x${zxid}` : zxid), digest]),
  );
}

const digestWaitMs = 3_000;

/** A server keeps the digest of every 128th transaction. Only one from after the start covers the present data. */
async function haveEqualDigests(tree: Tree, members: readonly string[], sinceZxid: bigint): Promise<boolean> {
  let digests: readonly (string | undefined)[] = [];
  await tree.io.waitUntil(async () => {
    const logs = [...(await readCopies(members, (member) => readDigests(tree, member))).values()];
    const zxid = [...(logs[0]?.keys() ?? [])].find((one) => one >= sinceZxid && logs.every((log) => log.has(one)));
    if (zxid !== undefined) digests = logs.map((log) => log.get(zxid));
    return zxid !== undefined || logs.some(({ size }) => size === 0);
  }, digestWaitMs);
  return new Set(digests).size === 1;
}

async function openTreeChunk(
  tree: Tree,
  cursor: string | null,
  size: number,
  members: readonly string[],
): Promise<Chunk> {
  const { io, leader, paths } = tree;
  const { mode, epoch, counter, nodeCount } = parseSrvrCommandOutput(
    await io.send(leader.node, buildFourLetterCommand(leader.memberConfig, "srvr")),
  );
  if (mode !== "leader") throw new LeaderChangedError();
  if (cursor === null || paths.length === 0) {
    const isEqual = await haveEqualDigests(tree, members, (BigInt(epoch) << 32n) + BigInt(counter));
    paths.push("/");
    return { next: isEqual ? null : "0", progress: 0, outcomes: [] };
  }
  const [from = 0, knownCount = 1] = cursor.split(" ").map(Number);
  // A chunk that is tried again must not add its children twice.
  paths.length = knownCount;
  const own = paths.slice(from, from + size);
  const znodes = await readCopies(members, (member) => readZnodes(tree, member, own));
  const children = [...znodes.values()]
    .flat()
    .flatMap((znode) => znode.texts("children").map((name) => `${znode.text("path").replace(/\/$/, "")}/${name}`));
  // Each server maintains its own quota statistics and configuration node.
  for (const path of new Set(children)) if (path !== "/zookeeper" && path !== canaryPath) paths.push(path);
  const until = from + own.length;
  return {
    next: until < paths.length ? `${until} ${paths.length}` : null,
    progress: until / Math.max(1, nodeCount),
    proof: "versioned",
    list: async (member, ids) =>
      toHashes(member, ids === undefined ? (znodes.get(member) ?? []) : await readZnodes(tree, member, ids)),
  };
}

async function readZnodes(
  { io, servers }: Tree,
  member: string,
  paths: readonly string[],
): Promise<readonly JsonFieldReader[]> {
  const { node, memberConfig } = getMember(servers, member);
  const response = await io.send(node, {
    ...buildFourLetterCommand(memberConfig, ""),
    kind: "znode",
    path: "/",
    hashedPaths: paths,
  });
  return parseJsonObject("the znodes", response).objects("znodes");
}

const errorCodes = { none: 0, noNode: -101, noAuth: -102 } as const;

function toHashes(member: string, znodes: readonly JsonFieldReader[]): ItemHashes {
  return new Map(
    znodes.flatMap((znode): (readonly [string, string])[] => {
      const errors = znode.numbers("errors");
      const code = errors.find((one) => !Object.values<number>(errorCodes).includes(one));
      if (code !== undefined)
        throw new CopyError("unread", member, createMessage("verify/error-code", { code: String(code) }));
      if (errors.every((one) => one === errorCodes.noNode)) return [];
      return [
        [
          znode.text("path"),
          errors.includes(errorCodes.noNode)
            ? unsettledHash
            : errors.includes(errorCodes.noAuth)
              ? unreadableHash
              : znode.text("hash"),
        ],
      ];
    }),
  );
}
