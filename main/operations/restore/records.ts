// The records in which a host reports on a copy or a search.

/** Each line that a program reported, as its kind followed by its fields. */
export type Records = readonly (readonly string[])[];

export function parseRecords(text: string): Records {
  return text.split("\n").map((line) => line.split("\t"));
}

export function listRecords(records: Records, kind: string): Records {
  return records.filter(([own]) => own === kind).map((fields) => fields.slice(1));
}

export function findRecord(records: Records, kind: string): readonly string[] | undefined {
  return listRecords(records, kind).at(-1);
}
