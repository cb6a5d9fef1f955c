// Compares the schemas of two releases, so that the requests that change a cluster are covered without being sent.
import { z } from "zod";

/** Lists what the writer may send and the reader would reject. `countsIgnored` adds the keys that it would drop in silence. */
export function listDifferences(writer, reader, countsIgnored = false) {
  const convert = (schema) => z.toJSONSchema(schema, { unrepresentable: "any", io: "input" });
  const listVariants = (schema) => (schema.anyOf ?? schema.oneOf)?.flatMap(listVariants) ?? [schema];
  const listValues = (schema) => schema.enum ?? ("const" in schema ? [schema.const] : undefined);

  function compare(written, read, path) {
    return listVariants(written).flatMap((variant) => {
      const attempts = listVariants(read).map((other) => compareVariants(variant, other, path));
      return attempts.toSorted((one, other) => one.length - other.length)[0];
    });
  }

  function compareVariants(written, read, path) {
    if (read.type === undefined) return [];
    if ([written.type].flat().some((type) => ![read.type].flat().includes(type))) return [`${path} has another type`];
    if (listValues(read) !== undefined) {
      const unknown = (listValues(written) ?? ["anything"]).filter((value) => !listValues(read).includes(value));
      return unknown.map((value) => `${path} may be ${value}`);
    }
    const missing = (read.required ?? []).filter((key) => !written.required?.includes(key));
    const nested = ["items", "additionalProperties"].filter((part) => written[part] && read[part]);
    return [
      ...missing.map((key) => `${path}.${key} may be missing`),
      ...nested.flatMap((part) => compare(written[part], read[part], `${path}[]`)),
      ...Object.entries(written.properties ?? {}).flatMap(([key, schema]) => {
        if (read.properties?.[key] !== undefined) return compare(schema, read.properties[key], `${path}.${key}`);
        if (read.additionalProperties === false) return `${path}.${key} is refused`;
        return countsIgnored ? `${path}.${key} is ignored` : [];
      }),
    ];
  }

  return [...new Set(compare(convert(writer), convert(reader), ""))];
}
