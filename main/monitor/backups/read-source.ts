import { z } from "zod";
import { createMessage } from "../../../contract/i18n/message";
import { redactAll } from "../../../contract/logic/redact";
import { backupStatusSchema, type BackupSource, type BackupReading } from "../../../contract/model/backups";
import type { Cluster } from "../../../contract/model/inventory";
import { evidenceDetailSchema } from "../../../contract/model/metric";
import type { Clock } from "../../base/clock";
import type { BackupPart, BackupReference } from "../../engines/api/backups";
import type { Probe, Reading } from "../../remote/probe/probe";
import { createJobsProbe, type BackupJob } from "./jobs";
import { judgeBackups } from "./judge";
import { buildListingCommand, parseListing } from "./listing";
import { createTimelineHistoryProbe, createWalPositionProbe, createDatabasesProbe } from "./postgres-probes";
import { listInspectedFiles } from "./tools/files";
import { backupReaders, catalogueTool } from "./tools/readers";
import type { WalPosition } from "./wal-chain";
import { addCoverage, type BackupContents } from "./coverage";

/** What is stored about a source between readings. */
export const sourceRecordSchema = z.object({
  clusterId: z.string(),
  status: backupStatusSchema,
  evidence: evidenceDetailSchema,
  inspected: z.array(z.string()),
  leaderNode: z.string().nullable(),
  formerLeaders: z.record(z.string(), z.number()),
});
export type SourceRecord = z.infer<typeof sourceRecordSchema>;

export interface BackupReadDeps {
  readonly clock: Clock;
  /** Runs one probe. A failure is returned in the reading. */
  readonly ask: <T>(
    node: string,
    name: string,
    probe: Probe<T>,
  ) => Promise<{ readonly reading: Reading<T>; readonly raw: string }>;
  readonly isRoot: (node: string) => boolean;
}

export interface SourceRequest {
  readonly cluster: Cluster;
  readonly source: BackupSource;
  readonly reference: BackupReference;
  readonly polledAt: number;
  readonly previous: SourceRecord | undefined;
  /** Set if a command such as `check` waits for the result, which leaves little time for reading whole files. */
  readonly isHurried: boolean;
}

const hurriedLimits = { inspectionSeconds: 3, deadlineSeconds: 15 };
const unhurriedLimits = { inspectionSeconds: 120, deadlineSeconds: 300 };
const maxEvidenceLength = 16_000;

export async function readBackupSource(deps: BackupReadDeps, request: SourceRequest): Promise<SourceRecord> {
  const { cluster, source, reference, previous, isHurried } = request;
  if (source.tool === catalogueTool) return readCatalogue(deps, request);
  const reader = backupReaders[source.tool];
  const clusterNodes = cluster.nodes.map(({ node }) => node);
  // The server is asked first, so that whatever it calls archived is in the listing.
  const [server, jobs, parts] = await Promise.all([
    reader.hasWalArchive ? readWalPosition(deps, reference) : null,
    readJobs(deps, source, reference.leaderNode === undefined ? [] : clusterNodes),
    reader.hasWalArchive ? null : readParts(deps, reference),
  ]);
  const readAt = deps.clock.nowMs();
  const lastLeader = previous?.leaderNode ?? null;
  const leaderNode = reference.leaderNode ?? lastLeader;
  const formerLeaders = {
    ...previous?.formerLeaders,
    ...(lastLeader !== null && lastLeader !== leaderNode && { [lastLeader]: readAt }),
  };
  const [known, lastReading] = [previous?.inspected ?? [], previous?.status.reading ?? null];
  const limits = isHurried ? hurriedLimits : unhurriedLimits;
  const command = buildListingCommand(reader, source, {
    ...limits,
    dataDirectory: String(cluster.members.find(({ node }) => node === source.node)?.settings["dataDirectory"] ?? ""),
    segmentBytes: server?.segmentBytes ?? 0,
    inspected: known,
  });
  const { reading, raw } = await deps.ask(source.node, source.name, {
    ask: { kind: "run", command },
    deadlineMs: (limits.deadlineSeconds + 5) * 1_000,
    maxBytes: 8 * 2 ** 20,
    parse: (text) => {
      const listing = parseListing(text);
      const context = { source, reference, server, jobs, clusterNodes, formerLeaders, readAt, previous: lastReading };
      const whole = judgeBackups({ ...context, listing, referenceAgeMs: readAt - request.polledAt });
      return {
        judged: cover(
          whole,
          { source, parts, listed: reader.parse(listing, source), nowMs: listing.nowMs },
          lastReading,
        ),
        inspected: listInspectedFiles(listing, known, isHurried),
      };
    },
  });
  const problem = reading.kind === "value" ? null : reading.reason;
  const { judged, inspected } = reading.kind === "value" ? reading.value : { judged: lastReading, inspected: known };
  return {
    clusterId: cluster.clusterId,
    status: { source, reading: judged, problem, evidence: reading.evidence.id },
    evidence: redactAll({ ...reading.evidence, raw: raw.slice(0, maxEvidenceLength), problem }),
    inspected,
    leaderNode,
    formerLeaders,
  };
}

