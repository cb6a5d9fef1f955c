import { createHash } from "node:crypto";

/**
 * Formats the JSON report. `sha256` is the digest of the UTF-8 text of `report` exactly as written in the file, without
 * added whitespace.
 */
export function formatJsonReport(report: object): string {
  const body = JSON.stringify(report);
  return `{"sha256":"${createHash("sha256").update(body).digest("hex")}","report":${body}}\n`;
}
