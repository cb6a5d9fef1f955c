/**
 * A protobuf message keyed by field number. Each value is a number (also used for booleans), a string, a nested
 * message, or a list for a repeated field.
 */
export interface ProtobufFields {
  readonly [field: number]: ProtobufValue | readonly ProtobufValue[];
}
type ProtobufValue = number | string | ProtobufFields;

/**
 * The fields of a decoded protobuf message, by field number. Varints are numbers, and all other values are raw bytes.
 */
export type DecodedProtobufFields = ReadonlyMap<number, number | Buffer>;

export function encodeProtobufFields(fields: ProtobufFields): Buffer {
  return Buffer.concat(
    Object.entries(fields).flatMap(([field, values]: readonly [string, ProtobufFields[number]]) =>
      [values].flat().flatMap((value) => encodeField(Number(field), value)),
    ),
  );
}

function encodeField(field: number, value: ProtobufValue): readonly Buffer[] {
  if (typeof value === "number") return [encodeVarint(field * 8), encodeVarint(value)];
  const bytes = typeof value === "string" ? Buffer.from(value) : encodeProtobufFields(value);
  return [encodeVarint(field * 8 + 2), addLengthPrefix(bytes)];
}

/** Prefixes the bytes with their length as a varint. */
export function addLengthPrefix(bytes: Buffer): Buffer {
  return Buffer.concat([encodeVarint(bytes.length), bytes]);
}

function encodeVarint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = value;
  for (; rest > 127; rest = Math.floor(rest / 128)) bytes.push((rest % 128) + 128);
  return Buffer.from([...bytes, rest]);
}

/**
 * Splits a buffer into its leading length-prefixed value and the remaining bytes. Throws RangeError if the buffer is
 * truncated.
 */
export function readLengthPrefixed(bytes: Buffer): { readonly inside: Buffer; readonly after: Buffer } {
  const reader = createByteReader(bytes);
  return { inside: reader.take(reader.number()), after: reader.take(reader.left()) };
}

/**
 * Decodes a protobuf message. If a field is repeated, the last value wins. Throws RangeError if the bytes are not a
 * valid message.
 */
export function decodeProtobufFields(bytes: Buffer): DecodedProtobufFields {
  const reader = createByteReader(bytes);
  const fields = new Map<number, number | Buffer>();
  while (reader.left() > 0) {
    const tag = reader.number();
    fields.set(Math.floor(tag / 8), readFieldValue(reader, tag % 8));
  }
  return fields;
}

/**
 * Names the fields to read from a message, each with its number and type. A function converts a text.
 * A repeated field must not be packed.
 */
export interface ProtobufShape {
  readonly [name: string]: readonly [field: number, type: ScalarType | ProtobufShape, repeated?: "repeated"];
}
type ScalarType = "number" | "flag" | "text" | ((text: string) => string);

/** Decodes the fields that the shape names and skips the others. Throws RangeError if a field has another type. */
export function decodeProtobufMessage(bytes: Buffer, shape: ProtobufShape): Readonly<Record<string, unknown>> {
  const wanted = Object.entries(shape);
  const message: Record<string, unknown> = {};
  for (const [name, [, , repeated]] of wanted) if (repeated) message[name] = [];
  const reader = createByteReader(bytes);
  while (reader.left() > 0) {
    const tag = reader.number();
    const raw = readFieldValue(reader, tag % 8);
    const found = wanted.find(([, [field]]) => field === Math.floor(tag / 8));
    if (found === undefined) continue;
    const [name, [, type]] = found;
    const list = message[name];
    if (Array.isArray(list)) list.push(convertValue(name, raw, type));
    else message[name] = convertValue(name, raw, type);
  }
  return message;
}

function convertValue(name: string, raw: number | Buffer, type: ScalarType | ProtobufShape): unknown {
  const isVarint = type === "number" || type === "flag";
  if (isVarint !== (typeof raw === "number")) throw new RangeError(`the field ${name} has another type`);
  if (typeof raw === "number") return type === "flag" ? raw !== 0 : raw;
  if (typeof type === "object") return decodeProtobufMessage(raw, type);
  return typeof type === "function" ? type(raw.toString()) : raw.toString();
}

function readFieldValue(reader: Reader, kind: number): number | Buffer {
  switch (kind) {
    case 0:
      return reader.number();
    case 1:
      return reader.take(8);
    case 2:
      return reader.take(reader.number());
    case 5:
      return reader.take(4);
    default:
      throw new RangeError(`a field of the unknown kind ${kind}`);
  }
}

interface Reader {
  /** Reads a varint. A negative number takes ten bytes; it is consumed correctly, but the returned value is wrong. */
  number(): number;
  take(length: number): Buffer;
  left(): number;
}

function createByteReader(bytes: Buffer): Reader {
  let at = 0;
  const take = (length: number): Buffer => {
    if (at + length > bytes.length) throw new RangeError("the message ends too early");
    at += length;
    return bytes.subarray(at - length, at);
  };
  return {
    take,
    left: () => bytes.length - at,
    number: () => {
      let value = 0;
      for (let byteIndex = 0; byteIndex < 10; byteIndex++) {
        const byte = take(1).readUInt8();
        value += (byte % 128) * 128 ** byteIndex;
        if (byte < 128) return value;
      }
      throw new RangeError("a number of more than ten bytes");
    },
  };
}
