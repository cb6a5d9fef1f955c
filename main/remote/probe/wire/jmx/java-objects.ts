/**
 * A value decoded from Java's serialization format (Object Serialization Specification, chapter 6). This module decodes
 * into plain data, without loading classes or running code. The format has no length prefix, so the reader throws
 * `IncompleteInputError` if it needs more bytes.
 */
export type DeserializedJavaValue = null | string | number | Buffer | DeserializedJavaValue[] | JavaObject;

export class JavaObject {
  readonly fields = new Map<string, DeserializedJavaValue>();
  /**
   * The data written by the classes' own writeObject methods, such as the entries of a collection. Raw bytes are stored
   * as a Buffer.
   */
  readonly written: DeserializedJavaValue[] = [];
  constructor(readonly className: string) {}
}

class JavaClass extends JavaObject {
  readonly declared: { readonly type: string; readonly name: string }[] = [];
  writesMore = false;
  /** The superclasses, starting with the root class. */
  ancestors: readonly JavaClass[] = [];
}

/** Thrown when the input is incomplete and more bytes must be read. */
export class IncompleteInputError extends Error {}

export const javaTypeCodes = {
  null: 0x70,
  reference: 0x71,
  class: 0x72,
  object: 0x73,
  text: 0x74,
  array: 0x75,
  bytes: 0x77,
  end: 0x78,
  longText: 0x7c,
  proxyClass: 0x7d,
} as const;

const firstHandle = 0x7e0000;
const maxSuperclasses = 32;

/** Encodes a string in Java's modified UTF-8, which encodes each UTF-16 code unit separately, with a length prefix. */
export function encodeJavaString(text: string): Buffer {
  const bytes = Array.from({ length: text.length }, (_, at) => text.charCodeAt(at)).flatMap((unit) => {
    if (unit > 0 && unit < 0x80) return [unit];
    const last = 0x80 | (unit & 0x3f);
    return unit < 0x800 ? [0xc0 | (unit >> 6), last] : [0xe0 | (unit >> 12), 0x80 | ((unit >> 6) & 0x3f), last];
  });
  return Buffer.from([bytes.length >> 8, bytes.length & 0xff, ...bytes]);
}

export class JavaSerializationReader {
  private readonly handles: DeserializedJavaValue[] = [];
  private at = 0;
  constructor(private readonly all: Buffer) {}

  bytes(count: number): Buffer {
    if (this.at + count > this.all.length) throw new IncompleteInputError("the response is truncated");
    return this.all.subarray(this.at, (this.at += count));
  }

  /**
   * Consumes the expected bytes. Throws at the first mismatch, so that the caller does not wait for more data from a
   * service that uses another protocol.
   */
  expect(expected: readonly number[]): void {
    if (expected.some((byte) => this.bytes(1)[0] !== byte))
      throw new Error(`the server sent ${JSON.stringify(this.all.toString("latin1", 0, 40))}`);
  }

  text(): string {
    return this.bytes(this.bytes(2).readUInt16BE()).toString("utf8");
  }

  value(): DeserializedJavaValue {
    const tag = this.bytes(1).readUInt8();
    switch (tag) {
      case javaTypeCodes.null:
        return null;
      case javaTypeCodes.reference:
        return this.referred();
      case javaTypeCodes.class:
        return this.newClass();
      case javaTypeCodes.proxyClass:
        return this.newProxyClass();
      case javaTypeCodes.object:
        return this.newObject();
      case javaTypeCodes.text:
        return this.kept(this.text());
      case javaTypeCodes.longText:
        return this.kept(this.bytes(Number(this.bytes(8).readBigUInt64BE())).toString("utf8"));
      case javaTypeCodes.array:
        return this.newArray();
      case javaTypeCodes.bytes:
        return this.bytes(this.bytes(1).readUInt8());
      default:
        throw new Error(`a Java value of the kind 0x${tag.toString(16)}`);
    }
  }

  private kept<T extends DeserializedJavaValue>(value: T): T {
    this.handles.push(value);
    return value;
  }

  private referred(): DeserializedJavaValue {
    const found = this.handles[this.bytes(4).readUInt32BE() - firstHandle];
    if (found === undefined) throw new Error("a reference to nothing");
    return found;
  }

  private newClass(): JavaClass {
    const created = this.kept(new JavaClass(this.text()));
    // Read the eight-byte serialVersionUID and the flags byte. The lowest flag bit means that the class has a
    // writeObject method, which writes extra data after the fields.
    created.writesMore = (this.bytes(9).readUInt8(8) & 1) === 1;
    for (let left = this.bytes(2).readUInt16BE(); left > 0; left -= 1) {
      const type = this.bytes(1).toString("latin1");
      created.declared.push({ type, name: this.text() });
      if (type === "L" || type === "[") this.value();
    }
    return this.finishClass(created);
  }

  /** Reads the class of a dynamic proxy, which lists its interfaces in place of a name and fields. */
  private newProxyClass(): JavaClass {
    const created = this.kept(new JavaClass("java.lang.reflect.Proxy"));
    for (let left = this.bytes(4).readUInt32BE(); left > 0; left -= 1) this.text();
    return this.finishClass(created);
  }

  private finishClass(created: JavaClass): JavaClass {
    this.readWritten(created);
    const parent = this.value();
    if (parent instanceof JavaClass) created.ancestors = [...parent.ancestors, parent];
    if (created.ancestors.length > maxSuperclasses) throw new Error("a class hierarchy is too deep");
    return created;
  }

  private classOf(): JavaClass {
    const found = this.value();
    if (!(found instanceof JavaClass)) throw new Error("an object without a class");
    return found;
  }

  private newObject(): JavaObject {
    const own = this.classOf();
    const created = this.kept(new JavaObject(own.className));
    for (const { declared, writesMore } of [...own.ancestors, own]) {
      for (const { type, name } of declared) created.fields.set(name, this.field(type));
      if (writesMore) this.readWritten(created);
    }
    return created;
  }

  private newArray(): DeserializedJavaValue[] {
    const type = this.classOf().className.charAt(1);
    const created = this.kept<DeserializedJavaValue[]>([]);
    for (let left = this.bytes(4).readUInt32BE(); left > 0; left -= 1) created.push(this.field(type));
    return created;
  }

  private readWritten({ written }: JavaObject): void {
    while (this.all[this.at] !== javaTypeCodes.end) written.push(this.value());
    this.at += 1;
  }

  private field(type: string): DeserializedJavaValue {
    switch (type) {
      case "B":
      case "Z":
        return this.bytes(1).readInt8();
      case "I":
        return this.bytes(4).readInt32BE();
      case "J":
        return Number(this.bytes(8).readBigInt64BE());
      case "F":
        return this.bytes(4).readFloatBE();
      case "D":
        return this.bytes(8).readDoubleBE();
      case "L":
      case "[":
        return this.value();
      default:
        throw new Error(`a Java field of the type ${JSON.stringify(type)}`);
    }
  }
}
