import type { Duplex } from "node:stream";
import type { HostSshClient } from "../../../ssh/access";
import {
  asStruct,
  asText,
  decodeThriftReply,
  encodeThriftCall,
  prefixWithLength,
  type ThriftReply,
} from "../../parse/thrift";
import type { HiveCall } from "../../probe";
import { ServiceProtocolError } from "../../wire-error";
import { withDeadline } from "../deadline";
import { attachStreamListeners, catchStreamListenerErrors, type ServiceErrorContext } from "../stream-guard";
import { condenseError, HiveRefusal, hiveRequests, type Invoke } from "./methods";

/** Sends bytes, and resolves once `decode` accepts all that has arrived. It throws RangeError to wait for more. */
type Exchange = <T>(request: Buffer, decode: (received: Buffer) => T) => Promise<T>;

/** Sends Thrift requests over a connection of their own. An error that the server reports becomes `{"error":…}`. */
export async function sendHiveRequest(
  access: HostSshClient,
  { login, request }: HiveCall,
  deadlineMs: number,
  maxBytes: number,
): Promise<string> {
  const about = { service: login.service, node: access.node };
  const stream = await access.dial(login.target, { deadlineMs });
  catchStreamListenerErrors(stream, about).await(maxBytes);
  const exchange = createExchange(stream, about);
  const converse = async (): Promise<object> => {
    if (login.transport === "sasl") await logIn(exchange, login.user, about);
    return hiveRequests[request](createInvoker(exchange, login.transport !== "plain"), login.user);
  };
  try {
    return JSON.stringify(await withDeadline(converse(), deadlineMs, about, () => undefined));
  } catch (error) {
    if (error instanceof HiveRefusal) return JSON.stringify({ error: error.message });
    throw error;
  } finally {
    stream.destroy();
  }
}

/** An unframed message does not state its length, so a large one is decoded only when its chunks pause. */
const [largeBytes, pauseMs] = [64 << 10, 50];

function createExchange(stream: Duplex, about: ServiceErrorContext): Exchange {
  let chunks: Buffer[] = [];
  let receivedBytes = 0;
  let ending: ServiceProtocolError | null = null;
  let timer: NodeJS.Timeout | undefined;
  let settle = (): void => undefined;
  const receive = (chunk: Buffer): void => {
    chunks.push(chunk);
    receivedBytes += chunk.length;
    clearTimeout(timer);
    timer = setTimeout(() => settle(), receivedBytes > largeBytes ? pauseMs : 0);
  };
  attachStreamListeners(stream, about, receive, (error) => {
    ending ??= error;
    settle();
  });
  return (request, decode) =>
    new Promise((resolve, reject) => {
      [chunks, receivedBytes] = [[], 0];
      settle = () => {
        try {
          resolve(decode(Buffer.concat(chunks)));
        } catch (error) {
          if (error instanceof TypeError)
            reject(new ServiceProtocolError("garbled", { ...about, problem: error.message }));
          else if (!(error instanceof RangeError)) reject(error instanceof Error ? error : new Error(String(error)));
          else if (ending !== null) reject(ending);
        }
      };
      if (ending === null) stream.write(request);
      else reject(ending);
    });
}

const saslStatus = { start: 1, ok: 2, bad: 3, complete: 5 } as const;

/** With `hive.server2.authentication=NONE`, the server demands SASL PLAIN, and accepts any password. */
async function logIn(exchange: Exchange, user: string, about: ServiceErrorContext): Promise<void> {
  const encode = (status: number, text: string) => [Buffer.from([status]), prefixWithLength(Buffer.from(text))];
  const request = Buffer.concat([...encode(saslStatus.start, "PLAIN"), ...encode(saslStatus.ok, `\0${user}\0none`)]);
  const { status, problem } = await exchange(request, (received) => {
    if (received.readUInt8() > saslStatus.complete) throw new TypeError("the response is no SASL message");
    if (received.length < 5 + received.readUInt32BE(1)) throw new RangeError("the message ends too early");
    return { status: received.readUInt8(), problem: received.toString("utf8", 5) };
  });
  if (status !== saslStatus.complete) throw new ServiceProtocolError("login-refused", { ...about, user, problem });
}

function createInvoker(exchange: Exchange, isFramed: boolean): Invoke {
  return async (method, args = {}) => {
    const call = encodeThriftCall(method, args);
    const reply = await exchange(isFramed ? prefixWithLength(call) : call, (received) =>
      decodeThriftReply(received.subarray(isFramed ? 4 : 0)),
    );
    const refusal = findRefusal(reply);
    if (refusal !== null) throw new HiveRefusal(condenseError(refusal));
    return reply.result[0];
  };
}

function findRefusal({ isException, result }: ThriftReply): string | null {
  if (isException) return asText(result[1]);
  const thrown = Object.keys(result).find((id) => id !== "0");
  return thrown === undefined ? null : asText(asStruct(result[Number(thrown)])[1]);
}
