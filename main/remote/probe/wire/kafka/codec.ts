import messages from "./messages.json" with { type: "json" };

/**
 * The name of a Kafka request defined in `messages.json`, which `tools/setup/kafka-messages.mjs` generates from Kafka's
 * own message definitions. This module encodes and decodes messages from those definitions, with no per-message code.
 * Byte fields are represented as base64 strings, so every message is plain JSON.
 */
export type KafkaRequestName = keyof typeof messages;
export type KafkaMessageFields = Readonly<Record<string, unknown>>;

type Range = readonly number[];
interface Field {
  readonly name: string;
  readonly type: string;
  readonly versions: Range;
  readonly nullable?: Range;
  readonly tag?: number;
  readonly tagged?: Range;
  readonly default?: unknown;
  readonly fields?: readonly Field[];
}
interface Definition {
  readonly key: number;
  readonly versions: Range;
  /**
   * The first version of this message that uses Kafka's "flexible" encoding, in which lengths are varints and structs
   * end with tagged fields.
   */
  readonly flexible: number;
  readonly request: readonly Field[];
  readonly response: readonly Field[];
}

const getDefinition = (name: KafkaRequestName): Definition => messages[name];

/** Returns a request's API key and the oldest and newest versions that this codec supports. */
export function getSupportedApiVersions(name: KafkaRequestName): {
  readonly key: number;
  readonly min: number;
  readonly max: number;
} {
  const { key, versions } = getDefinition(name);
  return { key, min: versions[0] ?? 0, max: versions[1] ?? 0 };
}

/** Encodes a complete request frame, including the length prefix. Omitted fields take Kafka's default values. */
export function encodeRequest(
  name: KafkaRequestName,
  version: number,
  correlation: number,
  body: KafkaMessageFields,
): Buffer {
  const { key, flexible, request } = getDefinition(name);
  const out = new Writer(version, version >= flexible);
  out.int(2, key);
  out.int(2, version);
  out.int(4, correlation);
  // The client ID never uses the compact encoding, even in flexible versions.
  const client = Buffer.from("evenkeel");
  out.int(2, client.length);
  out.add(client);
  if (out.isFlexible) out.unsigned(0);
  out.struct(request, body);
  const frame = Buffer.concat(out.parts);
  const length = Buffer.alloc(4);
  length.writeInt32BE(frame.length);
  return Buffer.concat([length, frame]);
}

/**
 * A tree of field names that selects which parts of a Kafka response are decoded. All other fields are skipped, because
 * a large cluster's response can have a million values.
 */
export interface KafkaFieldSelection {
  readonly [field: string]: KafkaFieldSelection;
}

/**
 * Decodes a response body. `frame` holds the bytes after the length and correlation ID. Throws if the response is
 * malformed.
 */
export function decodeResponse(
  name: KafkaRequestName,
  version: number,
  frame: Buffer,
  selection?: KafkaFieldSelection,
): KafkaMessageFields {
  return decodeBody(name, version, frame, (from, response, isFlexible) =>
    getStructDecoder(response, { version, isFlexible, wanted: selection }).read(from),
  ) as KafkaMessageFields;
}

/**
 * Caches the JSON of list elements from earlier responses, keyed by their raw bytes. Cleared when it grows too large.
 */
const elementJsonCache = new Map<string, string>();
let cachedLength = 0;
const maxCachedLength = 32 << 20;

/**
 * Decodes the selected fields of a Kafka response to JSON text. Identical list elements are decoded once and cached,
 * because every broker reports the same partitions. Lists are sorted, so that brokers with the same metadata produce
 * the same text.
 */
export function decodeResponseToJson(
  name: KafkaRequestName,
  version: number,
  frame: Buffer,
  selection: KafkaFieldSelection,
): string {
  const fields = decodeBody(name, version, frame, (from, response, isFlexible) => {
    const texts: string[] = [];
    for (const field of response.filter(({ versions }) => isVersionInRange(version, versions))) {
      const options = { version, isFlexible, wanted: selection[field.name] };
      if (isTagged(field, version)) continue;
      if (options.wanted === undefined) createDecoder(field, field.type, options).skip(from);
      else if (field.type === "[]struct") {
        const element = getStructDecoder(field.fields ?? [], options);
        const cachePrefix = `${name} ${version} ${field.name} ${JSON.stringify(options.wanted)} `;
        const list = Array.from({ length: readListLength(from, element) }, () =>
          decodeElementCached(cachePrefix, element, from),
        );
        texts.push(`"${field.name}":[${list.sort().join()}]`);
      } else texts.push(`"${field.name}":${JSON.stringify(createDecoder(field, field.type, options).read(from))}`);
    }
    if (isFlexible) from.skipTagged();
    return texts.join();
  });
  return `{${fields}}`;
}

