import type { NodeAccess } from "../../ssh/access";
import type { ForwardedCall, ServiceCall } from "../probe";
import { WireError } from "../wire-error";
import { withHttpAuthentication } from "./http-auth";
import { getServiceAddress, OutcomeUnknownError, type PasswordSource } from "./service-login";
import { fetchServerCertificate, supportsTls, withTls, type KnownCertificates } from "./tls";
import { createCqlClient } from "./cql";
import { callHadoop } from "./hadoop";
import { watchDisconnects } from "./disconnects";
import { createHttpClient } from "./http";
import { readJmxBeans } from "./jmx";
import { createKafkaClient } from "./kafka/wire";
import { createPostgresClient } from "./postgres";
import { createRedisClient } from "./redis";
import { sendFourLetterWord } from "./four-letter-words";
import { readZnode } from "./znode";

/** Sends calls to the services on a host over SSH-forwarded streams. */
export interface ServiceClient {
  /**
   * Sends a call once and returns the response as text, in the format documented for each `ForwardedCall` type. Rejects with
   * WireError or SshError if nothing was sent or the service refused, and with `OutcomeUnknownError` if the call was sent
   * but no response arrived. A malformed response, or one larger than `maxBytes`, fails only this call. `mayLeave` runs
   * after connecting, just before sending; if it throws, nothing is sent.
   */
  call(
    access: NodeAccess,
    call: ForwardedCall,
    deadlineMs: number,
    maxBytes?: number,
    beforeSend?: () => void,
  ): Promise<string>;
  close(): void;
}

/**
 * The default response limit. It is higher than that of probes, because it applies only to rare calls, such as those of
 * a recovery.
 */
const maxResponseBytes = 16 << 20;

/**
 * Creates the client for all service protocols. It keeps one connection per service and login if the protocol allows
 * that, and uses TLS if the login has TLS settings. `hungUp` is called with the host's name when a service closes a
 * connection.
 */
export function createServiceClient(
  passwords: PasswordSource,
  known: KnownCertificates,
  onDisconnect: (node: string) => void = () => undefined,
): ServiceClient {
  const withDisconnectWatch = watchDisconnects(onDisconnect, () => performance.now());
  const postgres = createPostgresClient(passwords);
  const redis = createRedisClient(passwords);
  const kafka = createKafkaClient(passwords);
  const cql = createCqlClient(passwords);
  const http = withHttpAuthentication(createHttpClient(), passwords);

  function send(
    access: NodeAccess,
    call: ServiceCall,
    deadlineMs: number,
    maxBytes: number,
    beforeSend: () => void,
  ): Promise<string> {
    switch (call.kind) {
      case "postgres":
        return postgres.call(access, call, deadlineMs, maxBytes, beforeSend);
      case "redis":
        return redis.call(access, call, deadlineMs, maxBytes, beforeSend);
      case "http":
        return http.call(withBeforeSendCheck(access, beforeSend), call, deadlineMs, maxBytes);
      case "kafka":
        return kafka.call(access, call, deadlineMs, maxBytes, beforeSend);
      case "words":
        return sendFourLetterWord(access, call, deadlineMs, maxBytes);
      case "jmx":
        return readJmxBeans(access, call, deadlineMs, maxBytes);
      case "znode":
        return readZnode(access, call, deadlineMs, maxBytes);
      case "cql":
        return cql.call(access, call, deadlineMs, maxBytes);
      case "hadoop":
        return callHadoop(access, call, deadlineMs, maxBytes, beforeSend);
    }
  }

  return {
    call: async (access, call, deadlineMs, maxBytes = maxResponseBytes, beforeSend = () => undefined) => {
      if (call.kind === "certificate") return JSON.stringify(await fetchServerCertificate(access, call.of, deadlineMs));
      const sent = send(
        withTls(withDisconnectWatch(access, call), call, known),
        call,
        deadlineMs,
        maxBytes,
        beforeSend,
      );
      return mayRequireTls(call) ? diagnoseTlsRequirement(access, call, deadlineMs, sent) : sent;
    },
    close: () => {
      postgres.close();
      redis.close();
      cql.close();
      http.close();
      kafka.close();
    },
  };
}

/**
 * Wraps `dial` to run `mayLeave` after connecting. An HTTP write uses a dedicated connection and is sent as soon as
 * that connection opens.
 */
