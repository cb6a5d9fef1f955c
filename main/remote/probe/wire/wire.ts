import { getProblemText } from "../../../../contract/i18n/facts";
import type { HostSshClient } from "../../ssh/access";
import type { FourLetterWordCall, MysqlCall, SshForwardedCall, ServiceCall } from "../probe";
import { ServiceProtocolError } from "../wire-error";
import { withHttpAuthentication } from "./http-auth";
import { getServiceAddress, OutcomeUnknownError, type ServicePasswordProvider } from "./service-login";
import { fetchServerCertificate, supportsTls, withTls, type PinnedCertificateStore } from "./tls";
import { createCqlClient } from "./cql";
import { sendHadoopRpc } from "./hadoop";
import { sendHbaseRpc } from "./hbase/rpc";
import { sendHiveRequest } from "./hive/connection";
import { watchDisconnects } from "./disconnects";
import { createHttpClient } from "./http";
import { readJmxBeans } from "./jmx/jmx";
import { createKafkaClient } from "./kafka/wire";
import { createMysqlClient } from "./mysql";
import { createOwnRequestCounter, type OwnRequestCounter } from "./own-requests";
import { createPostgresClient } from "./postgres";
import { createRedisClient } from "./redis";
import { rejectsPlainText, sendFourLetterWord } from "./four-letter-words";
import { withSpnego } from "./spnego";
import { readZnode } from "./znode";
import { createZookeeperClient } from "./zookeeper";

/** Sends calls to the services on a host over SSH-forwarded streams. */
export interface ServiceClient {
  /**
   * Sends a request to a service and returns the response as text. Rejects with ServiceProtocolError or SshError if
   * nothing was sent or the service refused, and with `OutcomeUnknownError` if the request was sent but no response
   * arrived. `beforeSend` runs just before sending and can throw to cancel the request.
   */
  call(
    access: HostSshClient,
    call: SshForwardedCall,
    deadlineMs: number,
    maxBytes?: number,
    beforeSend?: () => void,
  ): Promise<string>;
  readonly countOwnRequests?: OwnRequestCounter["count"];
  close(): void;
}

/**
 * The default size limit for a service's response. Probes pass a lower limit, so this one applies only to infrequent
 * calls, such as recovery steps.
 */
const maxResponseBytes = 16 << 20;

/**
 * Creates the client for all supported service protocols. It reuses one connection per service and login if the
 * protocol allows that, and uses TLS if configured. `onDisconnect` is called with the host's name when a service closes
 * a connection.
 */
export function createServiceClient(
  passwords: ServicePasswordProvider,
  known: PinnedCertificateStore,
  onDisconnect: (node: string) => void = () => undefined,
): ServiceClient {
  const withDisconnectWatch = watchDisconnects(onDisconnect, () => performance.now());
  const ownRequests = createOwnRequestCounter();
  const postgres = createPostgresClient(passwords);
  const mysql = createMysqlClient(passwords, known);
  const redis = createRedisClient(passwords);
  const kafka = createKafkaClient(passwords);
  const cql = createCqlClient(passwords);
  const zookeeper = createZookeeperClient();
  const http = withHttpAuthentication(
    withSpnego(createHttpClient(), () => performance.now()),
    passwords,
  );

  function send(
    access: HostSshClient,
    call: Exclude<ServiceCall, MysqlCall>,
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
        return readJmxBeans(access, call, deadlineMs, maxBytes, passwords);
      case "znode":
        return readZnode(access, call, deadlineMs, maxBytes);
      case "zookeeper":
        return zookeeper.call(access, call, deadlineMs, beforeSend);
      case "cql":
        return cql.call(access, call, deadlineMs, maxBytes, beforeSend);
      case "hadoop":
        return sendHadoopRpc(access, call, deadlineMs, maxBytes, beforeSend);
      case "hbase":
        return sendHbaseRpc(access, call, deadlineMs, maxBytes, beforeSend);
      case "hive":
        return sendHiveRequest(access, call, deadlineMs, maxBytes);
    }
  }

  return {
    countOwnRequests: ownRequests.count,
    call: async (access, call, deadlineMs, maxBytes = maxResponseBytes, beforeSend = () => undefined) => {
      if (call.kind === "certificate")
        return JSON.stringify(
          await (call.of.kind === "mysql"
            ? mysql.fetchCertificate(access, call.of, deadlineMs)
            : fetchServerCertificate(access, call.of, deadlineMs)),
        );
      const count = (response: Promise<string>): Promise<string> => ownRequests.track(access.node, call, response);
      // MySQL starts TLS in the middle of its login, so its client cannot be given a stream that is already encrypted.
      if (call.kind === "mysql")
        return count(mysql.call(withDisconnectWatch(access, call), call, deadlineMs, maxBytes, beforeSend));
      const sent = count(
        send(withTls(withDisconnectWatch(access, call), call, known), call, deadlineMs, maxBytes, beforeSend),
      );
      return mayRequireTls(call) ? diagnoseTlsRequirement(access, call, deadlineMs, sent) : sent;
    },
    close: () => {
      postgres.close();
      mysql.close();
      redis.close();
      cql.close();
      zookeeper.close();
      http.close();
      kafka.close();
    },
  };
}