function decodeElementCached(cachePrefix: string, element: TypeDecoder, from: Reader): string {
  const bytes = from.passed(element.skip);
  const key = cachePrefix + bytes.toString("latin1");
  const known = elementJsonCache.get(key);
  if (known !== undefined) return known;
  const text = JSON.stringify(element.read(new Reader(bytes, from.isFlexible)));
  cachedLength += key.length + text.length;
  if (cachedLength > maxCachedLength) {
    elementJsonCache.clear();
    cachedLength = key.length + text.length;
  }
  elementJsonCache.set(key, text);
  return text;
}

function decodeBody<T>(
  name: KafkaRequestName,
  version: number,
  frame: Buffer,
  read: (from: Reader, response: readonly Field[], isFlexible: boolean) => T,
): T {
  const { flexible, response } = getDefinition(name);
  const isFlexible = version >= flexible;
  const from = new Reader(frame, isFlexible);
  // Skip the tagged fields of the response header. An ApiVersions response has none, because it always uses the oldest
  // header format.
  if (isFlexible && name !== "ApiVersions") from.skipTagged();
  const body = read(from, response, isFlexible);
  if (from.left() > 0) throw new Error(`${name} v${version}: ${from.left()} bytes too many`);
  return body;
}

const widths: Readonly<Record<string, number>> = { int8: 1, int16: 2, uint16: 2, int32: 4, uint32: 4, int64: 8 };

function getTypeWidth(type: string): number {
  const width = widths[type];
  if (width === undefined) throw new Error(`Kafka's messages have no type ${type} here`);
  return width;
}

const isVersionInRange = (version: number, range: Range | undefined): boolean =>
  range !== undefined && version >= (range[0] ?? 0) && version <= (range[1] ?? 0);

const isTagged = (field: Field, version: number): boolean =>
  field.tag !== undefined && isVersionInRange(version, field.tagged);

const zeroUuid = "AAAAAAAAAAAAAAAAAAAAAA";

function getDefaultValue({ type, nullable, default: defaultValue }: Field, version: number): unknown {
  if (defaultValue === "null" || defaultValue === null) return isVersionInRange(version, nullable) ? null : "";
  if (type.startsWith("[]")) return [];
  if (type === "struct") return {};
  if (type === "string" || type === "bytes" || type === "records") return defaultValue ?? "";
  if (type === "uuid") return zeroUuid;
  if (type === "bool") return defaultValue === true || defaultValue === "true";
  return Number(defaultValue ?? 0);
}

class Writer {
  readonly parts: Buffer[] = [];
  constructor(
    private readonly version: number,
    readonly isFlexible: boolean,
  ) {}

  add(bytes: Buffer): void {
    this.parts.push(bytes);
  }

  int(width: number, value: number | string): void {
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64BE(BigInt(value));
    this.add(bytes.subarray(8 - width));
  }

  unsigned(value: number): void {
    const bytes: number[] = [];
    let rest = value;
    for (; rest > 127; rest = Math.floor(rest / 128)) bytes.push((rest % 128) + 128);
    this.add(Buffer.from([...bytes, rest]));
  }

  struct(fields: readonly Field[], from: KafkaMessageFields): void {
    const tagged: [number, Buffer][] = [];
    for (const field of fields) {
      if (!isVersionInRange(this.version, field.versions)) continue;
      const fieldValue = from[field.name];
      if (!isTagged(field, this.version)) {
        this.value(field, field.type, fieldValue === undefined ? getDefaultValue(field, this.version) : fieldValue);
      } else if (fieldValue !== undefined) {
        const inner = new Writer(this.version, this.isFlexible);
        inner.value(field, field.type, fieldValue);
        tagged.push([field.tag ?? 0, Buffer.concat(inner.parts)]);
      }
    }
    if (!this.isFlexible) return;
    this.unsigned(tagged.length);
    for (const [tag, bytes] of tagged.sort(([one], [other]) => one - other)) {
      this.unsigned(tag);
      this.unsigned(bytes.length);
      this.add(bytes);
    }
  }

