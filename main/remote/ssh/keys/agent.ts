import { stat } from "node:fs/promises";
import { connect } from "node:net";
import { runFileOperationWithTimeout } from "../../../base/files/directory-queue";
import { SshWireReader, encodeSshString, encodeUint32 } from "./wire-format";

const requestIdentities = 11;
const identitiesAnswer = 12;
const signRequest = 13;
const signResponse = 14;
const rsaSha256 = 2;
const rsaSha512 = 4;
/** OpenSSH's maximum agent message size. */
const maxMessageBytes = 262_144;
const listTimeoutMs = 5_000;
/**
 * The timeout for an SSH agent to sign. It is long because the user may have to confirm the request or touch a security
 * key.
 */
const signTimeoutMs = 60_000;

export interface AgentKey {
  /** The public key or certificate, in SSH wire format. */
  readonly blob: Buffer;
  readonly comment: string;
}

/** Lists the keys in an SSH agent. Rejects if no agent responds on the socket. */
export async function listAgentKeys(socketPath: string): Promise<readonly AgentKey[]> {
  const response = await sendAgentRequest(socketPath, Buffer.from([requestIdentities]), listTimeoutMs);
  const reader = new SshWireReader(response);
  if (reader.byte() !== identitiesAnswer) throw new Error("ssh/agent.no-list");
  const count = reader.uint32();
  const keys: AgentKey[] = [];
  while (keys.length < count && !reader.isAtEnd)
    keys.push({ blob: Buffer.from(reader.string()), comment: reader.text() });
  return keys;
}

/**
 * Signs data with the agent and returns the raw signature, without the algorithm name. Rejects if the agent refuses,
 * for example because it is locked or the user did not confirm.
 */
export async function signWithAgent(
  socketPath: string,
  blob: Buffer,
  data: Buffer,
  hash: "sha256" | "sha512" | null,
): Promise<Buffer> {
  const flags = hash === null ? 0 : hash === "sha256" ? rsaSha256 : rsaSha512;
  const message = Buffer.concat([
    Buffer.from([signRequest]),
    encodeSshString(blob),
    encodeSshString(data),
    encodeUint32(flags),
  ]);
  const reader = new SshWireReader(await sendAgentRequest(socketPath, message, signTimeoutMs));
  if (reader.byte() !== signResponse) throw new Error("ssh/agent.refused");
  const signature = new SshWireReader(reader.string());
  signature.string();
  return Buffer.from(signature.string());
}

/** Sends one request to the agent on a new connection. */
async function sendAgentRequest(socketPath: string, message: Buffer, limitMs: number): Promise<Buffer> {
  // Check the path asynchronously first, because `connect` resolves it on the main thread and would block on a hung
  // mount.
  if (process.platform !== "win32") await runFileOperationWithTimeout(socketPath, () => stat(socketPath));
  return new Promise((resolve, reject) => {
    const socket = connect(socketPath);
    let received = Buffer.alloc(0);
    const settle = (finish: () => void): void => {
      clearTimeout(timer);
      socket.destroy();
      finish();
    };
    const fail = (problem: string): void => settle(() => reject(new Error(problem)));
    const timer = setTimeout(() => fail("ssh/agent.silent"), limitMs);
    socket.on("error", (error) => fail(error.message));
    socket.on("close", () => fail("ssh/agent.closed"));
    socket.on("data", (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (received.length < 4) return;
      const length = received.readUInt32BE(0);
      if (length > maxMessageBytes) fail("ssh/agent.too-long");
      else if (received.length >= 4 + length) settle(() => resolve(received.subarray(4, 4 + length)));
    });
    socket.write(encodeSshString(message));
  });
}
