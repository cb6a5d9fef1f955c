// A repair preview compares the replicas' Merkle trees and streams nothing. It exits with 0 even if they differ.
import { createMessage } from "../../../../contract/i18n/message";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { parseJsonObject } from "../../../remote/probe/parse/json";
import { parseSqlRows } from "../../../remote/probe/parse/rows";
import { ValueUnavailableError } from "../../../remote/probe/probe";
import type { DataIo, DataPlan, DataUnit, ValidatedChunk } from "../../shared/verify/api";
import { checks, listNodetoolBlockers } from "../recovery/conditions";
import { buildNodetoolScript } from "../recovery/nodetool";
import { listSubrangesToRepair } from "../recovery/repair-round";
import { getReplicationFactor } from "../model/ring";
import { buildJmxRequest } from "../settings";
import type { CassandraNode, CassandraSnapshot } from "../snapshot";

interface RingPart {
  readonly by: CassandraNode;
  readonly options: readonly string[];
}

/** Each part starts a JVM, so a small keyspace has one part per node instead of one per token range. */
const smallKeyspaceBytes = 1 << 30;
const previewDeadlineMs = 3_600_000;

export async function planCassandraData(snapshot: CassandraSnapshot, io: DataIo): Promise<DataPlan> {
  const { ringMembers, keyspaces, tables } = snapshot;
  const nodes = ringMembers.flatMap(({ node }) => node ?? []);
  const blocker =
    checks.allUp(snapshot) ??
    listNodetoolBlockers(
      snapshot,
      nodes.map(({ member }) => member),
    )[0];
  if (blocker !== undefined) throw new ValueUnavailableError(blocker);
  if (nodes.length < ringMembers.length)
    throw new ValueUnavailableError(
      createMessage("cassandra/not-all-here", {
        members: ringMembers.flatMap(({ node, name }) => (node === null ? name : [])).join(", "),
      }),
    );
  if (ringMembers.some(({ details }) => details.release.startsWith("3.")))
    throw new ValueUnavailableError(createMessage("verify/cassandra.too-old"));
  const units: DataUnit[] = [];
  for (const { name, replication, replicas } of keyspaces.filter(
    (one) => !one.isOwn && tables.some(({ keyspace }) => keyspace === one.name),
  )) {
    const holders = nodes.filter((_, at) => replicas.some((range) => range.includes(at)));
    const storedBytes = await sumMetric(io, holders, name, "LiveDiskSpaceUsed", "Value");
    const parts: readonly RingPart[] =
      storedBytes < smallKeyspaceBytes
        ? holders.map((by) => ({ by, options: ["-pr"] }))
        : listSubrangesToRepair(snapshot, name).map(({ by, from, to }) => ({
            by,
            options: ["-st", String(from), "-et", String(to)],
          }));
    units.push({
      name,
      sizeBytes: Math.round(storedBytes / Math.max(1, getReplicationFactor(replication))),
      leader: null,
      copies: holders,
      exemption: getReplicationFactor(replication) < 2 ? createMessage("verify/skip.no-peer") : undefined,
      // A cursor is `PART COUNT`. If the ring is divided differently by now, the keyspace starts again.
      openChunk: async (cursor) => {
        const at = cursor?.endsWith(` ${parts.length}`) === true ? Number.parseInt(cursor) : 0;
        const part = parts[at];
        if (part === undefined) throw new ValueUnavailableError(createMessage("verify/skip.no-peer"));
        return {
          next: at + 1 < parts.length ? `${at + 1} ${parts.length}` : null,
          progress: (at + 1) / parts.length,
          outcomes: await validatePart(io, holders, name, part),
        };
      },
    });
  }
  return { units, notes: [createMessage("verify/cassandra.method")] };
}

async function sumMetric(
  io: DataIo,
  nodes: readonly CassandraNode[],
  keyspace: string,
  metric: string,
  attribute: string,
): Promise<number> {
  const beans = { [`org.apache.cassandra.metrics:type=Keyspace,keyspace=${keyspace},name=${metric}`]: [attribute] };
  const values = await Promise.all(
    nodes.map(async ({ node, member, memberConfig }) => {
      const [bean] = parseJsonObject(metric, await io.send(node, buildJmxRequest(memberConfig, beans))).objects(
        "beans",
      );
      if (bean === undefined)
        throw new ValueUnavailableError(createMessage("verify/cassandra.no-metric", { member, metric }));
      return bean.count(attribute);
    }),
  );
  return values.reduce((sum, value) => sum + value, 0);
}

async function validatePart(
  io: DataIo,
  nodes: readonly CassandraNode[],
  keyspace: string,
  part: RingPart,
): Promise<ValidatedChunk["outcomes"]> {
  const countWrites = (): Promise<number> => sumMetric(io, nodes, keyspace, "WriteLatency", "Count");
  const writesBefore = await countWrites();
  const ofAllData = await runPreview(io, part, "--preview", "--full", keyspace);
  if (ofAllData === null) return [];
  // Replicas flush at different moments, so a write in flight looks like a difference. Repaired data has no such writes.
  const proven =
    (await countWrites()) === writesBefore ? ofAllData : await runPreview(io, part, "--validate", keyspace);
  if (proven === null)
    return nodes.map(({ member }) => ({
      member,
      verdict: "changing",
      note: createMessage("verify/cassandra.written"),
    }));
  // A line of the summary: `/10.0.0.1:7000 -> /10.0.0.3:7000: 2 ranges, 1 sstables, 0.1KiB bytes`.
  const pairs = [...proven.matchAll(/\/(\S+) -> \S*\/(\S+): [1-9]\d* ranges/g)].map((found) =>
    nodes.filter(({ address }) =>
      found.slice(1).some((one) => one === address || one.replace(/:\d+$/, "") === address),
    ),
  );
  const involved = pairs.some(({ length }) => length > 0) ? [...new Set(pairs.flat())] : nodes;
  const odd = involved.filter((node) => pairs.every((pair) => pair.includes(node)));
  const isCertain = odd.length === 1 && involved.length > 2;
  // The line above those of a table: `shop.orders - 4 ranges, 2 sstables, 0.2KiB bytes`.
  const tables = [...proven.matchAll(/\w+\.\w+(?= - [1-9]\d* ranges)/g)].map(([name]) => name);
  return (isCertain ? odd : involved).map(({ member }) => ({
    member,
    verdict: "different",
    note:
      tables.length === 0
        ? createMessage("verify/cassandra.differs")
        : createMessage("verify/cassandra.tables-differ", { tables: formatNameList(tables) }),
    ...(!isCertain && { lacksMajority: true }),
  }));
}

/** Returns the summary of the differences, or null if there are none. */
async function runPreview(io: DataIo, { by, options }: RingPart, ...args: readonly string[]): Promise<string | null> {
  const { command, secretInput } = buildNodetoolScript(by, 'nodetool "$@" 2>&1', "repair", ...options, ...args);
  const secret =
    secretInput && parseSqlRows("the JMX login", await io.send(by.node, secretInput.call))[0]?.text("secret");
  const output = await io.send(
    by.node,
    {
      kind: "run",
      command: secret === undefined ? command : { ...command, stdin: `${secret}\n${command.stdin ?? ""}\n` },
    },
    previewDeadlineMs,
  );
  if (/Preview complete|Repaired data is inconsistent/.test(output)) return output;
  if (/(Previewed data was|Repaired data is) in sync/.test(output)) return null;
  throw new ValueUnavailableError(createMessage("verify/cassandra.failed", { member: by.member }));
}