function withBeforeSendCheck(access: NodeAccess, beforeSend: () => void): NodeAccess {
  return {
    ...access,
    dial: async (target, limits) => {
      const stream = await access.dial(target, limits);
      try {
        beforeSend();
      } catch (error) {
        stream.destroy();
        throw error;
      }
      return stream;
    },
  };
}

/**
 * The timeout for testing TLS support. A handshake takes two round trips, but a service without TLS may wait
 * indefinitely for more data.
 */
const tlsTestTimeoutMs = 2_000;

function mayRequireTls(call: ServiceCall): boolean {
  // Hadoop RPC has its own encryption and does not use TLS.
  if (call.kind === "hadoop") return false;
  // Evenkeel has no setting for JMX over TLS.
  if (call.kind === "jmx") return false;
  // A ZooKeeper server without a quorum closes every session immediately, so a TLS requirement is detected through
  // four-letter words instead.
  if (call.kind === "znode") return false;
  const { target, tls } = getServiceAddress(call);
  return tls == null && target.kind === "tcp";
}

/**
 * Awaits a plaintext call. If it fails in a way that suggests a TLS-only service, tests for TLS and reports `takes-tls`
 * instead. Such services reject plaintext in different ways, none of which gives the operator a useful error.
 */
async function diagnoseTlsRequirement(
  access: NodeAccess,
  call: ServiceCall,
  deadlineMs: number,
  sent: Promise<string>,
): Promise<string> {
  const { service } = getServiceAddress(call);
  const testForTls = async (): Promise<WireError | null> =>
    (await supportsTls(access, call, Math.min(deadlineMs, tlsTestTimeoutMs)))
      ? new WireError("takes-tls", { service, node: access.node })
      : null;
  let answer: string;
  try {
    answer = await (call.kind === "words" ? testTlsIfLate(sent, testForTls) : sent);
  } catch (error) {
    const isUnknown = error instanceof OutcomeUnknownError;
    const problem = isUnknown ? error.problem : error;
    // Except for HTTP, a service has already responded once before a call is sent, so a later failure cannot be caused
    // by missing TLS.
    const instead =
      suggestsTlsRequired(call, problem) && (call.kind === "http" || !isUnknown) ? await testForTls() : null;
    if (instead === null) throw error;
    throw isUnknown ? new OutcomeUnknownError(instead) : instead;
  }
  // Two more signs of a TLS-only service: an empty response to a four-letter word, and the plaintext error that Go's
  // HTTPS servers return.
  const isNoAnswer =
    answer === "" || (call.kind === "http" && /^HTTP\S+ 400 [^]*HTTP request to an HTTPS server/.test(answer));
  const instead = isNoAnswer ? await testForTls() : null;
  if (instead !== null) throw instead;
  return answer;
}

/** A server that has not answered a four-letter word within this time is unlikely to answer at all. */
const lateResponseMs = 1_000;

/**
 * Awaits a four-letter word's response, and tests for TLS on a separate connection if it is late. Four bytes are
 * shorter than a TLS record header, so a TLS-only service waits for more data and appears to hang.
 */
function testTlsIfLate(sent: Promise<string>, testForTls: () => Promise<WireError | null>): Promise<string> {
  return new Promise((resolve, reject) => {
    const late = setTimeout(() => {
      void testForTls().then((instead) => {
        if (instead !== null) reject(instead);
      });
    }, lateResponseMs);
    void sent.then(resolve, reject).finally(() => clearTimeout(late));
  });
}

/**
 * Matches `no pg_hba.conf entry for host "10.0.0.9", user "ops", database "postgres", no encryption` (`SSL off` before
 * version 14). Other login failures are unrelated to TLS, even if the server supports it.
 */
const unencryptedRefusalPattern = /no encryption|SSL off|没有加密|SSL ?关闭/;

function suggestsTlsRequired({ kind }: ServiceCall, problem: unknown): boolean {
  if (!(problem instanceof WireError)) return false;
  // PostgreSQL reports a TLS requirement explicitly, so a lost connection has another cause, such as a slow login.
  if (kind === "postgres")
    return problem.kind === "login-refused" && unencryptedRefusalPattern.test(String(problem.facts["problem"]));
  return problem.kind === "connection-lost" || problem.kind === "garbled";
}
