import { createMessage } from "../../../../contract/i18n/message";
import { parseAvailableBytes } from "../../../remote/probe/parse/free-space";
import {
  ValueUnavailableError,
  ParseError,
  type Probe,
  type Probes,
  type Reading,
  type Readings,
} from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { getEtcdDataDirectory, type EtcdMemberConfig } from "../settings";

/**
 * What can be learned about etcd's data directory by listing its parent directory. This works even if the SSH user
 * cannot read the data directory itself.
 */
export interface DataDirectory {
  readonly exists: boolean;
  /** The names of earlier data directories that were renamed to `<directory>.kept-*` as backups. */
  readonly kept: readonly string[];
}

/**
 * Builds a script that reports whether the data directory exists and lists its backups, using only shell builtins. A
 * dangling symlink counts as existing, because it would block creating the directory.
 */
function buildDirectoryScript(directory: string): string {
  return `directory=${quoteShellArgs([directory])}
if [ -r "\${directory%/*}/" ] && [ -x "\${directory%/*}/" ]; then
 echo open
 if [ -e "$directory" ] || [ -L "$directory" ]; then echo there; fi
 for one in "$directory".kept-*; do if [ -e "$one" ] || [ -L "$one" ]; then echo "kept \${one##*/}"; fi; done
else echo closed; fi`;
}

/**
 * Parses the output of `buildDirectoryScript`, for example:
 * ```
 * open
 * there
 * kept default.kept-a5134f8e27bebc40
 * ```
 */
export function parseDataDirectoryState(text: string): DataDirectory {
  const [first, ...lines] = text.trim().split("\n");
  if (first === "closed") throw new ValueUnavailableError(createMessage("etcd/directory-closed"));
  if (first !== "open") throw new ParseError("the data directory", text);
  return {
    exists: lines.includes("there"),
    kept: lines.filter((line) => line.startsWith("kept ")).map((line) => line.slice("kept ".length)),
  };
}

/** The free space available for the data directory. */
export interface DataDirectorySpace {
  readonly availableBytes: number;
  /**
   * The free space on the file system that holds the data directory. If the directory is a mount point, this differs
   * from the free space in its parent directory.
   */
  readonly insideBytes: number;
  /** True if the data directory is a mount point, which cannot be renamed. */
  readonly isMountPoint: boolean;
}

/**
 * The interval between checks of free space and directory permissions. They run only once a minute, because they start
 * external processes.
 */
const processEveryMs = 60_000;

/** Parses `df` output. The parent directory comes first, followed by the data directory if it exists. */
export function parseFreeSpace(text: string, directory: string): DataDirectorySpace {
  const lines = text.trimEnd().split("\n");
  return {
    availableBytes: parseAvailableBytes("the free space beside the data directory", text),
    insideBytes: parseAvailableBytes("the free space of the data directory", `${lines.at(-1) ?? ""}\n`),
    isMountPoint: text.split("\n").some((line) => line.endsWith(`% ${directory}`)),
  };
}

/** Whether the data directory can be renamed. */
export interface DataDirectoryRenamePermission {
  /**
   * True if the account that runs etcd may rename the data directory. That account performs the rename when the member
   * is replaced.
   */
  readonly mayRename: boolean;
}

/**
 * Prints the owner and mode of the parent directory `$1`, the owner of the data directory `$2`, and the user and group
 * IDs of the account `$3`.
 */
const permissionsScript = `stat -c 'folder %u %g %a' "$1"
[ ! -e "$2" ] || stat -c 'directory %u' "$2"
echo "account $(id -u "$3") $(id -G "$3")"`;

/**
 * Determines from ownership and mode whether etcd's account can rename the data directory. A real test would require
 * switching to that account on every poll. If the parent has the sticky bit, the account must own the parent or the
 * data directory.
 * ```
 * folder 107 112 755
 * directory 107
 * account 107 112 4
 * ```
 */
export function parseRenamePermission(text: string): DataDirectoryRenamePermission {
  const numbers = (word: string, base = 10): readonly number[] =>
    (new RegExp(`^${word} ([\\d ]+)$`, "m").exec(text)?.[1] ?? "")
      .trim()
      .split(/ +/)
      .map((one) => Number.parseInt(one, base));
  const [owner = Number.NaN, group = Number.NaN] = numbers("folder");
  const mode = numbers("folder", 8)[2] ?? Number.NaN;
  const [account = Number.NaN, ...groups] = numbers("account");
  const directoryOwner = numbers("directory")[0] ?? Number.NaN;
  if ([owner, group, mode, account].some(Number.isNaN)) throw new ParseError("the data directory's permissions", text);
  const shift = account === owner ? 6 : groups.includes(group) ? 3 : 0;
  const mayWrite = ((mode >> shift) & 3) === 3;
  const isStickyProtected = (mode & 0o1000) !== 0 && account !== owner && account !== directoryOwner;
  return { mayRename: account === 0 || (mayWrite && !isStickyProtected) };
}

export interface DirectoryProbes {
  readonly directory: Probe<DataDirectory>;
  readonly room: Probe<DataDirectorySpace>;
  readonly rights: Probe<DataDirectoryRenamePermission>;
  /** The same through sudo, if the parent directory is closed to the login, as Debian's /var/lib/etcd is. */
  readonly ownerDirectory: Probe<DataDirectory>;
  readonly ownerRoom: Probe<DataDirectorySpace>;
}

export function isDirectoryClosed(directory: Reading<unknown> | undefined): boolean {
  return directory?.kind === "not-there" && directory.reason.code === "etcd/directory-closed";
}

export function createDirectoryProbes(memberConfig: EtcdMemberConfig): DirectoryProbes {
  const directory = getEtcdDataDirectory(memberConfig);
  if (directory === "") {
    const unknown: Probe<never> = {
      ask: { kind: "read", script: ":" },
      parse: () => {
        throw new ValueUnavailableError(createMessage("etcd/directory-unknown", { member: memberConfig.member }));
      },
    };
    const skipped = { ...unknown, isNeeded: () => false };
    return { directory: unknown, room: unknown, rights: unknown, ownerDirectory: skipped, ownerRoom: skipped };
  }
  const parent = directory.slice(0, directory.lastIndexOf("/") + 1);
  const script = buildDirectoryScript(directory);
  const runAs = memberConfig.settings.account;
  const whenClosed = {
    asked: "for-recoveries",
    isNeeded: (others: Readings<Probes>) => isDirectoryClosed(others["directory"]),
  } as const;
  return {
    directory: { ask: { kind: "read", script }, parse: parseDataDirectoryState },
    ownerDirectory: { ask: { kind: "read", script, runAs }, parse: parseDataDirectoryState, ...whenClosed },
    ownerRoom: {
      ask: { kind: "run", command: { argv: ["/bin/sh", "-c", 'df -Pk "$@"', "sh", parent, directory], runAs } },
      parse: (text) => parseFreeSpace(text, directory),
      ...whenClosed,
    },
    room: {
      ask: { kind: "run", command: { argv: ["df", "-Pk", parent, directory] } },
      parse: (text) => parseFreeSpace(text, directory),
      everyMs: processEveryMs,
    },
    rights: {
      ask: {
        kind: "run",
        command: { argv: ["/bin/sh", "-c", permissionsScript, "sh", parent, directory, memberConfig.settings.account] },
      },
      parse: parseRenamePermission,
      everyMs: processEveryMs,
    },
  };
}
