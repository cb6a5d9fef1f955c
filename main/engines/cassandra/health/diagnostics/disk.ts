// Finds what fills a node's disk: a keyspace, its snapshots, hints or the commit log.
import type { Cause, RepairCommand } from "../../../../../contract/model/diagnosis";
import { ParseError, type Probe } from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import { loadScript } from "../../../../remote/ssh/script";
import type { Inquiry, MeasuredContent, ServerDirectory, ServerFiles } from "../../../api/investigation";
import { mapPathFromHost } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import { createCause } from "../../../shared/investigate/causes";
import { getFileOwner } from "../../../shared/start/server-files/read";
import type { CassandraMemberConfig } from "../../settings";
import { findNode, type CassandraNode, type CassandraSnapshot } from "../../snapshot";
import { formatNodetoolCommand } from "./nodetool";

const script = loadScript(new URL("./measure-snapshots.sh", import.meta.url));
/** Below this share of a keyspace, clearing its snapshots would not help. */
const minSnapshotShare = 0.25;
const maxNamedSnapshots = 3;
/** The files beside cassandra.yaml that a node reads at its start. */
const startFiles = ["cassandra-env.sh", "cassandra-rackdc.properties", "jvm.options", "jvm-server.options"];

export function listCassandraFiles({ settings }: CassandraMemberConfig): ServerFiles {
  const { dataDirectory, storageDirectory, hintsDirectory, logDirectory, configFile, control } = settings;
  const toServerPath = (path: string): string => mapPathFromHost(parseServiceControl(control), path);
  const directories: ServerDirectory[] = [
    {
      path: dataDirectory,
      content: "investigate/content.data",
      entries: [{ pattern: /^(?<name>\w+)$/, content: "cassandra/content.keyspace" }],
    },
    { path: hintsDirectory, content: "cassandra/content.hints" },
    { path: logDirectory, content: "investigate/content.logs" },
  ];
  // `cassandra.storagedir` is set even if the configuration puts every directory elsewhere.
  if (storageDirectory !== "" && dataDirectory.startsWith(`${storageDirectory}/`))
    directories.push({
      path: storageDirectory,
      content: "investigate/content.data",
      entries: [
        { pattern: /^commitlog$/, content: "cassandra/content.commit-log" },
        { pattern: /^cdc_raw$/, content: "cassandra/content.cdc" },
        { pattern: /\.hprof$/, content: "investigate/content.heap-dumps" },
      ],
    });
  return {
    directories: directories.map((one) => ({ ...one, path: toServerPath(one.path) })),
    configuration: [configFile, ...startFiles.map((name) => configFile.replace(/[^/]+$/, name))].map(toServerPath),
  };
}

interface KeptFiles {
  readonly totalBytes: number;
  readonly backupBytes: number;
  /** Largest first. */
  readonly snapshots: readonly { readonly tag: string; readonly bytes: number }[];
}

/** Returns null if the keyspace's live data takes the space. */
export async function explainKeyspaceSize(
  { snapshot, read }: Inquiry<CassandraSnapshot>,
  { server: { member }, content, name: keyspace, path, bytes }: MeasuredContent,
): Promise<Cause | null> {
  const node = findNode(snapshot, member);
  if (node === null || content !== "cassandra/content.keyspace") return null;
  const directory = `${path}/${keyspace}`;
  const kept = await read(node.node, createKeptFilesProbe(node, directory));
  if (kept.kind !== "value" || kept.value.totalBytes < bytes * minSnapshotShare) return null;

  const { totalBytes, backupBytes, snapshots } = kept.value;
  if (backupBytes > totalBytes / 2)
    return createCause("cassandra/cause.backups", { member, keyspace, directory, bytes: backupBytes });
  const tags = snapshots.slice(0, maxNamedSnapshots).map(({ tag }) => tag);
  const commands = tags.map((tag) => buildClearCommand(node, directory, keyspace, tag));
  const facts = { member, keyspace, bytes: totalBytes - backupBytes, tags: tags.join(", ") };
  return createCause("cassandra/cause.snapshots", facts, { commands });
}

/** nodetool needs a running node. */
function buildClearCommand(node: CassandraNode, directory: string, keyspace: string, tag: string): RepairCommand {
  if (node.memberState.kind !== "stopped")
    return formatNodetoolCommand(node, "clearsnapshot", "-t", tag, "--", keyspace);
  return { node: node.node, text: `rm -r ${quoteShellArgs([directory])}/*/snapshots/${quoteShellArgs([tag])}` };
}

function createKeptFilesProbe(node: CassandraNode, directory: string): Probe<KeptFiles> {
  return {
    ask: { kind: "run", command: { argv: ["/bin/sh", "-c", script, "sh", directory], runAs: getFileOwner(node) } },
    parse: parseKeptFiles,
    deadlineMs: 15_000,
  };
}

/**
 * ```
 * 409600 total
 * 409000 snapshot before-upgrade
 * 600 backups
 * ```
 */
function parseKeptFiles(text: string): KeptFiles {
  const findBytes = (label: string): number => Number(new RegExp(`^(\\d+) ${label}$`, "m").exec(text)?.[1] ?? 0) * 512;
  if (!/^\d+ total$/m.test(text)) throw new ParseError("the snapshots of the keyspace", text);
  const rows = [...text.matchAll(/^(\d+) snapshot (.+)$/gm)];
  return {
    totalBytes: findBytes("total"),
    backupBytes: findBytes("backups"),
    snapshots: rows.map(([, blocks, tag = ""]) => ({ tag, bytes: Number(blocks) * 512 })),
  };
}
