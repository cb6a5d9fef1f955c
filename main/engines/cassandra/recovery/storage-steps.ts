import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RecoveryStepCommand, CommandWithConditions, Step } from "../../api/recovery";
import { buildRewriteFileArgv } from "../../shared/plans/rewrite-file";
import type { CassandraNode } from "../snapshot";
import { startupBlockingConfigLine, type NodeStorageState } from "../reading/storage";
import { conditions } from "./conditions";

const fileEditTimeoutMs = 30_000;

const getStorage = ({ readings: { storage } }: CassandraNode): NodeStorageState | null =>
  storage.kind === "value" ? storage.value : null;

/**
 * Lists the disk and configuration problems that prevent restarting a node with empty data directories, such as too
 * little free space.
 */
export function listStorageBlockers(node: CassandraNode, neededBytes: number | null): readonly Message[] {
  const { member, memberConfig, readings } = node;
  if (readings.storage.kind !== "value") return [readings.storage.reason];
  const { directories, seeds, isStartBlocked } = readings.storage.value;
  const availableBytes = directories[0]?.availableBytes ?? null;
  return [
    ...(isStartBlocked ? [createMessage("cassandra/is-barred", { member })] : []),
    ...directories.flatMap(({ path, holds: content, isDiskOrLink }): readonly Message[] => {
      if (!path.startsWith("/")) return [createMessage("cassandra/directory-untold", { member, path })];
      if (content === "closed") return [createMessage("cassandra/directory-closed", { member, path })];
      return content === "files" && isDiskOrLink
        ? [createMessage("cassandra/directory-is-disk", { member, path })]
        : [];
    }),
    ...(neededBytes !== null && availableBytes !== null && availableBytes < neededBytes
      ? [createMessage("cassandra/no-room", { member, availableBytes, neededBytes })]
      : []),
    ...(seeds?.includesSelf === true && seeds.lineWithout === null
      ? [createMessage("cassandra/only-seed", { member, file: memberConfig.settings.configFile })]
      : []),
  ];
}

export function isFreeSpaceKnown(node: CassandraNode): boolean {
  return (getStorage(node)?.directories[0]?.availableBytes ?? null) !== null;
}

/**
 * Returns the next unused suffix (`.kept-N`) for backing up the node's data directories. Earlier replacement attempts
 * may have left backups behind.
 */
export function getNextBackupSuffix(node: CassandraNode): string {
  return `.kept-${(getStorage(node)?.lastBackupNumber ?? 0) + 1}`;
}

/**
 * Shell script that renames all given directories, or reverts the renames if one fails. It first removes any empty
 * directory at a destination.
 */
const renameScript = `from=$1 to=$2 renamed=0; shift 2
for one; do [ ! -e "$one$to" ] || rmdir "$one$to" || exit 1; done
for one; do mv -T "$one$from" "$one$to" || break; renamed=$((renamed + 1)); done
[ "$renamed" = $# ] && exit
for one; do [ "$renamed" = 0 ] && break; mv -T "$one$to" "$one$from"; renamed=$((renamed - 1)); done
exit 1`;

/** Builds the step that renames each non-empty data directory by appending `suffix`. Nothing is deleted. */
export function buildDataDirectoryBackupSteps(node: CassandraNode, suffix: string): readonly Step[] {
  const { member, memberConfig } = node;
  const filled = (getStorage(node)?.directories ?? []).filter(({ holds: content }) => content === "files");
  if (filled.length === 0) return [];
  const paths = filled.map(({ path }) => path);
  const rename = (from: string, to: string): RecoveryStepCommand => ({
    kind: "run",
    command: { argv: ["/bin/sh", "-c", renameScript, "sh", from, to, ...paths], runAs: memberConfig.settings.account },
    essence: paths.map((path) => `mv -T ${path}${from} ${path}${to}`).join("; "),
  });
  const common = { node: node.node, deadlineMs: fileEditTimeoutMs, preconditions: [conditions.stopped(member)] };
  const backupPattern = `*${suffix}`;
  return [
    {
      ...common,
      title: createMessage("cassandra/step.keepAside", { member, kept: backupPattern }),
      effect: rename("", suffix),
      changes: true,
      postconditions: [conditions.emptied(member)],
      undo: {
        ...common,
        kind: "by",
        title: createMessage("cassandra/step.putBack", { member, kept: backupPattern }),
        effect: rename(suffix, ""),
        postconditions: [conditions.hasData(member)],
      },
    },
  ];
}

/**
 * An awk program that replaces one exact line. It fails, so the file stays unchanged, unless that line occurs exactly
 * once.
 */
const replaceLineProgram = "$0 == word[1] { $0 = word[2]; found++ } { print } END { exit found != 1 }";

/**
 * Surrounds the `join` steps with steps that remove the node from its own seed list and restore the list afterwards.
 * Cassandra refuses to bootstrap a replacement node that lists itself as a seed.
 */
export function addSeedListRemovalSteps(node: CassandraNode, join: readonly Step[]): readonly Step[] {
  const seeds = getStorage(node)?.seeds;
  if (seeds === undefined || seeds === null || seeds.lineWithout === null) return join;
  const { member, memberConfig } = node;
  const file = memberConfig.settings.configFile;
  const write = (
    code: "step.leave-seeds" | "step.return-seeds",
    before: string,
    line: string,
  ): CommandWithConditions => ({
    title: createMessage(`cassandra/${code}`, { member, file }),
    node: node.node,
    effect: {
      kind: "run",
      command: { argv: buildRewriteFileArgv(file, replaceLineProgram, [before, line]), runAs: "root" },
      essence: `<in ${file}> ${line.trim()}`,
    },
    deadlineMs: fileEditTimeoutMs,
    preconditions: [conditions.seedsAre({ member, line: before })],
    postconditions: [conditions.seedsAre({ member, line })],
  });
  const leave = write("step.leave-seeds", seeds.line, seeds.lineWithout);
  const back = write("step.return-seeds", seeds.lineWithout, seeds.line);
  return [
    { ...leave, changes: true, undo: { ...back, kind: "by" } },
    ...join,
    {
      ...back,
      changes: true,
      undo: { kind: "needless", reason: createMessage("cassandra/no-undo.seeds", { member }) },
    },
  ];
}

/**
 * Builds the step that prevents a removed node from starting. If a reboot or an operator started it with its old data,
 * it would reclaim its tokens and resurrect deleted rows.
 */
export function buildPreventNodeStartupStep(node: CassandraNode): Step | undefined {
  if (getStorage(node) === null) return undefined;
  const { member, memberConfig } = node;
  const file = memberConfig.settings.configFile;
  const write = (change: "add to" | "remove from", program: string): RecoveryStepCommand => ({
    kind: "run",
    command: { argv: buildRewriteFileArgv(file, program, [startupBlockingConfigLine]), runAs: "root" },
    essence: `<${change} ${file}> ${startupBlockingConfigLine}`,
  });
  const common = { node: node.node, deadlineMs: fileEditTimeoutMs, preconditions: [conditions.stopped(member)] };
  return {
    ...common,
    title: createMessage("cassandra/step.bar", { member, file }),
    // Append the configuration line that blocks startup. Any existing copy, left by an earlier failed attempt to remove
    // the node, is dropped first.
    effect: write("add to", "$0 != word[1] { print } END { print word[1] }"),
    changes: true,
    postconditions: [conditions.barred(member)],
    undo: {
      ...common,
      kind: "by",
      title: createMessage("cassandra/step.unbar", { member, file }),
      effect: write("remove from", "$0 != word[1]"),
      postconditions: [conditions.notBarred(member)],
    },
  };
}