/**
 * Returns a host connection whose `dial` calls `beforeSend` once connected, and closes the stream if that throws. For
 * an HTTP write, this is the last moment at which the request can be cancelled.
 */
function withBeforeSendCheck(access: HostSshClient, beforeSend: () => void): HostSshClient {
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
  // Hadoop RPC has its own encryption, and Evenkeel has no setting for HBase RPC over TLS.
  if (call.kind === "hadoop" || call.kind === "hbase") return false;
  // Evenkeel has no setting for JMX over TLS.
  if (call.kind === "jmx") return false;
  // Do not test for TLS after a failed znode read, because a ZooKeeper server without a quorum also closes every
  // session immediately. The four-letter word probes detect TLS instead.
  if (call.kind === "znode" || call.kind === "zookeeper") return false;
  const { target, tls } = getServiceAddress(call);
  return tls == null && target.kind === "tcp";
}

/**
 * Awaits a call made without TLS. If the failure suggests that the service accepts only TLS, tries a TLS handshake. A
 * successful handshake replaces the original, obscure error with a "TLS required" error.
 */
async function diagnoseTlsRequirement(
  access: HostSshClient,
  call: ServiceCall,
  deadlineMs: number,
  sent: Promise<string>,
): Promise<string> {
  const { service } = getServiceAddress(call);
  const testForTls = async (): Promise<ServiceProtocolError | null> =>
    (await supportsTls(access, call, Math.min(deadlineMs, tlsTestTimeoutMs)))
      ? new ServiceProtocolError("takes-tls", { service, node: access.node })
      : null;
  const testIfPlainFails = async (words: FourLetterWordCall): Promise<ServiceProtocolError | null> =>
    (await rejectsPlainText(access, words, Math.min(deadlineMs, tlsTestTimeoutMs))) ? testForTls() : null;
  let response: string;
  try {
    response = await (call.kind === "words" ? testTlsIfLate(sent, () => testIfPlainFails(call)) : sent);
  } catch (error) {
    const isUnknown = error instanceof OutcomeUnknownError;
    const problem = isUnknown ? error.problem : error;
    // If the failure suggests that the service requires TLS, test that, and throw a "TLS required" error instead.
    // Except for HTTP, test only after a failure while connecting, because a successful plaintext handshake rules out
    // TLS as the cause.
    const tlsError =
      suggestsTlsRequired(call, problem) && (call.kind === "http" || !isUnknown) ? await testForTls() : null;
    if (tlsError === null) throw error;
    throw isUnknown ? new OutcomeUnknownError(tlsError) : tlsError;
  }
  // True if the response suggests that the service accepts only TLS. The signs are an empty response to a ZooKeeper
  // four-letter command, or the 400 error that Go's HTTPS servers return for plain HTTP.
  const isUnusableResponse =
    response === "" || (call.kind === "http" && /^HTTP\S+ 400 [^]*HTTP request to an HTTPS server/.test(response));
  const tlsError = isUnusableResponse ? await testForTls() : null;
  if (tlsError !== null) throw tlsError;
  return response;
}

/** If ZooKeeper has not answered a four-letter word within this time, Evenkeel tests whether the port requires TLS. */
const lateResponseMs = 1_000;

/**
 * Awaits the response to a ZooKeeper four-letter command. If the response is late, tests on a separate connection
 * whether the port requires TLS. Four bytes are shorter than a TLS record header, so a TLS-only service waits for more
 * data and appears to hang.
 */
function testTlsIfLate(sent: Promise<string>, testForTls: () => Promise<ServiceProtocolError | null>): Promise<string> {
  return new Promise((resolve, reject) => {
    const late = setTimeout(() => {
      void testForTls().then((tlsError) => {
        if (tlsError !== null) reject(tlsError);
      });
    }, lateResponseMs);
    void sent.then(resolve, reject).finally(() => clearTimeout(late));
  });
}

/**
 * Matches PostgreSQL's refusal of an unencrypted connection, such as `no pg_hba.conf entry for host "10.0.0.9", user
 * "ops", database "postgres", no encryption` (`SSL off` before version 14). Other login failures are unrelated to TLS,
 * even if the server supports TLS.
 */
const unencryptedRefusalPattern = /no encryption|SSL off|没有加密|SSL ?关闭/;

function suggestsTlsRequired({ kind }: ServiceCall, problem: unknown): boolean {
  if (!(problem instanceof ServiceProtocolError)) return false;
  // For PostgreSQL, only a pg_hba.conf rejection that mentions encryption shows that TLS is required. Unlike other
  // services, PostgreSQL does not signal this by dropping the connection.
  if (kind === "postgres")
    return problem.kind === "login-refused" && unencryptedRefusalPattern.test(getProblemText(problem.facts));
  return problem.kind === "connection-lost" || problem.kind === "garbled";
}
