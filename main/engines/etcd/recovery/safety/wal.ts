import type { PlanLookup } from "../../../api/recovery";
import type { RaftLog } from "../../../shared/quorum/voter-start";
import { buildBinaryScanFilter } from "../../../shared/start/server-files/binary-scan";
import {
  filterFile,
  findLabelledNumbers,
  hasEntry,
  listDirectory,
  locateOnHost,
} from "../../../shared/start/server-files/read";
import type { EtcdMember } from "../../snapshot";
import { findWalDirectories, readLaunchSettings } from "./launch-settings";

/**
 * A WAL segment is a series of frames: a little-endian length (8 bytes), then a protobuf record of type, checksum and
 * data, padded to 8 bytes. Every segment repeats the metadata and the Raft state. For the last record of each type, this
 * prints the bytes of the data's leading integer fields, so no key or value leaves the host:
 * 1 is the metadata (member ID, cluster ID), 2 an entry (type, term, index), and 3 the state (term, vote, commit).
 */
const scanProgram = String.raw`
function readVarint(  text) { do text = text " " byte(at) % 128; while (byte(at++) > 127); return text }
BEGIN {
  for (position = 0; seek(position) && byte(8) == 8; position += 8 + int((size + 7) / 8) * 8) {
    size = byte(0) + 256 * (byte(1) + 256 * (byte(2) + 256 * byte(3)))
    type = byte(9); windows[type] = window; starts[type] = start
  }
  for (type = 1; type <= 3; type++) if (type in windows) {
    window = windows[type]; start = starts[type]
    at = 11; readVarint(); at++; readVarint()
    for (field = 1; field <= (type == 1 ? 2 : 3); field++) if (byte(at) == field * 8) { at++; print "field-" type "-" field readVarint() }
  }
}`;

export interface MemberWal extends RaftLog {
  readonly memberId?: string | undefined;
}

/** Tells from the names of its files whether a member has a WAL. Without one, etcd starts as a new member. */
export function listWal(member: EtcdMember, lookUp: PlanLookup): RaftLog {
  const { configured } = findWalDirectories(member, readLaunchSettings(member, lookUp));
  const listing = listDirectory(member, lookUp, locateOnHost(member, configured));
  if (listing.kind === "unread") return { data: listing };
  const entries = listing.entries.filter(({ name }) => name.endsWith(".wal"));
  return {
    data: entries.length > 0 ? { kind: "present" } : (listing.unmounted ?? { kind: "empty" }),
    directory: { ...listing, entries },
  };
}

/** Adds the IDs and positions from the last segment. Positions leave out the term, which rises without any write. */
export function readWal(member: EtcdMember, lookUp: PlanLookup): MemberWal {
  const wal = listWal(member, lookUp);
  const segment = wal.directory?.entries.at(-1);
  if (wal.directory === undefined || segment === undefined) return wal;
  const file = filterFile(member, lookUp, `${wal.directory.path}/${segment.name}`, buildBinaryScanFilter(scanProgram));
  if (file.kind === "unread") return wal;
  const [memberId, clusterId, index, commit] = ["1-1", "1-2", "2-3", "3-3"].map((field) =>
    findLabelledNumbers(file, `field-${field}`)?.reduceRight((value, group) => (value << 7n) + BigInt(group), 0n),
  );
  // A snapshot from the leader raises the commit index without adding entries.
  const end = index === undefined ? undefined : [Math.max(Number(index), Number(commit ?? 0))];
  const committed = commit === undefined ? undefined : [Number(commit)];
  return {
    ...wal,
    memberId: memberId?.toString(16),
    data: { kind: "present", clusterId: clusterId?.toString(16), end, lastWrite: end, committed },
  };
}

/** The WAL alone restores the keys only until the first snapshot. A `.snap.db` file can stand in for the database. */
export function lacksDatabase(member: EtcdMember, lookUp: PlanLookup): boolean {
  const { dataDirectory } = findWalDirectories(member, readLaunchSettings(member, lookUp));
  const listing = listDirectory(member, lookUp, locateOnHost(member, dataDirectory && `${dataDirectory}/member/snap`));
  return hasEntry(listing, /\.snap$/) === true && hasEntry(listing, /(^|\.)db$/) === false;
}
