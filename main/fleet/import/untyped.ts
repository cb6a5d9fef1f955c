// Reads documents whose shape another program decides. A value of an unexpected type counts as missing.
import { XMLParser, XMLValidator } from "fast-xml-parser";

export type Fields = Readonly<Record<string, unknown>>;

export function toFields(value: unknown): Fields {
  return typeof value === "object" && value !== null ? (value as Fields) : {};
}

export function toText(value: unknown): string {
  return typeof value === "string" || typeof value === "number" ? String(value).trim() : "";
}

/** A single value counts as a list of one, which is how the XML parser returns an element without siblings. */
export function toList(value: unknown): readonly Fields[] {
  return [value ?? []].flat().map(toFields);
}

/** Attributes and child elements both become fields. Throws SyntaxError, also for a document that defines entities. */
export function parseXml(text: string): Fields {
  // oxlint-disable-next-line typescript/no-deprecated -- the replacement is a separate package
  if (text.includes("<!DOCTYPE") || XMLValidator.validate(text.trimStart()) !== true)
    throw new SyntaxError("invalid XML");
  const parser = new XMLParser({
    ignoreAttributes: false,
    attributeNamePrefix: "",
    removeNSPrefix: true,
    parseTagValue: false,
    // oxlint-disable-next-line typescript/no-deprecated -- the replacement is a separate package
    htmlEntities: true,
  });
  try {
    return toFields(parser.parse(text));
  } catch (error) {
    throw new SyntaxError("invalid XML", { cause: error });
  }
}
