// Where a host can keep a copy of a server's own writes: in the home of the server's account, which needs no root, or
// in the shared directory. No system cleans up either.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { ParseError } from "../../../remote/probe/probe";
import { loadScript } from "../../../remote/ssh/script";
import { sharedDirectory } from "../control/shared-directory";
import type { PlanLookup } from "../../api/recovery";
import type { WritesCopy } from "../../api/safety";

export const earlierArchiveFunctions = loadScript(new URL("./earlier-archive.sh", import.meta.url));
const script = `${earlierArchiveFunctions}\n${loadScript(new URL("./archive-places.sh", import.meta.url))}`;
/** Measuring a data directory takes as long as listing it. */
const measureDeadlineMs = 60_000;

interface Place {
  readonly path: string;
  readonly freeBytes: number;
  /** Set if root has to create it first. */
  readonly isMissing: boolean;
  /** Set if it has an archive of the same files already. */
  readonly hasArchive: boolean;
}

interface Room {
  readonly sizeBytes: number;
  readonly places: readonly Place[];
}

export type ArchivePlace =
  | ({ readonly kind: "found"; readonly copy: WritesCopy } & Place)
  | { readonly kind: "unreadable" | "full"; readonly reason: Message };

interface Server {
  readonly member: string;
  readonly node: string;
}

/** Chooses the first of the copies for which the host has room. Otherwise the last, which is the smallest, gives the reason. */
export function findArchivePlace(server: Server, copies: readonly WritesCopy[], lookUp: PlanLookup): ArchivePlace {
  const places = copies.map((copy) => findPlaceFor(server, copy, lookUp));
  return places.find(({ kind }) => kind === "found") ?? places.at(-1) ?? describeUnlocated(server);
}

function describeUnlocated({ member }: Server): ArchivePlace {
  return { kind: "unreadable", reason: createMessage("team/save.no-logs", { member }) };
}

function findPlaceFor(server: Server, copy: WritesCopy, lookUp: PlanLookup): ArchivePlace {
  const { member, node } = server;
  const { account, dataDirectory = "", directory, unwritten } = copy;
  const files = unwritten === undefined ? copy.files : [];
  const argv = ["/bin/sh", "-c", script, "sh", sharedDirectory, dataDirectory, directory, ...files] as const;
  const ask = { kind: "run", command: { argv, runAs: account } } as const;
  const room = lookUp(node, { ask, parse: parseRoom, deadlineMs: measureDeadlineMs });
  if (room === null) return describeUnlocated(server);
  if (room.kind !== "value") return { kind: "unreadable", reason: room.reason };
  const { sizeBytes, places } = room.value;
  // The disk may be a server's, so the archive leaves at least as much free as it could take.
  const neededBytes = 2 * (unwritten?.sizeBytes ?? sizeBytes);
  const place = places.find(({ hasArchive }) => hasArchive) ?? places.find(({ freeBytes }) => freeBytes >= neededBytes);
  if (place !== undefined) return { kind: "found", copy, ...place };
  const reason = createMessage("team/save.no-room", { member, node, neededBytes, place: sharedDirectory, directory });
  return { kind: "full", reason };
}

/**
 * The numbers are in KiB.
 * ```
 * size 16384
 * place 8123456 /var/lib/postgresql
 * kept /var/lib/postgresql
 * parent 8123456 /var/lib
 * ```
 */
function parseRoom(text: string): Room {
  const size = /^size (\d+)$/m.exec(text)?.[1];
  if (size === undefined) throw new ParseError("the size of the files", text);
  const places = [...text.matchAll(/^(place|parent) (\d+) (.+)$/gm)].map(([, kind, free, path = ""]) => ({
    path: kind === "place" ? path : sharedDirectory,
    freeBytes: Number(free) * 1024,
    isMissing: kind === "parent",
    hasArchive: text.split("\n").includes(`kept ${path}`),
  }));
  return { sizeBytes: Number(size) * 1024, places };
}
