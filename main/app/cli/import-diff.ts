import type { ImportPreview, ImportProblem } from "../../../contract/model/hosts";
import type { Login } from "../../../contract/model/inventory";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";

type MessageFormatter = (one: Message) => string;

/**
 * Formats an import preview like a diff: `+` added, `~` changed, `-` removed, `=` retained, `!` unreadable, `?`
 * ignored.
 */
export function formatImportDiff(preview: ImportPreview, translate: MessageFormatter): readonly string[] {
  const { added, changed, gone, unchangedCount, unreadable, notTaken } = preview;
  const formatOrDash = (value: string | null): string => (value === null || value === "" ? "-" : value);
  const lines = [
    ...unreadable.map((one) => `! ${formatImportProblem(one, translate)}`),
    ...notTaken.map((one) => `? ${formatImportProblem(one, translate)}`),
    ...added.map(({ name, login }) => `+ ${name}: ${formatLogin(login)}`),
    ...changed.map(({ host, changes }) => {
      const all = changes.map(
        ({ field, before, after }) => `${field} ${formatOrDash(before)} -> ${formatOrDash(after)}`,
      );
      return `~ ${host.name}: ${all.join("; ")}`;
    }),
    ...gone.map(({ host, kept }) => (kept === null ? `- ${host.name}` : `= ${host.name}: ${translate(kept)}`)),
  ];
  const counts = createMessage("cli/import-counts", {
    added: added.length,
    changed: changed.length,
    gone: gone.filter(({ kept }) => kept === null).length,
    unchanged: unchangedCount,
    unreadable: unreadable.length,
  });
  return [...lines.map((line) => escapeInvisibleChars(line.replaceAll("\n", "\\n"))), translate(counts)];
}

/** Describes the detected format and encoding, and how the table's columns were interpreted. */
export function describeImportFormat(
  { format, encoding, columns, added, unchangedCount }: ImportPreview,
  translate: MessageFormatter,
): readonly string[] {
  // Return no description if the file could not be opened. The preview of such a file has no encoding, columns or
  // hosts.
  if (encoding === null && columns.length + added.length + unchangedCount === 0) return [];
  const meanings = columns.flatMap(({ heading, meaning, example }, index) =>
    heading === "" && example === "" ? [] : [`${heading || index + 1}=${meaning}`],
  );
  return [
    translate(createMessage("cli/import-read-as", { format: encoding === null ? format : `${format}, ${encoding}` })),
    ...(meanings.length === 0
      ? []
      : [translate(createMessage("cli/import-columns", { columns: meanings.join(", ") }))]),
  ];
}

function formatImportProblem({ file, line, what }: ImportProblem, translate: MessageFormatter): string {
  return `${file}${line === null ? "" : `:${line}`}: ${translate(what)}`;
}

function formatLogin({ host, user, port, identityFile, jump }: Login): string {
  return [
    `${user === undefined ? "" : `${user}@`}${port === undefined ? host : `${host.includes(":") ? `[${host}]` : host}:${port}`}`,
    ...(identityFile === undefined ? [] : [`-i ${identityFile}`]),
    ...(jump === undefined ? [] : [`-J ${jump}`]),
  ].join(" ");
}
