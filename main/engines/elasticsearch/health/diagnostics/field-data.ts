import { listEntries } from "../../reading/response";
import { readOwnNode } from "../../reading/node";

export interface FieldDataUse {
  readonly bytes: number;
  readonly largest: { readonly index: string; readonly field: string; readonly fieldBytes: number } | undefined;
}

export const fieldDataPath = "/_nodes/_local/stats/indices/fielddata?level=indices&fields=*";

/**
 * ```
 * {"nodes":{"ZkwM…":{"indices":{"fielddata":{"memory_size_in_bytes":122683392},
 *   "indices":{"logs":{"fielddata":{"fields":{"message":{"memory_size_in_bytes":122683392}}}}}}}}}
 * ```
 */
export function parseFieldDataUse(text: string): FieldDataUse {
  const statistics = readOwnNode("the field data", text)[1].object("indices");
  const fields = listEntries(statistics.objectOrNull("indices")).flatMap(([index, one]) =>
    listEntries(one.objectOrNull("fielddata")?.objectOrNull("fields")).map(([field, size]) => {
      return { index, field, fieldBytes: size.count("memory_size_in_bytes") };
    }),
  );
  return {
    bytes: statistics.object("fielddata").count("memory_size_in_bytes"),
    largest: fields.toSorted((one, other) => other.fieldBytes - one.fieldBytes)[0],
  };
}
