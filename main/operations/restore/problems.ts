// Why a copy has failed, and whether its backup is at fault.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { redact } from "../../../contract/logic/redact";
import { listRecords, type Records } from "./records";

/** The problems that a program reports. The backup is blamed only for known signs of damage. */
const blamesBackup = {
  error: false,
  damage: true,
  "cut-short": true,
  "not-reached": true,
  "live-link": true,
  directory: false,
  expired: false,
  format: false,
  isolation: false,
  "linked-directory": false,
  "little-memory": false,
  "log-order": false,
  "long-search": false,
  memory: false,
  "new-tablespace": false,
  "no-account": false,
  "no-accounts": false,
  "no-program": false,
  "no-systemd": false,
  "not-started": false,
  "old-postgres": false,
  reserve: false,
  socket: false,
  "too-long": false,
  unseen: false,
  "used-directory": false,
  writable: false,
} as const;
type ProblemKind = keyof typeof blamesBackup;

/** A lack of space or memory also makes writes and reads fail, so those come before the signs of damage. */
const errorKinds: readonly (readonly [RegExp, ProblemKind])[] = [
  [/No space left|Disk quota exceeded/, "reserve"],
  [/out of memory|Cannot allocate memory/i, "memory"],
  [/FATAL: +(directory +does not exist|could not set permissions on directory)/, "new-tablespace"],
  [/Permission denied/, "unseen"],
  // InnoDB's 1877 is ER_TABLE_CORRUPT.
  [/Got error 1877|marked as crashed/, "damage"],
  [/checksum|corrupt|crc error|expected sha256|integrity check|short read|bad data format/i, "damage"],
  [
    /unexpected (end of (file|input)|EOF)|invalid compressed data|could not uncompress|(lz4|zstd?|zlib|bz2) (threw )?error/i,
    "damage",
  ],
  [/in the manifest|unable to open missing file|required checkpoint record|WAL ends before/, "damage"],
  [/invalid page|could not read block|(missing|unexpected) chunk|could not access status of transaction/, "damage"],
  [
    /invalid input syntax|missing data for column|extra data after last|could not create unique index|exist in engine/,
    "damage",
  ],
];

/** A table may be called `checksum` or `locale`, so quoted names do not count. */
function classifyError(said: string): ProblemKind {
  const words = said.replace(/"[^"]*"|`[^`]*`|(?<!\w)'[^']*'/g, "");
  return errorKinds.find(([pattern]) => pattern.test(words))?.[1] ?? "error";
}

function isProblemKind(kind: string): kind is ProblemKind {
  return Object.hasOwn(blamesBackup, kind);
}

export interface CopyProblem {
  readonly reason: Message;
  readonly blamesBackup: boolean;
}

/** The first problem is the cause of the later ones. */
export function findProblem(records: Records, copyNode: string): CopyProblem | undefined {
  const [[reported, said = ""] = []] = listRecords(records, "problem");
  if (reported === undefined) return undefined;
  const kind = reported !== "error" && isProblemKind(reported) ? reported : classifyError(said);
  const reason = createMessage(`restore/problem.${kind === "damage" ? "error" : kind}`, {
    copyNode,
    said: redact(said.trim()),
  });
  return { reason, blamesBackup: blamesBackup[kind] };
}
