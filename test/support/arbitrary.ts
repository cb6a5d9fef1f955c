import * as fc from "fast-check";
import type { z } from "zod";

const awkwardPieces = [
  "\r\n",
  "\r",
  "\0",
  "\u001b[31m",
  "\u200b",
  "\u2028",
  "\ud83d",
  "😀",
  "❤️",
  "故障",
  '"',
  "\\",
  " ",
  "a",
];

/** Text as people paste it, with lengths around the limits of the schemas. */
export const awkwardText = fc
  .tuple(fc.array(fc.constantFrom(...awkwardPieces), { maxLength: 6 }), fc.constantFrom(1, 1, 1, 12, 50, 300))
  .map(([pieces, count]) => pieces.join("").repeat(count));

const plainTexts = ["a", "db-1", "/srv/backups", "linux/DiskFull", "AAAA", "0".repeat(64), "02:30"];
const numbers = [0, 1, 2, 10, 60, 99.9, 1_024, 3_600_000, 86_400_000, 1_800_000_000_000];

/** Generates values of a schema. A leaf that the schema refuses is replaced by a plain one that it accepts. */
export function arbitraryOf(schema: z.ZodType): fc.Arbitrary<unknown> {
  const { def } = schema._zod;
  const accepts = (value: unknown): boolean => schema.safeParse(value).success;
  switch (def.type) {
    case "object":
      return fc.record(Object.fromEntries(Object.entries(def.shape).map(([name, one]) => [name, arbitraryOf(one)])));
    case "array":
      return fc.array(arbitraryOf(def.element), { minLength: accepts([]) ? 0 : 1, maxLength: 2 });
    case "tuple":
      return fc.tuple(...def.items.map(arbitraryOf));
    case "record":
      if (!accepts({}))
        return fc.record(Object.fromEntries(def.keyType.options.map((key) => [key, arbitraryOf(def.valueType)])));
      return fc.dictionary(arbitraryOf(def.keyType), arbitraryOf(def.valueType), { maxKeys: 2, noNullPrototype: true });
    case "union":
      return fc.oneof(...def.options.map(arbitraryOf));
    case "optional":
    case "default":
      return fc.option(arbitraryOf(def.innerType), { nil: undefined });
    case "nullable":
      return fc.option(arbitraryOf(def.innerType));
    case "readonly":
    case "catch":
      return arbitraryOf(def.innerType);
    case "pipe":
      return arbitraryOf(def.in);
    case "enum":
      return fc.constantFrom(...Object.values(def.entries));
    case "literal":
      return fc.constantFrom(...def.values);
    case "boolean":
      return fc.boolean();
    case "null":
      return fc.constant(null);
    case "number":
      return fc.constantFrom(...numbers.filter(accepts));
    case "string":
    case "template_literal":
    case "custom":
    case "unknown":
      return awkwardText.map((text) => [text, ...plainTexts].find(accepts));
    default:
      throw new Error(`no generator for a schema of type ${def.type}`);
  }
}