  /** Writes a length. Null is encoded as -1, or as 0 in the compact encoding. */
  private length(value: number | null, width: number): void {
    if (this.isFlexible) this.unsigned(value === null ? 0 : value + 1);
    else this.int(width, value ?? -1);
  }

  private value(field: Field, type: string, value: unknown): void {
    if (type.startsWith("[]")) {
      const list = value as readonly unknown[] | null;
      this.length(list?.length ?? null, 4);
      for (const one of list ?? []) this.value(field, type.slice(2), one);
    } else if (type === "struct") {
      if (field.type === type && isVersionInRange(this.version, field.nullable)) this.int(1, value === null ? -1 : 1);
      if (value !== null) this.struct(field.fields ?? [], value as KafkaMessageFields);
    } else if (type === "string" || type === "bytes" || type === "records") {
      const bytes = value === null ? null : Buffer.from(value as string, type === "string" ? "utf8" : "base64");
      this.length(bytes?.length ?? null, type === "string" ? 2 : 4);
      if (bytes !== null) this.add(bytes);
    } else if (type === "uuid") this.add(Buffer.from(value as string, "base64url"));
    else if (type === "bool") this.int(1, value === true ? 1 : 0);
    else this.int(getTypeWidth(type), value as number);
  }
}

class Reader {
  private at = 0;
  constructor(
    private readonly bytes: Buffer,
    readonly isFlexible: boolean,
  ) {}

  left(): number {
    return this.bytes.length - this.at;
  }

  /** Consumes `length` bytes and returns the offset at which they start. */
  pass(length: number): number {
    const start = this.at;
    if (length > this.bytes.length - start) throw new Error(`${length} bytes wanted, ${this.left()} left`);
    this.at = start + length;
    return start;
  }

  passed(skip: (from: Reader) => void): Buffer {
    const start = this.at;
    skip(this);
    return this.bytes.subarray(start, this.at);
  }

  take(length: number): Buffer {
    const start = this.pass(length);
    return this.bytes.subarray(start, start + length);
  }

  text(length: number, encoding: "utf8" | "base64"): string {
    const start = this.pass(length);
    return this.bytes.toString(encoding, start, start + length);
  }

  int(width: number): number {
    const start = this.pass(width);
    // Fast path for int32, which makes up most of a large response.
    return width === 4 ? this.bytes.readInt32BE(start) : this.bytes.readIntBE(start, width);
  }

  unsigned(): number {
    for (let value = 0, factor = 1; factor <= 2 ** 28; factor *= 128) {
      const byte = this.bytes[this.pass(1)] ?? 0;
      value += (byte & 127) * factor;
      if (byte < 128) return value;
    }
    throw new Error("a length of more than five bytes");
  }

  /** Reads a length. A negative result means null. */
  length(width: number): number {
    return this.isFlexible ? this.unsigned() - 1 : this.int(width);
  }

  skipTagged(): void {
    for (let left = this.unsigned(); left > 0; left -= 1) {
      this.unsigned();
      this.pass(this.unsigned());
    }
  }
}

/** Reads or skips one Kafka field type in one protocol version. Decoders are built once and reused for speed. */
interface TypeDecoder {
  readonly read: (from: Reader) => unknown;
  readonly skip: (from: Reader) => void;
  /** The minimum encoded size, used to reject a corrupt list length that exceeds the remaining bytes. */
  readonly leastBytes: number;
  /** True if the encoded size is always `leastBytes`. */
  readonly isFixed?: true;
}

interface DecodeOptions {
  readonly version: number;
  readonly isFlexible: boolean;
  /** The fields to decode. If undefined, all fields are decoded. */
  readonly wanted: KafkaFieldSelection | undefined;
}

const allFields = {};
const decoderCache = new WeakMap<readonly Field[], WeakMap<KafkaFieldSelection, Map<number, TypeDecoder>>>();

function getStructDecoder(fields: readonly Field[], options: DecodeOptions): TypeDecoder {
  const { version, wanted = allFields } = options;
  const ofFields = decoderCache.get(fields) ?? new WeakMap<KafkaFieldSelection, Map<number, TypeDecoder>>();
  decoderCache.set(fields, ofFields);
  const known = ofFields.get(wanted) ?? new Map<number, TypeDecoder>();
  ofFields.set(wanted, known);
  const form = known.get(version) ?? createStructDecoder(fields, options);
  known.set(version, form);
  return form;
}

