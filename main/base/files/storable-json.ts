import { isRecord } from "./format-version";

/**
 * JSON writes NaN and Infinity as null, which no message may have as a parameter. A rate over no time would thus make its
 * whole record unreadable, so such a parameter is stored as text.
 */
export function stringifyRecord(record: unknown): string {
  return JSON.stringify(record, (key, value: unknown) => {
    if (key !== "facts" || !isRecord(value)) return value;
    const entries = Object.entries(value).map(([name, one]) => [
      name,
      typeof one === "number" && !Number.isFinite(one) ? String(one) : one,
    ]);
    return Object.fromEntries(entries) as unknown;
  });
}

/** Returns a record as it will be read. Throws if it could not be, because one such line blocks a hash-chained log. */
export function requireReadable(record: unknown, isReadable: (stored: unknown) => boolean): unknown {
  const stored: unknown = JSON.parse(stringifyRecord(record));
  if (!isReadable(stored)) throw new Error("files/record-unreadable");
  return stored;
}
