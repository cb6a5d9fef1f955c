import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Effect, Operation, Step } from "../../engine";
import { rewriteFile } from "../../shared/rewrite-file";
import type { Node } from "../snapshot";
import { barringLine, type Storage } from "../storage";
import { holds } from "./judges";

const editMs = 30_000;

const storageOf = ({ readings: { storage } }: Node): Storage | null =>
  storage.kind === "value" ? storage.value : null;

/**
 * Lists the reasons why a node cannot be started with empty data directories. Uses the storage probe, which runs only
 * for recoveries.
 */
export function storageObjections(node: Node, neededBytes: number | null): readonly Sentence[] {
  const { member, site, readings } = node;
  if (readings.storage.kind !== "value") return [readings.storage.reason];
  const { directories, seeds, isBarred } = readings.storage.value;
  const availableBytes = directories[0]?.availableBytes ?? null;
  return [
    ...(isBarred ? [sentence("cassandra/is-barred", { member })] : []),
    ...directories.flatMap(({ path, holds: content, isDiskOrLink }): readonly Sentence[] => {
      if (!path.startsWith("/")) return [sentence("cassandra/directory-untold", { member, path })];
      if (content === "closed") return [sentence("cassandra/directory-closed", { member, path })];
      return content === "files" && isDiskOrLink ? [sentence("cassandra/directory-is-disk", { member, path })] : [];
    }),
    ...(neededBytes !== null && availableBytes !== null && availableBytes < neededBytes
      ? [sentence("cassandra/no-room", { member, availableBytes, neededBytes })]
      : []),
    ...(seeds?.namesItself === true && seeds.lineWithout === null
      ? [sentence("cassandra/only-seed", { member, file: site.settings.configFile })]
      : []),
  ];
}

export function hasRoomRead(node: Node): boolean {
  return (storageOf(node)?.directories[0]?.availableBytes ?? null) !== null;
}

/**
 * Returns an unused suffix for renamed directories. Earlier suffixes may be taken, because a failed replacement also
 * leaves files behind.
 */
export function keptSuffix(node: Node): string {
  return `.kept-${(storageOf(node)?.lastKept ?? 0) + 1}`;
}

/**
 * Renames all directories or none: if one rename fails, the earlier renames are reverted. An empty directory at the
 * destination is removed first.
 */
const renameScript = `from=$1 to=$2 renamed=0; shift 2
for one; do [ ! -e "$one$to" ] || rmdir "$one$to" || exit 1; done
for one; do mv -T "$one$from" "$one$to" || break; renamed=$((renamed + 1)); done
[ "$renamed" = $# ] && exit
for one; do [ "$renamed" = 0 ] && break; mv -T "$one$to" "$one$from"; renamed=$((renamed - 1)); done
exit 1`;

/** Builds the step that renames each non-empty data directory by appending `suffix`. Nothing is deleted. */
export function keepAside(node: Node, suffix: string): readonly Step[] {
  const { member, site } = node;
  const filled = (storageOf(node)?.directories ?? []).filter(({ holds: content }) => content === "files");
  if (filled.length === 0) return [];
  const paths = filled.map(({ path }) => path);
  const rename = (from: string, to: string): Effect => ({
    kind: "run",
    command: { argv: ["/bin/sh", "-c", renameScript, "sh", from, to, ...paths], runAs: site.settings.account },
  });
  const common = { node: node.node, deadlineMs: editMs, preconditions: [holds.stopped(member)] };
  const kept = `*${suffix}`;
  return [
    {
      ...common,
      title: sentence("cassandra/step.keepAside", { member, kept }),
      effect: rename("", suffix),
      changes: true,
      postconditions: [holds.emptied(member)],
      undo: {
        ...common,
        kind: "by",
        title: sentence("cassandra/step.putBack", { member, kept }),
        effect: rename(suffix, ""),
        postconditions: [holds.hasData(member)],
      },
    },
  ];
}

/**
 * An awk program that replaces one exact line. It fails, so the file stays unchanged, unless that line occurs exactly
 * once.
 */
const changeLine = "$0 == word[1] { $0 = word[2]; found++ } { print } END { exit found != 1 }";

/**
 * Removes the node from its own seed list until it has joined, because a seed does not bootstrap and Cassandra refuses
 * to start a replacement that is a seed. The other nodes' seed lists are unchanged.
 */
export function besideSeeds(node: Node, join: readonly Step[]): readonly Step[] {
  const seeds = storageOf(node)?.seeds;
  if (seeds === undefined || seeds === null || seeds.lineWithout === null) return join;
  const { member, site } = node;
  const file = site.settings.configFile;
  const write = (code: "step.leave-seeds" | "step.return-seeds", before: string, line: string): Operation => ({
    title: sentence(`cassandra/${code}`, { member, file }),
    node: node.node,
    effect: {
      kind: "run",
      command: { argv: rewriteFile(file, changeLine, [before, line]), runAs: "root" },
    },
    deadlineMs: editMs,
    preconditions: [holds.seedsAre({ member, line: before })],
    postconditions: [holds.seedsAre({ member, line })],
  });
  const leave = write("step.leave-seeds", seeds.line, seeds.lineWithout);
  const back = write("step.return-seeds", seeds.lineWithout, seeds.line);
  return [
    { ...leave, changes: true, undo: { ...back, kind: "by" } },
    ...join,
    { ...back, changes: true, undo: { kind: "needless", reason: sentence("cassandra/no-undo.seeds", { member }) } },
  ];
}

/**
 * Builds the step that prevents a removed node from starting. If a reboot or an operator started it with its old data,
 * it would reclaim its tokens and resurrect deleted rows.
 */
export function barredStep(node: Node): Step | undefined {
  if (storageOf(node) === null) return undefined;
  const { member, site } = node;
  const file = site.settings.configFile;
  const write = (program: string): Effect => ({
    kind: "run",
    command: { argv: rewriteFile(file, program, [barringLine]), runAs: "root" },
  });
  const common = { node: node.node, deadlineMs: editMs, preconditions: [holds.stopped(member)] };
  return {
    ...common,
    title: sentence("cassandra/step.bar", { member, file }),
    // Avoid a duplicate, because an earlier failed removal may have added the line already.
    effect: write("$0 != word[1] { print } END { print word[1] }"),
    changes: true,
    postconditions: [holds.barred(member)],
    undo: {
      ...common,
      kind: "by",
      title: sentence("cassandra/step.unbar", { member, file }),
      effect: write("$0 != word[1]"),
      postconditions: [holds.notBarred(member)],
    },
  };
}