function createStructDecoder(fields: readonly Field[], { version, isFlexible, wanted }: DecodeOptions): TypeDecoder {
  const present = fields.filter((field) => isVersionInRange(version, field.versions));
  const formed = present.map((field) => ({
    field,
    isWanted: wanted === undefined || Object.hasOwn(wanted, field.name),
    form: createDecoder(field, field.type, { version, isFlexible, wanted: wanted?.[field.name] }),
  }));
  const plain = formed.filter(({ field }) => !isTagged(field, version));
  const tagged = formed.filter(({ field, isWanted }) => isTagged(field, version) && isWanted);
  return {
    leastBytes: plain.reduce((sum, { form }) => sum + form.leastBytes, isFlexible ? 1 : 0),
    skip: (from) => {
      for (const { form } of plain) form.skip(from);
      if (isFlexible) from.skipTagged();
    },
    read: (from) => {
      const read: Record<string, unknown> = {};
      for (const { field, form, isWanted } of plain)
        if (isWanted) read[field.name] = form.read(from);
        else form.skip(from);
      if (!isFlexible) return read;
      for (const { field } of tagged) read[field.name] = getDefaultValue(field, version);
      for (let left = from.unsigned(); left > 0; left -= 1) {
        const tag = from.unsigned();
        const inner = new Reader(from.take(from.unsigned()), true);
        const one = tagged.find(({ field }) => field.tag === tag);
        if (one !== undefined) read[one.field.name] = one.form.read(inner);
      }
      return read;
    },
  };
}

function createDecoder(field: Field, type: string, options: DecodeOptions): TypeDecoder {
  const { version, isFlexible } = options;
  if (type.startsWith("[]")) return createListDecoder(createDecoder(field, type.slice(2), options), isFlexible);
  if (type === "struct") {
    const struct = getStructDecoder(field.fields ?? [], options);
    // A null marker byte precedes a struct only if the field is a single nullable struct. Every other field uses the
    // plain decoder, including a nullable list of structs.
    if (field.type !== type || !isVersionInRange(version, field.nullable)) return struct;
    return {
      leastBytes: 1,
      read: (from) => (from.int(1) < 0 ? null : struct.read(from)),
      skip: (from) => void (from.int(1) < 0 || struct.skip(from)),
    };
  }
  if (type === "string" || type === "bytes" || type === "records") {
    const width = type === "string" ? 2 : 4;
    const encoding = type === "string" ? "utf8" : "base64";
    return {
      leastBytes: isFlexible ? 1 : width,
      read: (from) => {
        const length = from.length(width);
        return length < 0 ? null : from.text(length, encoding);
      },
      skip: (from) => void from.pass(Math.max(0, from.length(width))),
    };
  }
  if (type === "uuid") return createFixedSizeDecoder(16, (from) => from.take(16).toString("base64url"));
  if (type === "bool") return createFixedSizeDecoder(1, (from) => from.int(1) !== 0);
  const width = getTypeWidth(type);
  if (type === "int64") return createFixedSizeDecoder(width, (from) => toSafeNumber(from.take(width).readBigInt64BE()));
  if (type.startsWith("u")) return createFixedSizeDecoder(width, (from) => from.take(width).readUIntBE(0, width));
  return createFixedSizeDecoder(width, (from) => from.int(width));
}

function createFixedSizeDecoder(leastBytes: number, read: TypeDecoder["read"]): TypeDecoder {
  return { leastBytes, isFixed: true, read, skip: (from) => void from.pass(leastBytes) };
}

/** Reads the length of a list. A negative result means that the list is null. */
function readListLength(from: Reader, element: TypeDecoder): number {
  const length = from.length(4);
  if (length * element.leastBytes > from.left()) throw new Error(`a list of ${length} in ${from.left()} bytes`);
  return length;
}

function createListDecoder(element: TypeDecoder, isFlexible: boolean): TypeDecoder {
  return {
    leastBytes: isFlexible ? 1 : 4,
    skip: (from) => {
      const length = readListLength(from, element);
      if (element.isFixed) from.pass(Math.max(0, length) * element.leastBytes);
      else for (let left = length; left > 0; left -= 1) element.skip(from);
    },
    read: (from) => {
      const length = readListLength(from, element);
      if (length < 0) return null;
      const list: unknown[] = [];
      for (let left = length; left > 0; left -= 1) list.push(element.read(from));
      return list;
    },
  };
}

/**
 * Converts an int64 to a number, or to a string if it would lose precision. Offsets, sizes and timestamps always fit in
 * a number.
 */
function toSafeNumber(value: bigint): number | string {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : String(value);
}
