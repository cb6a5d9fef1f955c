import { createHash, generateKeyPairSync, sign } from "node:crypto";
import { createServer } from "node:net";
import { SshWireReader, encodeSshString } from "../../../main/remote/ssh/keys/wire-format";

const type = "sk-ssh-ed25519@openssh.com";
const application = "ssh:";
const wasTouched = 1;

/**
 * An SSH agent that simulates a FIDO device: it holds the key in memory and signs as PROTOCOL.u2f specifies. A real ssh
 * calls the agent, and a real sshd verifies its signatures.
 */
export interface FakeDeviceAgent {
  readonly path: string;
  /** The key's line for authorized_keys. */
  readonly line: string;
  /** Returns the number of signatures made with the key. */
  readonly signed: () => number;
  close(): void;
}

export async function startFakeDeviceAgent(path: string): Promise<FakeDeviceAgent> {
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const raw = Buffer.from(publicKey.export({ format: "jwk" }).x ?? "", "base64url");
  const blob = Buffer.concat([type, raw, application].map(encodeSshString));
  let counter = 0;

  function signature(data: Buffer): Buffer {
    counter += 1;
    const count = Buffer.alloc(4);
    count.writeUInt32BE(counter);
    const end = Buffer.concat([Buffer.from([wasTouched]), count]);
    const digest = (what: string | Buffer): Buffer => createHash("sha256").update(what).digest();
    const signed = sign(null, Buffer.concat([digest(application), end, digest(data)]), privateKey);
    return Buffer.concat([encodeSshString(type), encodeSshString(signed), end]);
  }

  function answer(message: Buffer): Buffer {
    const reader = new SshWireReader(message);
    switch (reader.byte()) {
      case 11:
        return Buffer.concat([Buffer.from([12, 0, 0, 0, 1]), encodeSshString(blob), encodeSshString("a fake device")]);
      case 13:
        reader.string();
        return Buffer.concat([Buffer.from([14]), encodeSshString(signature(reader.string()))]);
      default:
        return Buffer.from([5]);
    }
  }

  const server = createServer((socket) => {
    let received = Buffer.alloc(0);
    socket.on("error", () => socket.destroy());
    socket.on("data", (chunk) => {
      received = Buffer.concat([received, chunk]);
      while (received.length >= 4 && received.length >= 4 + received.readUInt32BE(0)) {
        const end = 4 + received.readUInt32BE(0);
        socket.write(encodeSshString(answer(received.subarray(4, end))));
        received = received.subarray(end);
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(path, resolve));
  return {
    path,
    line: `${type} ${blob.toString("base64")} fake`,
    signed: () => counter,
    close: () => server.close(),
  };
}
