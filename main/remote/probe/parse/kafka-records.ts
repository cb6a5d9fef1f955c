export interface Producer {
  readonly id: number;
  readonly epoch: number;
}

export const noProducer: Producer = { id: -1, epoch: -1 };

/** Encodes a Kafka record batch in format version 2. */
export function encodeBatch(values: readonly string[], { id, epoch }: Producer, writtenAt: number): Buffer {
  const records = values.map((value, at) => {
    const text = Buffer.from(value);
    const body = Buffer.concat([
      Buffer.from([0]),
      varint(0),
      varint(at),
      varint(-1),
      varint(text.length),
      text,
      varint(0),
    ]);
    return Buffer.concat([varint(body.length), body]);
  });
  const isTransactional = id >= 0;
  const about = Buffer.alloc(40);
  about.writeInt16BE(isTransactional ? 16 : 0, 0);
  about.writeInt32BE(values.length - 1, 2);
  about.writeBigInt64BE(BigInt(writtenAt), 6);
  about.writeBigInt64BE(BigInt(writtenAt), 14);
  about.writeBigInt64BE(BigInt(id), 22);
  about.writeInt16BE(epoch, 30);
  about.writeInt32BE(isTransactional ? 0 : -1, 32);
  about.writeInt32BE(values.length, 36);
  const checked = Buffer.concat([about, ...records]);
  const head = Buffer.alloc(21);
  head.writeInt32BE(9 + checked.length, 8);
  head.writeInt32BE(-1, 12);
  head.writeInt8(2, 16);
  head.writeUInt32BE(crc32c(checked), 17);
  return Buffer.concat([head, checked]);
}

function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = value < 0 ? -2 * value - 1 : 2 * value;
  for (; rest > 127; rest = Math.floor(rest / 128)) bytes.push((rest % 128) + 128);
  return Buffer.from([...bytes, rest]);
}

function crc32c(bytes: Buffer): number {
  let crc = 0xffffffff;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit += 1) crc = (crc >>> 1) ^ ((crc & 1) === 1 ? 0x82f63b78 : 0);
  }
  return (crc ^ 0xffffffff) >>> 0;
}
