/** A topic as a broker reports it in a Metadata response. Topics are encoded in the order given. */
export interface TopicMetadata {
  readonly name: string;
  readonly partitions: readonly {
    readonly partitionIndex: number;
    readonly leaderId: number;
    readonly replicaNodes: readonly number[];
    readonly isrNodes: readonly number[];
  }[];
}

/** The version of the Metadata API that `encodeMetadataResponse` encodes. */
export const metadataVersion = 13;

/**
 * Encodes a `Metadata` response exactly as a 4.x broker sends it, without the length prefix and correlation ID. This is
 * needed because the app's codec only decodes responses.
 */
export function encodeMetadataResponse(
  brokers: readonly { readonly nodeId: number; readonly host: string; readonly rack: string }[],
  topics: readonly TopicMetadata[],
): Buffer {
  const out = new FrameWriter();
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

class FrameWriter {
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

  /** Writes an empty list of tagged fields. */
  tags(): this {
    return this.zeros(1);
  }

  written(): Buffer {
    return Buffer.from(this.bytes.subarray(0, this.at));
  }

  /** Writes the length plus one as an unsigned varint: seven bits per byte, least significant first. */
  private length(value: number): void {
    let rest = value + 1;
    for (; rest > 127; rest >>= 7) this.bytes[this.at++] = (rest & 127) | 128;
    this.bytes[this.at++] = rest;
  }
}
