import { createMessage, type Message } from "../../../../contract/i18n/message";

/** Returns the statement without its final semicolon. */
export function trimStatement(text: string): string {
  return text.trim().replace(/\s*;$/, "");
}

/** The server enforces that nothing is changed. This refuses at once what could never pass, and what it would let through. */
export function findStatementFault(statement: string): Message | null {
  const code = statement.replace(/'(?:[^']|'')*'|"[^"]*"|`[^`]*`|--.*|\/\*(?!M?!)[^]*?\*\//g, " ");
  if (!/^[\s(]*(?:select|with|table|values)\b/i.test(code)) return createMessage("access/query.not-a-select");
  if (code.includes(";")) return createMessage("access/query.several");
  return /\binto\b|\bfor\s+(?:no\s+key\s+)?(?:update|share)\b|\block\s+in\s+share\b/i.test(code)
    ? createMessage("access/query.changes")
    : null;
}
