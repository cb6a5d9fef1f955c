import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Effect, Operation, Step } from "../../engine";
import { rewriteFile } from "../../shared/rewrite-file";
import type { Node } from "../snapshot";
import { barringLine, type Storage } from "../storage";
import { holds } from "./judges";

const editMs = 30_000;

const storageOf = ({ readings: { storage } }: Node): Storage | null =>
  storage.kind === "value" ? storage.value : null;

/** Why a node cannot be started empty; only its own host tells, and only a recovery asks it. */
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

/** A name that nothing has yet: a replacement that did not join left files too, and is begun anew. */
export function keptSuffix(node: Node): string {
  return `.kept-${(storageOf(node)?.lastKept ?? 0) + 1}`;
}

/** All of them, or none: where one cannot be renamed, those before it get their names back. An empty directory stands in nobody's way. */
const renameScript = `from=$1 to=$2 renamed=0; shift 2
for one; do [ ! -e "$one$to" ] || rmdir "$one$to" || exit 1; done
for one; do mv -T "$one$from" "$one$to" || break; renamed=$((renamed + 1)); done
[ "$renamed" = $# ] && exit
for one; do [ "$renamed" = 0 ] && break; mv -T "$one$to" "$one$from"; renamed=$((renamed - 1)); done
exit 1`;

/** Nothing is deleted: each directory that has something in it gets another name beside the old one. */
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

/** The one line that reads so is written anew, and nothing else of the file; where it does not stand there once, nothing is. */
const changeLine = "$0 == word[1] { $0 = word[2]; found++ } { print } END { exit found != 1 }";

/**
 * A seed takes no rows when it joins, and Cassandra does not start a replacement that is one: so the node is no seed to itself until it has
 * joined. The others go on naming it.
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

/** A removed node that is started with its old data, by a boot or a colleague, takes its tokens back and brings deleted rows with it. */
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
    // One that was barred by a removal that failed has the line already.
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
