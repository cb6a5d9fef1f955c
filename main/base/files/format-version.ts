/** The format of the data directory that this version reads and writes. Each increase has a migration. */
export const currentFormatVersion = 4;

/** Returns the `format` of a JSON object, or 0 if it has none. */
export function readFormatVersion(value: unknown): number {
  return isRecord(value) && typeof value["format"] === "number" ? value["format"] : 0;
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
