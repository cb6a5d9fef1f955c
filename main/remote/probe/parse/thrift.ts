// Thrift's binary protocol, without generated code. A struct is keyed by its field IDs.

export type ThriftValue = boolean | number | Buffer | readonly ThriftValue[] | ThriftStruct;
export interface ThriftStruct {
  readonly [id: number]: ThriftValue | undefined;
}

/** A number is sent as an i32. */
export interface ThriftArguments {
  readonly [id: number]: number | string | Buffer | ThriftArguments;
}

const types = {
  stop: 0,
  bool: 2,
  byte: 3,
  double: 4,
  i16: 6,
  i32: 8,
  i64: 10,
  text: 11,
  struct: 12,
  map: 13,
  set: 14,
  list: 15,
} as const;
const version = 0x80_01;
const messageTypes = { call: 1, exception: 3 } as const;
const maxDepth = 32;

export function prefixWithLength(bytes: Buffer): Buffer {
  return Buffer.concat([encodeInt32(bytes.length), bytes]);
}

function encodeInt32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function encodeStruct(fields: ThriftArguments): Buffer {
  const parts = (Object.entries(fields) as [string, ThriftArguments[number]][]).flatMap(([id, value]) => {
    const head = (type: number): Buffer => Buffer.from([type, 0, Number(id)]);
    if (typeof value === "number") return [head(types.i32), encodeInt32(value)];
    if (typeof value === "string" || Buffer.isBuffer(value))
      return [head(types.text), prefixWithLength(Buffer.from(value))];
    return [head(types.struct), encodeStruct(value)];
  });
  return Buffer.concat([...parts, Buffer.from([types.stop])]);
}

export function encodeThriftCall(method: string, args: ThriftArguments): Buffer {
  const head = encodeInt32((version << 16) | messageTypes.call);
  return Buffer.concat([head, prefixWithLength(Buffer.from(method)), encodeInt32(1), encodeStruct(args)]);
}

export interface ThriftReply {
  /** True if the server could not run the method. Field 1 of `result` then has the reason. */
  readonly isException: boolean;
  /** Field 0 has the return value. Any other field is one of the method's declared exceptions. */
  readonly result: ThriftStruct;
}

/** Throws RangeError if the bytes end too early, and TypeError if they are no Thrift message. */
export function decodeThriftReply(bytes: Buffer): ThriftReply {
  if (bytes.readUInt16BE() !== version) throw new TypeError("the response is not in Thrift's binary protocol");
  const cursor = { bytes, at: 4 };
  readValue(cursor, types.text, 0);
  readValue(cursor, types.i32, 0);
  return { isException: bytes[3] === messageTypes.exception, result: readStruct(cursor, 0) };
}

interface Cursor {
  readonly bytes: Buffer;
  at: number;
}

function take(cursor: Cursor, length: number): Buffer {
  if (length < 0) throw new TypeError("a length is negative");
  if (cursor.at + length > cursor.bytes.length) throw new RangeError("the message ends too early");
  cursor.at += length;
  return cursor.bytes.subarray(cursor.at - length, cursor.at);
}

function readStruct(cursor: Cursor, depth: number): ThriftStruct {
  const fields: Record<number, ThriftValue> = {};
  for (let type = take(cursor, 1).readUInt8(); type !== types.stop; type = take(cursor, 1).readUInt8())
    fields[take(cursor, 2).readInt16BE()] = readValue(cursor, type, depth + 1);
  return fields;
}

/** A map is returned as a list of its keys and values in turn. */
function readElements(cursor: Cursor, typeCount: 1 | 2, depth: number): readonly ThriftValue[] {
  const elementTypes = [...take(cursor, typeCount)];
  const elements: ThriftValue[] = [];
  for (let left = take(cursor, 4).readInt32BE(); left > 0; left -= 1)
    for (const type of elementTypes) elements.push(readValue(cursor, type, depth + 1));
  return elements;
}

function readValue(cursor: Cursor, type: number, depth: number): ThriftValue {
  if (depth > maxDepth) throw new TypeError("the message is nested too deeply");
  switch (type) {
    case types.bool:
      return take(cursor, 1).readUInt8() !== 0;
    case types.byte:
      return take(cursor, 1).readInt8();
    case types.double:
      return take(cursor, 8).readDoubleBE();
    case types.i16:
      return take(cursor, 2).readInt16BE();
    case types.i32:
      return take(cursor, 4).readInt32BE();
    case types.i64:
      return Number(take(cursor, 8).readBigInt64BE());
    case types.text:
      return take(cursor, take(cursor, 4).readInt32BE());
    case types.struct:
      return readStruct(cursor, depth);
    case types.map:
      return readElements(cursor, 2, depth);
    case types.set:
    case types.list:
      return readElements(cursor, 1, depth);
    default:
      throw new TypeError(`${type} is no Thrift type`);
  }
}

/** These three return an empty value for a field that is absent, because most of Hive's fields are optional. */
export function asStruct(value: ThriftValue | undefined): ThriftStruct {
  return typeof value === "object" && !Array.isArray(value) && !Buffer.isBuffer(value) ? value : {};
}

export function asList(value: ThriftValue | undefined): readonly ThriftValue[] {
  return Array.isArray(value) ? (value as readonly ThriftValue[]) : [];
}

export function asText(value: ThriftValue | undefined): string {
  return Buffer.isBuffer(value) ? value.toString("utf8") : "";
}