/** Asks whichever server responds, because all of them list the same backups. */
async function readCatalogue(deps: BackupReadDeps, request: SourceRequest): Promise<SourceRecord> {
  const { cluster, source, reference, previous, isHurried } = request;
  const readAt = deps.clock.nowMs();
  const lastReading = previous?.status.reading ?? null;
  const record = { clusterId: cluster.clusterId, inspected: [], leaderNode: null, formerLeaders: {} };
  const { catalogue } = reference;
  if (catalogue === undefined) {
    const problem = createMessage("backup/no-server");
    const unsent = { id: "", node: source.node, ask: "", takenAt: readAt, tookMs: 0, rawBytes: 0, raw: "" };
    const evidence = { ...unsent, outcome: "failed", problem } as const;
    return { ...record, status: { source, reading: lastReading, problem, evidence: null }, evidence };
  }
  const deadlineMs = (isHurried ? hurriedLimits : unhurriedLimits).deadlineSeconds * 1_000;
  const probe = { ...catalogue.listBackups(source.location), deadlineMs };
  const { reading, raw } = await deps.ask(catalogue.node, source.name, probe);
  const listing = { all: () => [], text: () => "", nowMs: readAt };
  const context = { source, reference, listing, readAt, previous: lastReading, referenceAgeMs: 0, server: null };
  const judged =
    reading.kind === "value"
      ? cover(
          judgeBackups({ ...context, catalogued: reading.value, jobs: new Map(), clusterNodes: [], formerLeaders: {} }),
          { source, parts: await readParts(deps, reference), listed: reading.value, nowMs: readAt },
          lastReading,
        )
      : lastReading;
  const problem = reading.kind === "value" ? null : reading.reason;
  return {
    ...record,
    status: { source, reading: judged, problem, evidence: reading.evidence.id },
    evidence: redactAll({ ...reading.evidence, raw: raw.slice(0, maxEvidenceLength), problem }),
  };
}

/** An outage must not end the finding about a backup that lacks some parts. */
function cover(reading: BackupReading, contents: BackupContents, previous: BackupReading | null): BackupReading {
  const covered = addCoverage(reading, contents);
  return contents.parts === null && covered.coverage === null
    ? { ...covered, coverage: previous?.coverage ?? null }
    : covered;
}

async function readParts(
  { ask }: BackupReadDeps,
  { parts, postgres }: BackupReference,
): Promise<readonly BackupPart[] | null> {
  const query = parts ?? (postgres && { node: postgres.node, probe: createDatabasesProbe(postgres.login) });
  if (query === undefined) return null;
  if (!("probe" in query)) return query;
  const { reading } = await ask(query.node, "parts", query.probe);
  return reading.kind === "value" ? reading.value : null;
}

async function readWalPosition({ ask }: BackupReadDeps, { postgres }: BackupReference): Promise<WalPosition | null> {
  if (postgres === undefined) return null;
  const { reading } = await ask(postgres.node, "position", createWalPositionProbe(postgres.login));
  if (reading.kind !== "value") return null;
  const position = reading.value;
  if (position.switches !== null || !position.mayReadFiles) return position;
  const history = await ask(postgres.node, "history", createTimelineHistoryProbe(postgres.login, position.timeline));
  return history.reading.kind === "value" ? { ...position, switches: history.reading.value } : position;
}

async function readJobs(
  deps: BackupReadDeps,
  source: BackupSource,
  clusterNodes: readonly string[],
): Promise<ReadonlyMap<string, readonly BackupJob[]>> {
  // The account of a separate backup host need not exist on the cluster's hosts.
  const nodes = clusterNodes.includes(source.node) ? clusterNodes : [source.node];
  const entries = nodes.map(async (node) => {
    const { reading } = await deps.ask(node, "jobs", createJobsProbe(node, deps.isRoot(node) ? "" : source.account));
    return reading.kind === "value" ? [[node, reading.value] as const] : [];
  });
  return new Map((await Promise.all(entries)).flat());
}
