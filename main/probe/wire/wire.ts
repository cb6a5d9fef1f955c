import type { NodeAccess } from "../../ssh/access";
import type { Call, ServiceCall } from "../probe";
import { WireError } from "../wire-error";
import { withAccounts } from "./http-accounts";
import { addressOf, OutcomeUnknown, type PasswordSource } from "./service-login";
import { presentedCertificate, speaksTls, throughTls, type KnownCertificates } from "./tls";
import { createCqlWire } from "./cql";
import { callHadoop } from "./hadoop";
import { hearHangUps } from "./hang-ups";
import { createHttpWire } from "./http";
import { readBeans } from "./jmx";
import { createKafkaWire } from "./kafka/wire";
import { createPostgresWire } from "./postgres";
import { createRedisWire } from "./redis";
import { sendWord } from "./words";
import { readZnode } from "./znode";

/** Sends calls to the services on a host over SSH-forwarded streams. */
export interface Wire {
  /**
   * Sends a call once and returns the response as text, in the format documented for each `Call` type. Rejects with
   * WireError or SshError if nothing was sent or the service refused, and with `OutcomeUnknown` if the call was sent
   * but no response arrived. A malformed response, or one larger than `maxBytes`, fails only this call. `mayLeave` runs
   * after connecting, just before sending; if it throws, nothing is sent.
   */
  call(access: NodeAccess, call: Call, deadlineMs: number, maxBytes?: number, mayLeave?: () => void): Promise<string>;
  close(): void;
}

/**
 * The default response limit. It is higher than that of probes, because it applies only to rare calls, such as those of
 * a recovery.
 */
const mostAnswerBytes = 16 << 20;

/**
 * Creates the client for all service protocols. It keeps one connection per service and login if the protocol allows
 * that, and uses TLS if the login has TLS settings. `hungUp` is called with the host's name when a service closes a
 * connection.
 */
export function createWire(
  passwords: PasswordSource,
  known: KnownCertificates,
  hungUp: (node: string) => void = () => undefined,
): Wire {
  const heard = hearHangUps(hungUp, () => performance.now());
  const postgres = createPostgresWire(passwords);
  const redis = createRedisWire(passwords);
  const kafka = createKafkaWire(passwords);
  const cql = createCqlWire(passwords);
  const http = withAccounts(createHttpWire(), passwords);

  function send(
    access: NodeAccess,
    call: ServiceCall,
    deadlineMs: number,
    maxBytes: number,
    mayLeave: () => void,
  ): Promise<string> {
    switch (call.kind) {
      case "postgres":
        return postgres.call(access, call, deadlineMs, maxBytes, mayLeave);
      case "redis":
        return redis.call(access, call, deadlineMs, maxBytes, mayLeave);
      case "http":
        return http.call(dialledBy(access, mayLeave), call, deadlineMs, maxBytes);
      case "kafka":
        return kafka.call(access, call, deadlineMs, maxBytes, mayLeave);
      case "words":
        return sendWord(access, call, deadlineMs, maxBytes);
      case "jmx":
        return readBeans(access, call, deadlineMs, maxBytes);
      case "znode":
        return readZnode(access, call, deadlineMs, maxBytes);
      case "cql":
        return cql.call(access, call, deadlineMs, maxBytes);
      case "hadoop":
        return callHadoop(access, call, deadlineMs, maxBytes, mayLeave);
    }
  }

  return {
    call: async (access, call, deadlineMs, maxBytes = mostAnswerBytes, mayLeave = () => undefined) => {
      if (call.kind === "certificate") return JSON.stringify(await presentedCertificate(access, call.of, deadlineMs));
      const sent = send(throughTls(heard(access, call), call, known), call, deadlineMs, maxBytes, mayLeave);
      return mayWantTls(call) ? orTakesTls(access, call, deadlineMs, sent) : sent;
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
function dialledBy(access: NodeAccess, mayLeave: () => void): NodeAccess {
  return {
    ...access,
    dial: async (target, limits) => {
      const stream = await access.dial(target, limits);
      try {
        mayLeave();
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
const mostTlsMs = 2_000;

function mayWantTls(call: ServiceCall): boolean {
  // Hadoop RPC has its own encryption and does not use TLS.
  if (call.kind === "hadoop") return false;
  // Evenkeel has no setting for JMX over TLS.
  if (call.kind === "jmx") return false;
  // A ZooKeeper server without a quorum closes every session immediately, so a TLS requirement is detected through
  // four-letter words instead.
  if (call.kind === "znode") return false;
  const { target, tls } = addressOf(call);
  return tls == null && target.kind === "tcp";
}

/**
 * Awaits a plaintext call. If it fails in a way that suggests a TLS-only service, tests for TLS and reports `takes-tls`
 * instead. Such services reject plaintext in different ways, none of which gives the operator a useful error.
 */
async function orTakesTls(
  access: NodeAccess,
  call: ServiceCall,
  deadlineMs: number,
  sent: Promise<string>,
): Promise<string> {
  const { service } = addressOf(call);
  const takesTls = async (): Promise<WireError | null> =>
    (await speaksTls(access, call, Math.min(deadlineMs, mostTlsMs)))
      ? new WireError("takes-tls", { service, node: access.node })
      : null;
  let answer: string;
  try {
    answer = await (call.kind === "words" ? unlessWaiting(sent, takesTls) : sent);
  } catch (error) {
    const isUnknown = error instanceof OutcomeUnknown;
    const problem = isUnknown ? error.problem : error;
    // Except for HTTP, a service has already responded once before a call is sent, so a later failure cannot be caused
    // by missing TLS.
    const instead = isCutShort(call, problem) && (call.kind === "http" || !isUnknown) ? await takesTls() : null;
    if (instead === null) throw error;
    throw isUnknown ? new OutcomeUnknown(instead) : instead;
  }
  // Two more signs of a TLS-only service: an empty response to a four-letter word, and the plaintext error that Go's
  // HTTPS servers return.
  const isNoAnswer =
    answer === "" || (call.kind === "http" && /^HTTP\S+ 400 [^]*HTTP request to an HTTPS server/.test(answer));
  const instead = isNoAnswer ? await takesTls() : null;
  if (instead !== null) throw instead;
  return answer;
}

/** A server that has not answered a four-letter word within this time is unlikely to answer at all. */
const wordIsLateMs = 1_000;

/**
 * Awaits a four-letter word's response, and tests for TLS on a separate connection if it is late. Four bytes are
 * shorter than a TLS record header, so a TLS-only service waits for more data and appears to hang.
 */
function unlessWaiting(sent: Promise<string>, takesTls: () => Promise<WireError | null>): Promise<string> {
  return new Promise((resolve, reject) => {
    const late = setTimeout(() => {
      void takesTls().then((instead) => {
        if (instead !== null) reject(instead);
      });
    }, wordIsLateMs);
    void sent.then(resolve, reject).finally(() => clearTimeout(late));
  });
}

/**
 * Matches `no pg_hba.conf entry for host "10.0.0.9", user "ops", database "postgres", no encryption` (`SSL off` before
 * version 14). Other login failures are unrelated to TLS, even if the server supports it.
 */
const unencrypted = /no encryption|SSL off|没有加密|SSL ?关闭/;

function isCutShort({ kind }: ServiceCall, problem: unknown): boolean {
  if (!(problem instanceof WireError)) return false;
  // PostgreSQL reports a TLS requirement explicitly, so a lost connection has another cause, such as a slow login.
  if (kind === "postgres")
    return problem.kind === "login-refused" && unencrypted.test(String(problem.facts["problem"]));
  return problem.kind === "connection-lost" || problem.kind === "garbled";
}
