import { Agent, request, type ClientRequest, type IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import type { HostSshClient } from "../../ssh/access";
import { SshError } from "../../ssh/ssh-error";
import type { HttpCall, HttpLogin } from "../probe";
import { ServiceProtocolError } from "../wire-error";
import { catchStreamListenerErrors } from "./stream-guard";
import { withDeadline } from "./deadline";
import { OutcomeUnknownError } from "./service-login";

/** An HTTP call with its authentication headers. */
export type HttpCallWithHeaders = HttpCall & { readonly headers?: Readonly<Record<string, string>> };

export interface HttpClient {
  call(access: HostSshClient, call: HttpCallWithHeaders, deadlineMs: number, maxBytes: number): Promise<string>;
  close(): void;
}

/**
 * Creates an HTTP/1.1 client that runs over SSH-forwarded streams. Connections for reads are kept alive. TLS is handled
 * on this computer.
 */
export function createHttpClient(): HttpClient {
  const agents = new Map<string, DialAgent>();

  function getKeepAliveAgent(access: HostSshClient, login: HttpLogin): DialAgent {
    const key = JSON.stringify([access.node, login]);
    const agent = agents.get(key) ?? new DialAgent({ keepAlive: true, maxSockets: 2 });
    agents.set(key, agent);
    return agent;
  }

  async function read(
    access: HostSshClient,
    call: HttpCallWithHeaders,
    deadlineMs: number,
    maxBytes: number,
  ): Promise<string> {
    const agent = getKeepAliveAgent(access, call.login);
    try {
      return await sendRequest(access, call, agent, deadlineMs, maxBytes);
    } catch (error) {
      // Retry the read once, because the service may just have closed an idle keep-alive connection, which does not
      // indicate a failure.
      if (!(error instanceof OutcomeUnknownError) || error.problem.kind !== "connection-lost") throw error;
      return sendRequest(access, call, agent, deadlineMs, maxBytes);
    }
  }

  return {
    // Read requests use a keep-alive connection and may be retried. A write request uses its own connection and is sent
    // only once.
    call: (access, call, deadlineMs, maxBytes) =>
      mayBeRepeated(call)
        ? read(access, call, deadlineMs, maxBytes)
        : sendRequest(access, call, new DialAgent({ keepAlive: false }), deadlineMs, maxBytes),
    close: () => {
      for (const agent of agents.values()) agent.destroy();
      agents.clear();
    },
  };
}

export function mayBeRepeated({ method, reads, isRepeatable }: HttpCall): boolean {
  return method === "GET" || reads === true || isRepeatable === true;
}

class DialAgent extends Agent {
  dial: () => Promise<Duplex> = () => Promise.reject(new Error("nothing to dial"));

  override createConnection(
    _options: unknown,
    done?: (error: Error | null, stream: Duplex) => void,
  ): Duplex | null | undefined {
    this.dial().then(
      (stream) => done?.(null, stream),
      // Node's type definitions require the callback's stream argument even for an error. Node ignores the stream in
      // that case, so the cast is safe.
      (error: unknown) => done?.(error as Error, undefined as unknown as Duplex),
    );
    return undefined;
  }
}

interface ErrorContext {
  readonly service: string;
  readonly node: string;
}

async function sendRequest(
  access: HostSshClient,
  call: HttpCallWithHeaders,
  agent: DialAgent,
  deadlineMs: number,
  maxBytes: number,
): Promise<string> {
  const { target, service } = call.login;
  const about: ErrorContext = { service, node: access.node };
  // A closure here would keep each service's last response in memory.
  agent.dial = openGuardedStream.bind(null, access, call.login, about, deadlineMs);
  const outgoing = request({
    host: target.kind === "tcp" ? target.host : "localhost",
    port: target.kind === "tcp" ? target.port : 80,
    method: call.method,
    path: call.path,
    agent,
    headers: {
      accept: "application/json, text/plain",
      ...call.headers,
      ...(call.body !== undefined && {
        "content-type": "application/json",
        "content-length": Buffer.byteLength(call.body),
      }),
    },
  });
  const sending = { hasBegun: false };
  outgoing.once("socket", () => (sending.hasBegun = true));
  try {
    return await withDeadline(awaitResponse(outgoing, call, about, maxBytes), deadlineMs, about, () =>
      outgoing.destroy(),
    );
  } catch (error) {
    const problem =
      error instanceof SshError || error instanceof ServiceProtocolError ? error : toProtocolError(error, about);
    if (sending.hasBegun) throw new OutcomeUnknownError(problem);
    throw problem;
  }
}

/**
 * Converts an HTTP error to a ServiceProtocolError. Node's parser reports invalid HTTP with codes such as
 * HPE_INVALID_CONSTANT.
 */
function toProtocolError(error: unknown, about: ErrorContext): ServiceProtocolError {
  const { message, code } = error as NodeJS.ErrnoException;
  return new ServiceProtocolError(
    code?.startsWith("HPE_") === true ? "garbled" : "connection-lost",
    { ...about, problem: message },
    error,
  );
}

function awaitResponse(
  outgoing: ClientRequest,
  { body, firstBytes = Infinity }: HttpCall,
  about: ErrorContext,
  maxBytes: number,
): Promise<string> {
  return new Promise((resolve, reject) => {
    // Use `on` rather than `once`, because a second error event without a listener would crash the process.
    outgoing.on("error", reject);
    outgoing.once(
      "response",
      (response) => void readResponse(response, about, maxBytes, firstBytes).then(resolve, reject),
    );
    outgoing.end(body);
  });
}

function readResponse(
  response: IncomingMessage,
  about: ErrorContext,
  maxBytes: number,
  firstBytes: number,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    const finish = (): void => {
      const head = `HTTP/1.1 ${response.statusCode ?? 0} ${response.statusMessage ?? ""}`;
      resolve(`${head}\n\n${Buffer.concat(chunks).toString("utf8")}`);
    };
    response.on("data", (chunk: Buffer) => {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes <= Math.min(maxBytes, firstBytes)) return;
      response.destroy();
      if (bytes > firstBytes) finish();
      else reject(new ServiceProtocolError("too-large", { ...about, maxBytes }));
    });
    response.on("error", reject);
    response.once("end", finish);
  });
}

async function openGuardedStream(
  access: HostSshClient,
  login: HttpLogin,
  about: ErrorContext,
  deadlineMs: number,
): Promise<Duplex> {
  const stream = await access.dial(login.target, { deadlineMs });
  catchStreamListenerErrors(stream, about);
  return stream;
}
