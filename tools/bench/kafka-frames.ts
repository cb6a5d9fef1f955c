/** Topics as a broker tells of them, in the order it is asked to put them in. */
export interface ToldTopic {
  readonly name: string;
  readonly partitions: readonly {
    readonly partitionIndex: number;
    readonly leaderId: number;
    readonly replicaNodes: readonly number[];
    readonly isrNodes: readonly number[];
  }[];
}

/** What `metadataFrame` writes is of this version. */
export const metadataVersion = 13;

/** An answer to `Metadata` byte for byte as a broker of 4.x sends it, without its length and number: the codec reads answers and writes none. */
export function metadataFrame(
  brokers: readonly { readonly nodeId: number; readonly host: string; readonly rack: string }[],
  topics: readonly ToldTopic[],
): Buffer {
  const out = new Frame();
  out.tags();
  out.int(4, 0);
  out.list(brokers, ({ nodeId, host, rack }) => {
    out.int(4, nodeId).text(host).int(4, 9092).text(rack).tags();
  });
  out.text("bench").int(4, 1);
  out.list(topics, ({ name, partitions }) => {
    out.int(2, 0).text(name).zeros(16).int(1, 0);
    out.list(partitions, ({ partitionIndex, leaderId, replicaNodes, isrNodes }) => {
      out.int(2, 0).int(4, partitionIndex).int(4, leaderId).int(4, 7);
      for (const nodes of [replicaNodes, isrNodes, []]) out.list(nodes, (node) => out.int(4, node));
      out.tags();
    });
    out.int(4, -1).tags();
  });
  out.int(2, 0).tags();
  return out.written();
}

class Frame {
  private bytes = Buffer.alloc(16 << 20);
  private at = 0;

  int(width: number, value: number): this {
    this.at = this.bytes.writeIntBE(value, this.at, width);
    return this;
  }

  zeros(count: number): this {
    this.at += count;
    return this;
  }

  text(text: string): this {
    this.length(text.length);
    this.at += this.bytes.write(text, this.at);
    return this;
  }

  list<T>(all: readonly T[], write: (one: T) => void): void {
    this.length(all.length);
    for (const one of all) write(one);
  }

  /** No tagged field follows. */
  tags(): this {
    return this.zeros(1);
  }

  written(): Buffer {
    return Buffer.from(this.bytes.subarray(0, this.at));
  }

  /** One more than it is, seven bits a byte, the lowest first. */
  private length(value: number): void {
    let rest = value + 1;
    for (; rest > 127; rest >>= 7) this.bytes[this.at++] = (rest & 127) | 128;
    this.bytes[this.at++] = rest;
  }
}
