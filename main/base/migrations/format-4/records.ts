// Imports the JSON files that keep their content. A list with an entry for each cluster becomes one record for each.
import { z } from "zod";
import { groupBy } from "../../../../contract/logic/lists";
import { plainDocuments } from "./file-names";
import { parseFileKey, type ImportedFile, type ImportedRecord, type JsonFiles } from "./json-files";

const memoriesSchema = z.array(z.object({ clusterId: z.string(), value: z.unknown() }));
const leadersSchema = z.array(z.object({ clusterId: z.string(), leader: z.unknown(), readiness: z.unknown() }));
const resultsSchema = z.array(z.looseObject({ result: z.looseObject({ clusterId: z.string() }) }));
const followedSchema = z.array(z.object({ clusterId: z.string(), node: z.string(), atMs: z.number() }));
const documentSchema = z.union([z.array(z.unknown()), z.looseObject({})]);

/** A later record replaces an earlier one with the same kind and key. */
export function importRecords(files: JsonFiles): readonly ImportedRecord[] {
  const leaders = files.read("leaders.json", leadersSchema);
  const results = files.readDerived("readiness-results.json", resultsSchema);
  const followed = files.readDerived("followed.json", followedSchema);
  return [
    ...plainDocuments.flatMap((kind) =>
      toRecords(files.read(`${kind}.json`, documentSchema), kind, (all) => [["", all]]),
    ),
    ...toRecords(leaders, "failover-readiness", (all) => all.map((one) => [one.clusterId, one.readiness])),
    // The last leader was kept here before engines had a memory.
    ...toRecords(leaders, "engine-memory", (all) => all.map((one) => [one.clusterId, one.leader])),
    ...["engine-memory", "events", "ports"].flatMap((kind) =>
      toRecords(files.read(`${kind}.json`, memoriesSchema), kind, (all) =>
        all.map((one) => [one.clusterId, one.value]),
      ),
    ),
    ...toRecords(results, "readiness", (all) => all.map((one) => [one.result.clusterId, one])),
    ...toRecords(followed, "followed", (all) =>
      groupBy(all, (one) => one.clusterId).map((own) => [
        own[0].clusterId,
        Object.fromEntries(own.map(({ node, atMs }) => [node, atMs])),
      ]),
    ),
    ...files.listFolder("fingerprints").flatMap((name) => importFile(files, name, "fingerprints")),
    ...files
      .listFolder("comparisons")
      .flatMap((name) => importFile(files, name, name.endsWith(".data.json") ? "compared-data" : "compared-settings")),
  ];
}

function importFile(files: JsonFiles, name: string, kind: string): readonly ImportedRecord[] {
  return toRecords(files.readDerived(name, documentSchema.nullable()), kind, (value) => [[parseFileKey(name), value]]);
}

export function toRecords<T>(
  file: ImportedFile<T> | null,
  kind: string,
  split: (content: T) => readonly (readonly [key: string, value: unknown])[],
): readonly ImportedRecord[] {
  return file === null ? [] : split(file.value).map(([key, value]) => ({ ...file, kind, key, value }));
}
