import { readFacts } from "../../../../../contract/i18n/facts";
import type { OfferedLoginFacts } from "../../../../../contract/model/message-facts";
import type { HostSshClient } from "../../../ssh/access";
import type { KafkaCall, KafkaLogin } from "../../probe";
import { ServiceProtocolError } from "../../wire-error";
import { startDeadlineCountdown } from "../call-timer";
import { withDeadline } from "../deadline";
import { createNoPasswordError, OutcomeUnknownError, type ServicePasswordProvider } from "../service-login";
import type { KafkaMessageFields, KafkaRequestName } from "./codec";
import { queryAllKafkaResources } from "./lists";
import { openAuthenticatedSession } from "./login";
import { openKafkaSession, type KafkaSession } from "./session";
import { createSessionCache } from "../session-cache";

export interface KafkaClient {
  call(
    access: HostSshClient,
    call: KafkaCall,
    deadlineMs: number,
    maxBytes: number,
    beforeSend: () => void,
  ): Promise<string>;
  close(): void;
}

/**
 * The requests that a Kafka broker forwards to the active controller. They are sent on a separate connection, because
 * without a controller they hang and block all later requests on their connection.
 */
const forwardedRequests: readonly KafkaRequestName[] = [
  "DescribeQuorum",
  "ListPartitionReassignments",
  "AlterPartitionReassignments",
  "IncrementalAlterConfigs",
  "ElectLeaders",
  "CreateTopics",
  "DeleteTopics",
];

/**
 * Creates a Kafka client with at most two persistent connections per server. Requests that change state are sent only
 * once.
 */
export function createKafkaClient(passwords: ServicePasswordProvider): KafkaClient {
  const sessions = createSessionCache<KafkaSession>((session) => session.drop());
  const loginDeps: LoginDeps = { passwords, scrammed: new Set() };

  function getOrOpenSession(access: HostSshClient, login: KafkaLogin, isForwarded: boolean, deadlineMs: number) {
    const key = JSON.stringify([access.node, login, isForwarded]);
    return sessions.getOrOpen(key, (forget) => connectAndLogIn(access, login, deadlineMs, loginDeps, forget));
  }

  return {
    call: async (access, { login, request, body, wanted, ofEvery, newest }, deadlineMs, maxBytes, beforeSend) => {
      const remainingMs = startDeadlineCountdown(deadlineMs, passwords, access.node);
      const about = { service: "Kafka", node: access.node };
      const session = await getOrOpenSession(access, login, forwardedRequests.includes(request), deadlineMs);
      const leftMs = remainingMs();
      beforeSend();
      const pendingResponse =
        ofEvery !== undefined
          ? queryAllKafkaResources(session, request, ofEvery, maxBytes).then((response) => JSON.stringify(response))
          : wanted !== undefined
            ? session.requestJson(request, body, wanted, maxBytes)
            : sendKafkaRequestWithFallback(session, request, body, maxBytes, newest).then((response) =>
                JSON.stringify(response),
              );
      return withDeadline(pendingResponse, leftMs, about, () => session.silence(deadlineMs)).catch((error: unknown) => {
        const wasSent = error instanceof ServiceProtocolError && error.kind !== "request-unknown";
        throw wasSent ? new OutcomeUnknownError(error) : error;
      });
    },
    close: sessions.close,
  };
}

/**
 * Sends a Kafka request. Brokers before 2.8 lack `DescribeCluster`, so for them that request is replaced by a
 * `Metadata` request with no topics, which returns the same fields.
 */
export async function sendKafkaRequestWithFallback(
  session: KafkaSession,
  request: KafkaRequestName,
  body: KafkaMessageFields,
  maxBytes: number,
  newest = Infinity,
): Promise<KafkaMessageFields> {
  try {
    return await session.ask(request, body, { maxBytes, newest });
  } catch (error) {
    const isUnknown = error instanceof ServiceProtocolError && error.kind === "request-unknown";
    if (!isUnknown || request !== "DescribeCluster" || body["endpointType"] !== 1) throw error;
    return session.ask("Metadata", { topics: [], allowAutoTopicCreation: false }, { maxBytes });
  }
}

interface LoginDeps {
  readonly passwords: ServicePasswordProvider;
  /**
   * The brokers that have accepted a SCRAM login. SASL PLAIN is never used with them afterwards, so that an impostor
   * cannot obtain the password by a downgrade.
   */
  readonly scrammed: Set<string>;
}

/**
 * A Kafka session is replaced after this fraction of its SASL session lifetime. Its pending requests then have
 * `drainTimeoutMs` to finish.
 */
const sessionRenewalFraction = 0.8;
const drainTimeoutMs = 60_000;

async function connectAndLogIn(
  access: HostSshClient,
  login: KafkaLogin,
  deadlineMs: number,
  { passwords, scrammed }: LoginDeps,
  onClosed: () => void,
): Promise<KafkaSession> {
  const about = { service: "Kafka", node: access.node };
  const { target, user = "" } = login;
  // The progress of the login. `onClosed` is called only in the "open" stage, because failed login attempts also close
  // their connections. "given up" means that the login timed out; a connection that opens after that is dropped.
  let stage: "opening" | "open" | "given up" = "opening";
  let current: KafkaSession | null = null;
  const connectSession = async (): Promise<KafkaSession> => {
    const stream = await access.dial(target, { deadlineMs });
    try {
      const greeting = openKafkaSession(stream, about, () => void (stage === "open" && onClosed()));
      current = await withDeadline(greeting, deadlineMs, about, () => stream.destroy());
    } catch (error) {
      stream.destroy();
      throw error;
    }
    if (stage === "given up") current.drop();
    return current;
  };
  const markOpen = (session: KafkaSession): KafkaSession => {
    stage = "open";
    if (!session.isUsable()) onClosed();
    return session;
  };
  if (user === "") return markOpen(await connectSession());
  const tried = await passwords.take(access.node, { service: about.service, user, target });
  let isRight: boolean | null = null;
  try {
    if (tried.secret === null) throw createNoPasswordError(tried, { ...about, user });
    const endpointKey = JSON.stringify([access.node, target, user]);
    const loggingIn = openAuthenticatedSession(
      connectSession,
      { ...about, user },
      tried.secret,
      !scrammed.has(endpointKey),
    );
    const { session, lifetimeMs, wasPasswordSent } = await withDeadline(loggingIn, deadlineMs, about, () => {
      stage = "given up";
      current?.drop();
    });
    isRight = true;
    if (!wasPasswordSent) scrammed.add(endpointKey);
    if (lifetimeMs > 0) setTimeout(() => retireSession(session, onClosed), lifetimeMs * sessionRenewalFraction).unref();
    return markOpen(session);
  } catch (error) {
    // Mark the password as wrong only if the broker checked it. An error with an `offered` field means that the broker
    // offered no usable SASL mechanism, so the password was never tried.
    if (
      error instanceof ServiceProtocolError &&
      error.kind === "login-refused" &&
      readFacts<OfferedLoginFacts>(error.facts).offered === undefined
    )
      isRight = false;
    throw error;
  } finally {
    tried.settle(isRight);
  }
}

function retireSession(session: KafkaSession, onClosed: () => void): void {
  onClosed();
  setTimeout(() => session.drop(), drainTimeoutMs).unref();
}
