import { SshWireReader, encodeSshString, encodeUint32 } from "../keys/wire-format";

/**
 * Constants for the control socket of an ssh master process. The socket first uses OpenSSH's multiplexing protocol
 * (PROTOCOL.mux), with length-prefixed packets. Once the master switches to proxy mode, it carries unencrypted packets
 * of the SSH connection protocol (RFC 4254), each with a padding length byte:
 * ```
 * 0000000a 00 5a …   CHANNEL_OPEN
 * ```
 */
export const muxHelloMessageType = 0x00000001;
export const muxProtocolVersion = 4;
export const muxTerminateRequestType = 0x10000005;
export const muxProxyRequestType = 0x1000000f;
export const muxProxyReplyType = 0x8000000f;

export const sshMessageTypes = {
  globalRequest: 80,
  requestFailure: 82,
  open: 90,
  openConfirmation: 91,
  openFailure: 92,
  windowAdjust: 93,
  data: 94,
  extendedData: 95,
  eof: 96,
  close: 97,
  request: 98,
  success: 99,
  failure: 100,
} as const;

/**
 * The maximum accepted packet size on the control socket. Valid packets are much smaller, so a larger one indicates a
 * protocol error.
 */
const maxPacketBytes = 512 * 1024;

/**
 * Splits the byte stream from an ssh control socket into length-prefixed packets. Works for both OpenSSH's multiplexing
 * protocol and proxy mode.
 */
export class PacketSplitter {
  private pending: Buffer[] = [];
  private pendingBytes = 0;

  /**
   * Adds a chunk and returns the complete packets, without their length prefixes. Throws RangeError if a length exceeds
   * the maximum.
   */
  push(chunk: Buffer): readonly Buffer[] {
    this.pending.push(chunk);
    this.pendingBytes += chunk.length;
    const packets: Buffer[] = [];
    for (let packet = this.next(); packet !== null; packet = this.next()) packets.push(packet);
    return packets;
  }

  private next(): Buffer | null {
    if (this.pendingBytes < 4) return null;
    let joined = this.pending[0] ?? Buffer.alloc(0);
    if (joined.length < 4) this.pending = [(joined = Buffer.concat(this.pending))];
    const length = joined.readUInt32BE(0);
    if (length > maxPacketBytes) throw new RangeError(`a packet of ${length} bytes`);
    if (this.pendingBytes < 4 + length) return null;
    if (joined.length < 4 + length) joined = Buffer.concat(this.pending);
    else this.pending.shift();
    const rest = joined.subarray(4 + length);
    const others = joined.length === this.pendingBytes ? [] : this.pending;
    this.pending = rest.length === 0 ? others : [rest, ...others];
    this.pendingBytes -= 4 + length;
    return joined.subarray(4, 4 + length);
  }
}

/** Builds a packet of the multiplexing protocol. */
export function buildMuxPacket(...fields: readonly number[]): Buffer {
  return encodeSshString(Buffer.concat(fields.map(encodeUint32)));
}

/** Builds an SSH connection protocol packet for proxy mode. */
export function buildProxyPacket(message: number, ...fields: readonly Buffer[]): Buffer {
  return encodeSshString(Buffer.concat([Buffer.from([0, message]), ...fields]));
}

/** Parses a proxy mode packet into its message number and body. */
export function readProxyPacket(packet: Buffer): { readonly message: number; readonly body: SshWireReader } {
  const body = new SshWireReader(packet);
  body.byte();
  return { message: body.byte(), body };
}
