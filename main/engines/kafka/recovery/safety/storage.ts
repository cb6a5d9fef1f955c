import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { PlanLookup } from "../../../api/recovery";
import { buildPropertyAllowlistCommand, parseFilteredProperties } from "../../../shared/config-files/properties";
import type { RaftLog } from "../../../shared/quorum/voter-start";
import { filterFile, findLabelledNumbers, listDirectory } from "../../../shared/start/server-files/read";
import type { KafkaServer } from "../../snapshot";
import { readLaunchSettings } from "./launch-settings";

const identityFilter = buildPropertyAllowlistCommand("meta", ["cluster.id", "node.id", "broker.id"]);

interface StorageIdentity {
  readonly isUnformatted: boolean;
  readonly clusterId: string | undefined;
  readonly nodeId: string | undefined;
}

export function readStorageIdentity(
  server: KafkaServer,
  lookUp: PlanLookup,
  directory: string | null,
): StorageIdentity {
  const file = filterFile(server, lookUp, directory && `${directory}/meta.properties`, identityFilter);
  const values = parseFilteredProperties("meta", file.kind === "read" ? file.text : "");
  return {
    isUnformatted: file.kind === "absent",
    clusterId: values.get("cluster.id"),
    nodeId: values.get("node.id") ?? values.get("broker.id"),
  };
}

/** The high watermark is not stored. A leader without a quorum resigns within seconds (since 3.7), and appends no more. */
const maxUnconfirmedMs = 30_000;

/**
 * Walks backwards through the end of a segment, which can have a gigabyte. A batch has its base offset at byte 0, its
 * length at 8, the leader's epoch at 12, the magic number 2 at 16, its last offset delta at 23 and its time at 35.
 */
const tailProgram = String.raw`
function number(at, count,  value) { while (count-- > 0) value = value * 256 + bytes[at++]; return value }
{ for (i = 1; i <= NF; i++) bytes[size++] = $i }
END {
  for (at = size - 61; at >= 0; at--) if (bytes[at + 16] == 2 && number(at + 8, 4) == size - at - 12) {
    offset = number(at, 8) + number(at + 23, 4) + 1; epoch = number(at + 12, 4); time = number(at + 35, 8); size = at
    if (!batches++) printf "end %.0f\n", offset
    if (!(epoch in latest)) latest[epoch] = time
    if (time < latest[epoch] - ${maxUnconfirmedMs}) { printf "confirmed %.0f\n", offset; exit }
  }
}`;
const tailFilter = `tail -c 65536 | od -An -v -tu1 | ${quoteShellArgs(["awk", tailProgram])}`;

/** Reads a controller's copy of the metadata log. A directory that was only formatted is empty. */
export function readMetadataLog(server: KafkaServer, lookUp: PlanLookup): RaftLog {
  const { metadataDirectory } = readLaunchSettings(server, lookUp);
  const directory = listDirectory(server, lookUp, metadataDirectory && `${metadataDirectory}/__cluster_metadata-0`);
  if (directory.kind === "unread") return { data: directory };
  const segment = directory.entries.findLast(({ name, bytes }) => name.endsWith(".log") && bytes > 0);
  const snapshotOffset = Math.max(
    0,
    ...directory.entries.map(({ name }) => Number(/^(\d+)-\d+\.checkpoint$/.exec(name)?.[1] ?? 0)),
  );
  if (segment === undefined && snapshotOffset === 0)
    return { data: directory.unmounted ?? { kind: "empty" }, directory };
  const tail = segment && filterFile(server, lookUp, `${directory.path}/${segment.name}`, tailFilter);
  const [end, confirmed] = ["end", "confirmed"].map((label) =>
    (tail === undefined ? [0] : findLabelledNumbers(tail, label))?.map((offset) => Math.max(offset, snapshotOffset)),
  );
  const { clusterId } = readStorageIdentity(server, lookUp, metadataDirectory);
  return {
    data: { kind: "present", clusterId, end, lastWrite: end, committed: confirmed ?? [snapshotOffset] },
    directory,
  };
}

/** `kafka-storage format --standalone` writes a first snapshot whose voters, each with the listener's name, are only this controller. */
export function isFormattedAsOnlyVoter(server: KafkaServer, lookUp: PlanLookup): boolean {
  const { data, directory } = readMetadataLog(server, lookUp);
  const listener =
    readLaunchSettings(server, lookUp).values.get("controller.listener.names")?.split(",")[0] ?? "CONTROLLER";
  if (data.kind !== "empty" || directory === undefined) return false;
  const filter = `echo voters $(${quoteShellArgs(["grep", "-aoF", "-e", listener.trim().toUpperCase()])} | wc -l)`;
  const file = filterFile(server, lookUp, `${directory.path}/00000000000000000000-0000000000.checkpoint`, filter);
  return findLabelledNumbers(file, "voters")?.[0] === 1;
}
