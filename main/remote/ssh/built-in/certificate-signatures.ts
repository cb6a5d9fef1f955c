import type { Client } from "ssh2";
import { isCertificateType } from "../keys/public-key";
import { getBaseKeyType } from "../keys/user-certificate";
import { SshWireReader, encodeSshString } from "../keys/wire-format";

const userAuthRequest = 50;

/** The internal ssh2 object that builds outgoing packets. It is not in ssh2's type definitions. */
interface PacketWriter {
  readonly allocStart: number;
  alloc(payloadBytes: number): Buffer;
  finalize(packet: Buffer, force?: boolean): Buffer;
}

/**
 * Patches an ssh2 client so that it can log in with a user certificate. ssh2 2.0.0 (`authPK`) puts the certificate
 * type in the signature, but OpenSSH expects the plain key type, so that packet is rewritten before encryption. Call
 * this after the handshake, because ssh2 switches to a new packet writer then.
 */
export function enableUserCertificates(client: Client): void {
  const internals = client as unknown as {
    readonly _protocol?: { readonly _packetRW?: { readonly write?: PacketWriter } };
  };
  const writer = internals._protocol?._packetRW?.write;
  if (writer === undefined) throw new TypeError("ssh2 keeps its packet writer elsewhere; user certificates need it");
  const finalize = writer.finalize.bind(writer);
  writer.finalize = (packet, force) => {
    const payload = force === true ? null : rewriteSignatureType(packet.subarray(writer.allocStart));
    if (payload === null) return finalize(packet, force);
    const laidOut = writer.alloc(payload.length);
    laidOut.set(payload, writer.allocStart);
    return finalize(laidOut);
  };
}

/**
 * Rewrites a certificate login request so that its signature names the plain key type. Returns null for any other
 * packet. The request has this layout, followed by padding:
 * ```
 * byte 50, string user, string "ssh-connection", string "publickey", boolean true, string algorithm, string key,
 * string { string algorithm, string signature }
 * ```
 */
function rewriteSignatureType(packet: Buffer): Buffer | null {
  if (packet[0] !== userAuthRequest) return null;
  const reader = new SshWireReader(packet.subarray(1));
  const [user, service, method] = [reader.string(), reader.string(), reader.text()];
  if (method !== "publickey" || reader.byte() !== 1) return null;
  const [algorithm, key] = [reader.text(), reader.string()];
  if (!isCertificateType(algorithm)) return null;
  const signature = new SshWireReader(reader.string());
  signature.string();
  return Buffer.concat([
    Buffer.from([userAuthRequest]),
    ...[user, service, method].map((one) => encodeSshString(one)),
    Buffer.from([1]),
    encodeSshString(algorithm),
    encodeSshString(key),
    encodeSshString(Buffer.concat([encodeSshString(getBaseKeyType(algorithm)), encodeSshString(signature.string())])),
  ]);
}
