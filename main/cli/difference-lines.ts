import type { ImportPreview, ImportProblem } from "../../contract/model/hosts";
import type { Login } from "../../contract/model/inventory";
import { sentence, type Sentence } from "../../contract/i18n/message";
import { visible } from "../../contract/logic/visible";

type Tell = (one: Sentence) => string;

/**
 * Formats an import preview like a diff: `+` added, `~` changed, `-` removed, `=` retained, `!` unreadable, `?`
 * ignored.
 */
export function differenceLines(preview: ImportPreview, tell: Tell): readonly string[] {
  const { added, changed, gone, unchangedCount, unreadable, notTaken } = preview;
  const shown = (value: string | null): string => (value === null || value === "" ? "-" : value);
  const lines = [
    ...unreadable.map((one) => `! ${placed(one, tell)}`),
    ...notTaken.map((one) => `? ${placed(one, tell)}`),
    ...added.map(({ name, login }) => `+ ${name}: ${shownLogin(login)}`),
    ...changed.map(({ host, changes }) => {
      const all = changes.map(({ field, before, after }) => `${field} ${shown(before)} -> ${shown(after)}`);
      return `~ ${host.name}: ${all.join("; ")}`;
    }),
    ...gone.map(({ host, kept }) => (kept === null ? `- ${host.name}` : `= ${host.name}: ${tell(kept)}`)),
  ];
  const counts = sentence("cli/import-counts", {
    added: added.length,
    changed: changed.length,
    gone: gone.filter(({ kept }) => kept === null).length,
    unchanged: unchangedCount,
    unreadable: unreadable.length,
  });
  return [...lines.map((line) => visible(line.replaceAll("\n", "\\n"))), tell(counts)];
}

/** Describes the detected format and encoding, and how the table's columns were interpreted. */
export function describeReading(
  { format, encoding, columns, added, unchangedCount }: ImportPreview,
  tell: Tell,
): readonly string[] {
  // If there is no encoding, column or host, the file could not be opened.
  if (encoding === null && columns.length + added.length + unchangedCount === 0) return [];
  const meanings = columns.flatMap(({ heading, meaning, example }, index) =>
    heading === "" && example === "" ? [] : [`${heading || index + 1}=${meaning}`],
  );
  return [
    tell(sentence("cli/import-read-as", { format: encoding === null ? format : `${format}, ${encoding}` })),
    ...(meanings.length === 0 ? [] : [tell(sentence("cli/import-columns", { columns: meanings.join(", ") }))]),
  ];
}

function placed({ file, line, what }: ImportProblem, tell: Tell): string {
  return `${file}${line === null ? "" : `:${line}`}: ${tell(what)}`;
}

function shownLogin({ host, user, port, identityFile, jump }: Login): string {
  return [
    `${user === undefined ? "" : `${user}@`}${port === undefined ? host : `${host.includes(":") ? `[${host}]` : host}:${port}`}`,
    ...(identityFile === undefined ? [] : [`-i ${identityFile}`]),
    ...(jump === undefined ? [] : [`-J ${jump}`]),
  ].join(" ");
}
