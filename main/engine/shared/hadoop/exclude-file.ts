import { sentence, type Sentence } from "../../../../contract/i18n/message";
import { NotThere, type Probe, type Reading } from "../../../probe/probe";
import { quote } from "../../../ssh/quote";
import type { Condition, Step } from "../../engine";
import type { OfMember } from "../conditions";
import { rewriteFile } from "../rewrite-file";
import type { HadoopEngine } from "./messages";

/** The names in the file that lists the workers to be emptied; who reads it tells of it only after having read it anew. */
export function excludeFileProbe(engine: HadoopEngine, path: string): Probe<readonly string[]> {
  const file = quote([path]);
  const script = `if [ -r ${file} ]; then while read -r line || [ "$line" ]; do echo "line $line"; done <${file}; else echo closed; fi`;
  return { ask: { kind: "read", script }, parse: (text) => parseExcludeFile(engine, text) };
}

/**
 * Several names may stand on a line, and a comment behind them.
 * ```
 * line h3:9866 h4 # bad disks
 * ```
 */
function parseExcludeFile(engine: HadoopEngine, text: string): readonly string[] {
  if (/^closed$/m.test(text)) throw new NotThere(sentence(`${engine}/exclude-file-closed`));
  return [...text.matchAll(/^line (.*)$/gm)].flatMap((found) =>
    (found[1] ?? "")
      .replace(/(^|\s)#.*$/, "")
      .split(/\s+/)
      .filter((name) => name !== ""),
  );
}

/** A worker by the name that is written into the lists. */
export interface OfListed extends OfMember {
  readonly name: string;
}

/** What the list of a master calls a worker, and whom else it names. */
export interface ListRead {
  readonly own: readonly string[];
  readonly others: string;
}

/** `ways`: all that the worker may be called there. Null where the list could not be read. */
export function readList(excluded: Reading<readonly string[]> | null, ways: readonly string[]): ListRead | null {
  if (excluded?.kind !== "value") return null;
  return {
    own: excluded.value.filter((one) => ways.includes(one)),
    others: excluded.value.filter((one) => !ways.includes(one)).join(", "),
  };
}

/** The same for lists that differ in their order alone. */
export function listText(names: readonly string[]): string {
  return [...new Set(names)].toSorted().join(", ");
}

/** The conditions that the lists are held to. */
export function excludeFileChecks<S>(
  engine: HadoopEngine,
  excludedOf: (now: S, member: string) => Reading<readonly string[]> | null,
  listOf: (now: S, about: OfListed) => ListRead | null,
) {
  return {
    listRead: (now: S, { member }: OfMember): Sentence | null => {
      const excluded = excludedOf(now, member);
      if (excluded?.kind === "value") return null;
      return excluded?.reason ?? sentence(`${engine}/no-exclude-file`, { member });
    },
    listIs: (now: S, { member, names }: OfMember & { readonly names: string }): Sentence | null => {
      const excluded = excludedOf(now, member);
      if (excluded?.kind !== "value") return excluded?.reason ?? sentence(`${engine}/no-exclude-file`, { member });
      const has = listText(excluded.value);
      return has === names ? null : sentence(`${engine}/list-differs`, { member, has, names });
    },
    excluded: (now: S, { member, name }: OfListed): Sentence | null =>
      listOf(now, { member, name })?.own.includes(name) === true
        ? null
        : sentence(`${engine}/not-in-list`, { member, name }),
    notExcluded: (now: S, { member, name }: OfListed): Sentence | null =>
      listOf(now, { member, name })?.own.length === 0 ? null : sentence(`${engine}/in-list`, { member, name }),
    /** Whoever else were lost from the list, or came to it, would change its state with the worker that is meant. */
    othersKept: (now: S, { member, name, others }: OfListed & { readonly others: string }): Sentence | null =>
      listOf(now, { member, name })?.others === others
        ? null
        : sentence(`${engine}/others-changed`, { member, others }),
  };
}

interface ExcludeHolds {
  runs(member: string): Condition;
  listRead(member: string): Condition;
  excluded(facts: { readonly member: string; readonly name: string }): Condition;
  notExcluded(facts: { readonly member: string; readonly name: string }): Condition;
}

/** A master whose list is to name a worker, or no longer. */
export interface ListToEdit {
  readonly master: {
    readonly member: string;
    readonly node: string;
    readonly site: { readonly settings: { readonly excludeFile: string } };
  };
  readonly name: string;
  readonly ways: readonly string[];
  readonly othersKept: Condition;
}

const deadlineMs = 30_000;

/** Writes a worker into the list of one master (`exclude`), or takes it off (`include`). */
export function editStep(
  engine: HadoopEngine,
  holds: ExcludeHolds,
  edit: "exclude" | "include",
  { master: { member, node, site }, name, ways, othersKept }: ListToEdit,
): Step {
  const file = site.settings.excludeFile;
  const isOut = edit === "exclude";
  const argv = isOut
    ? rewrite(file, "{ print } END { for (name in named) print name }", [name])
    : rewrite(file, withoutNamed, ways);
  const written = isOut ? holds.excluded({ member, name }) : holds.notExcluded({ member, name });
  return {
    title: sentence(`${engine}/step.${edit}`, { name, file, node }),
    node,
    effect: { kind: "run", command: { argv, runAs: "root" } },
    changes: true,
    deadlineMs,
    preconditions: [holds.runs(member), holds.listRead(member), othersKept],
    postconditions: [written, othersKept],
    undo: { kind: "none", reason: sentence(`${engine}/no-undo.${isOut ? "emptying" : "returned"}`, { name }) },
  };
}

/** As Hadoop reads it: several names may stand on a line, and a comment behind them, which goes with the last of them. */
const withoutNamed = `{
  found = left = 0
  for (i = 1; i <= NF && $i !~ /^#/; i++) if ($i in named) { $i = ""; found = 1 } else if ($i != "") left = 1
  if (left || !found) print
}`;

/** Hadoop takes all of these between two names. */
function rewrite(file: string, program: string, names: readonly string[]): readonly [string, ...string[]] {
  return rewriteFile(file, `BEGIN { FS = "[ \\t\\f\\r]+"; for (at in word) named[word[at]] }\n${program}`, names);
}
