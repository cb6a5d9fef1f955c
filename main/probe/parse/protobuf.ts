import type { ProtobufFields } from "../probe";

/**
 * The fields of a decoded protobuf message, by field number. Varints are numbers, and all other values are raw bytes.
 */
export type DecodedProtobufFields = ReadonlyMap<number, number | Buffer>;

export function encodeProtobufFields(fields: ProtobufFields): Buffer {
  return Buffer.concat(
    Object.entries(fields).flatMap(([name, value]: readonly [string, ProtobufFields[number]]) => {
      const field = Number(name);
      if (typeof value === "number") return [encodeVarint(field * 8), encodeVarint(value)];
      return [
        encodeVarint(field * 8 + 2),
        addLengthPrefix(typeof value === "string" ? Buffer.from(value) : encodeProtobufFields(value)),
      ];
    }),
  );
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
