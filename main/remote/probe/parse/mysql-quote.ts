/** Quotes a string literal. Evenkeel's sessions clear `sql_mode`, so a backslash is always an escape character. */
export function quoteMysqlString(text: string): string {
  return `'${text.replaceAll("\\", "\\\\").replaceAll("'", "''")}'`;
}

export function quoteMysqlIdentifier(name: string): string {
  return `\`${name.replaceAll("`", "``")}\``;
}
